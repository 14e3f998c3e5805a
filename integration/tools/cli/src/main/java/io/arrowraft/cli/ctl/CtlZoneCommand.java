package io.arrowraft.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.dashboard.page.PageRoute;
import io.arrowraft.pd.client.ColumnarLabel;
import io.arrowraft.pd.placement.LabeledStore;
import io.arrowraft.pd.placement.PrimaryZones;
import io.arrowraft.pd.settings.ClusterSettings;
import io.arrowraft.table.PropertyNames;
import io.arrowraft.table.SchemaEdit;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Shows the zones and the effect of their failure, and sets primary zones. */
@Command(
    name = "zone",
    mixinStandardHelpOptions = true,
    description = "List the zones, and what becomes unavailable if one of them fails.",
    subcommands = {CtlZoneCommand.Failure.class, CtlZoneCommand.Primary.class})
final class CtlZoneCommand implements Callable<Integer> {
  /** Zones are inspected when the cluster is unhealthy, so the catalog must not delay them long. */
  private static final Duration CATALOG_TIMEOUT = Duration.ofSeconds(3);

  @Mixin private CtlRequests pd;

  @Override
  public Integer call() {
    return pd.print(topology(pd, "", 0).path("zones"), CtlZoneCommand::table);
  }

  private static JsonNode topology(CtlRequests pd, String zone, int offset) {
    JsonNode view =
        pd.getWithCatalog(
            PageRoute.url("/topology", "format", "json", "zone", zone, "offset", offset),
            CATALOG_TIMEOUT);
    if (view.hasNonNull("catalog")) {
      pd.warn(
          "The catalog is unavailable (%s), so tables may be missing."
              .formatted(view.at("/catalog/reason").asText()));
    }
    if (!view.path("without_zone").isEmpty()) {
      pd.warn(
          "These nodes have no zone, and count as failed with every zone: "
              + join(view.path("without_zone"), ", "));
    }
    return view;
  }

  private static TextTable table(Iterable<JsonNode> zones) {
    TextTable table =
        new TextTable("ZONE", "STORES UP", "PD UP", "SQL UP", "LEADERS", "UNAVAILABLE IF IT FAILS");
    for (JsonNode zone : zones) {
      table.row(
          zone.path("name"),
          zone.path("stores"),
          zone.path("members"),
          zone.path("sql_servers"),
          zone.path("leaders"),
          zone.path("unavailable").isEmpty() ? "nothing" : join(zone.path("unavailable"), "; "));
    }
    return table;
  }

  private static String join(JsonNode texts, String separator) {
    return texts.valueStream().map(JsonNode::asText).collect(Collectors.joining(separator));
  }

  @Command(
      name = "failure",
      mixinStandardHelpOptions = true,
      description =
          "List the regions that lose their quorum if a zone fails. Exits with 1 if anything becomes unavailable.")
  static final class Failure implements Callable<Integer> {
    @Parameters(paramLabel = "ZONE", description = "The zone that is assumed to fail.")
    private String zone;

    @Option(
        names = "--offset",
        paramLabel = "N",
        description = "Skip N regions. At most 100 are shown.")
    private int offset;

    @Mixin private CtlRequests pd;

    @Override
    public Integer call() {
      JsonNode view = topology(pd, zone, offset);
      JsonNode lost =
          view.path("zones")
              .valueStream()
              .filter(each -> each.path("name").asText().equals(zone))
              .findFirst()
              .orElseThrow(() -> new IllegalStateException("The zone must not be empty."))
              .path("unavailable");
      pd.warn(
          "Unavailable if zone %s fails: %s."
              .formatted(zone, lost.isEmpty() ? "nothing" : join(lost, "; ")));
      pd.print(
          view.path("regions"),
          regions -> {
            TextTable table = new TextTable("REGION", "CONTENTS", "REPLICAS");
            regions
                .path("items")
                .forEach(
                    region ->
                        table.row(
                            region.path("id"),
                            region.at("/range/text"),
                            join(region.path("replicas"), ", ")));
            return table;
          });
      return lost.isEmpty() ? 0 : 1;
    }
  }

  @Command(
      name = "primary",
      mixinStandardHelpOptions = true,
      description = {
        "Show, set or clear the zone that holds the leaders of regions and of the placement driver.",
        "While the zone is unavailable, other zones hold the leaders."
      })
  static final class Primary implements Callable<Integer> {
    @Parameters(arity = "0..1", paramLabel = "ZONE", description = "The new primary zone.")
    private String zone;

    @Option(
        names = "--table",
        paramLabel = "NAME",
        description =
            "Apply to this table and its indexes, such as shop.orders (default: the cluster).")
    private String table;

    @Option(names = "--clear", description = "Remove the primary zone.")
    private boolean clear;

    @Mixin private CtlRequests pd;
    @Spec private CommandSpec spec;

    @Override
    public Integer call() {
      if (clear && zone != null) {
        throw new ParameterException(spec.commandLine(), "Give either a zone or --clear.");
      }
      if (!clear && zone == null) {
        return show();
      }
      if (table == null) {
        return pd.change(
            "POST",
            "/config",
            JsonNodeFactory.instance
                .objectNode()
                .put(ClusterSettings.PRIMARY_ZONE.key(), clear ? "" : zone)
                .toString());
      }
      if (!clear) {
        PrimaryZones.requireKnown(zone, storeZones());
      }
      try (AsyncClient client = AsyncClient.connect(pd.client())) {
        SchemaEdit edit =
            new SchemaEdit.Property(PropertyNames.PRIMARY_ZONE, Optional.ofNullable(zone));
        client.await(client.await(client.tables().alter().edit(table, List.of(edit))).done());
      }
      spec.commandLine().getOut().println("The table is updated.");
      spec.commandLine().getOut().flush();
      return 0;
    }

    private int show() {
      ArrayNode rows = JsonNodeFactory.instance.arrayNode();
      topology(pd, "", 0)
          .path("primaries")
          .valueStream()
          .filter(
              row ->
                  table == null
                      || !row.hasNonNull("table")
                      || row.path("table").asText().equals(table))
          .forEach(rows::add);
      return pd.print(
          rows,
          all -> {
            TextTable text = new TextTable("APPLIES TO", "ZONE", "LEADERS IN THE ZONE");
            all.forEach(
                row ->
                    text.row(
                        row.hasNonNull("table") ? row.path("table") : "the cluster",
                        row.path("zone"),
                        row.path("leaders") + " of " + row.path("regions")));
            return text;
          });
    }

    private List<String> storeZones() {
      return pd.get("/stores")
          .path("stores")
          .valueStream()
          .map(
              store ->
                  store
                      .at("/store/labels")
                      .valueStream()
                      .collect(
                          Collectors.toMap(
                              label -> label.path("key").asText().toLowerCase(Locale.ROOT),
                              label -> label.path("value").asText(),
                              (first, second) -> first)))
          .filter(
              labels ->
                  labels.entrySet().stream()
                      .noneMatch(label -> ColumnarLabel.is(label.getKey(), label.getValue())))
          .map(labels -> labels.getOrDefault(LabeledStore.ZONE, ""))
          .toList();
    }
  }
}

package io.arrowraft.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Shows regions by id, key or store, or all regions in key order. */
@Command(
    name = "region",
    mixinStandardHelpOptions = true,
    description =
        "List regions in key order, with their table, key range, leader, replicas and size. Keys"
            + " outside tables, and all keys with --json, are shown in hexadecimal.",
    subcommands = {
      CheckConsistencyCommand.class,
      RegionSubcommands.Check.class,
      RegionSubcommands.Top.class,
      RegionSubcommands.Sibling.class
    })
final class CtlRegionCommand implements Callable<Integer> {
  @Parameters(arity = "0..1", paramLabel = "ID", description = "Show only the region with this ID.")
  private Long id;

  @Option(
      names = "--key",
      paramLabel = "KEY",
      description = "Show only the region that contains this key.")
  private String key;

  @Option(
      names = "--hex",
      description = "Interpret --key as hexadecimal, in the form that --json prints.")
  private boolean hex;

  @Option(
      names = "--store",
      paramLabel = "ID",
      description = "List only regions that have a replica on this store.")
  private Long store;

  @Option(
      names = "--limit",
      defaultValue = "100",
      description = "Maximum number of regions to list (default: ${DEFAULT-VALUE}).")
  private int limit;

  @Mixin private CtlRequests pd;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    if ((id == null ? 0 : 1) + (key == null ? 0 : 1) + (store == null ? 0 : 1) > 1) {
      throw new ParameterException(
          spec.commandLine(), "Specify at most one of ID, --key and --store.");
    }
    if (id != null) {
      return pd.print(
          "/region/id/" + id,
          "Region " + id + " does not exist.",
          region -> table(pd, List.of(region)));
    }
    if (key != null) {
      String encoded = hex ? key + "?format=hex" : URLEncoder.encode(key, StandardCharsets.UTF_8);
      return pd.print(
          "/region/key/" + encoded,
          "No region currently contains this key.",
          region -> table(pd, List.of(region)));
    }
    String path = store == null ? "/regions" : "/regions/store/" + store;
    return pd.print(
        path + "?limit=" + limit,
        "No regions were found.",
        response -> table(pd, response.get("regions")));
  }

  static TextTable table(CtlRequests pd, Iterable<JsonNode> regions) {
    RegionLabels labels = regions.iterator().hasNext() ? RegionLabels.read(pd) : null;
    TextTable table =
        new TextTable(
            "ID",
            "TABLE",
            "START",
            "END",
            "EPOCH",
            "LEADER",
            "VOTERS",
            "LEARNERS",
            "DOWN",
            "PENDING",
            "SIZE",
            "KEYS");
    for (JsonNode region : regions) {
      table.row(
          region.path("id"),
          labels.contents(region),
          labels.start(region),
          labels.end(region),
          region.at("/epoch/conf_ver").asText() + "/" + region.at("/epoch/version").asText(),
          region.at("/leader/store_id"),
          stores(region, false),
          stores(region, true),
          region.path("down_peers").size(),
          region.path("pending_peers").size(),
          region.path("approximate_size").asText() + "MiB",
          region.path("approximate_keys"));
    }
    return table;
  }

  private static String stores(JsonNode region, boolean learners) {
    List<String> ids = new ArrayList<>();
    for (JsonNode peer : region.path("peers")) {
      if (peer.path("is_learner").asBoolean() == learners) {
        ids.add(peer.path("store_id").asText());
      }
    }
    return String.join(",", ids);
  }
}

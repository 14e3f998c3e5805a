package io.arrowraft.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Shows all stores, or a single store. */
@Command(
    name = "store",
    mixinStandardHelpOptions = true,
    description = {
      "List the stores with their state, leader and region counts, and disk usage.",
      "Subcommands remove stores and set their labels, weights and rate limits."
    },
    subcommands = {
      StoreSubcommands.Delete.class,
      StoreSubcommands.CancelDelete.class,
      StoreSubcommands.Label.class,
      StoreSubcommands.Weight.class,
      StoreSubcommands.Limit.class,
      StoreSubcommands.RemoveTombstone.class
    })
final class CtlStoreCommand implements Callable<Integer> {
  @Parameters(arity = "0..1", paramLabel = "ID", description = "Show only the store with this ID.")
  private Long id;

  @Mixin private CtlRequests pd;

  @Override
  public Integer call() {
    return id == null
        ? pd.print("/stores", "No stores were found.", response -> table(response.get("stores")))
        : pd.print(
            "/store/" + id, "The store does not exist.", response -> table(List.of(response)));
  }

  private static TextTable table(Iterable<JsonNode> stores) {
    TextTable table =
        new TextTable(
            "ID",
            "ADDRESS",
            "STATUS ADDRESS",
            "STATE",
            "LEADERS",
            "REGIONS",
            "SIZE",
            "USED",
            "CAPACITY",
            "WEIGHT",
            "LABELS",
            "UPTIME");
    for (JsonNode each : stores) {
      JsonNode store = each.path("store");
      JsonNode status = each.path("status");
      table.row(
          store.path("id"),
          store.path("address"),
          store.path("status_address"),
          store.path("state_name"),
          status.path("leader_count"),
          status.path("region_count"),
          status.path("region_size").asText() + "MiB",
          status.path("used_size"),
          status.path("capacity"),
          status.path("leader_weight").asText() + "/" + status.path("region_weight").asText(),
          labels(store),
          status.path("uptime"));
    }
    return table;
  }

  private static String labels(JsonNode store) {
    List<String> labels = new ArrayList<>();
    store
        .path("labels")
        .forEach(
            label -> labels.add(label.path("key").asText() + "=" + label.path("value").asText()));
    return String.join(",", labels);
  }
}

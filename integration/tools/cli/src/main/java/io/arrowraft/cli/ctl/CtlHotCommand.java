package io.arrowraft.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import io.arrowraft.dashboard.page.PageRoute;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Shows the traffic of each store or table, or the hot regions. */
@Command(
    name = "hot",
    mixinStandardHelpOptions = true,
    description =
        "Show the read and write traffic of each store or table, or list the hot regions.")
final class CtlHotCommand implements Callable<Integer> {
  private static final String STORES = "store";

  @Parameters(
      arity = "0..1",
      defaultValue = STORES,
      paramLabel = "WHAT",
      description =
          "`store` for the traffic per store, `table` for the busiest tables of the last 10 minutes,"
              + " `read` or `write` for the regions with the most reads or writes (default: store).")
  private String what;

  @Mixin private CtlRequests pd;

  @Override
  public Integer call() {
    if (what.equals("table")) {
      return pd.print(pd.get(PageRoute.url("/heat-map", "format", "json")), this::tables);
    }
    return what.equals(STORES)
        ? pd.print("/hotspot/stores", "No stores were found.", CtlHotCommand::stores)
        : pd.print(
            "/hotspot/regions/" + CtlRequests.urlEncode(what),
            "No regions were found.",
            this::regions);
  }

  private TextTable tables(JsonNode heatMap) {
    heatMap
        .path("silent_stores")
        .forEach(store -> pd.warn("Store " + store + " does not report its traffic."));
    TextTable table = new TextTable("TABLE", "READ KEYS/S", "WRITE KEYS/S", "SCANNED ROWS/S");
    for (JsonNode each : heatMap.path("tables")) {
      table.row(
          each.path("table").asText().isEmpty() ? "(no table)" : each.path("table"),
          rounded(each.path("keys_read_per_second")),
          rounded(each.path("keys_written_per_second")),
          rounded(each.path("rows_scanned_per_second")));
    }
    return table;
  }

  private static TextTable stores(JsonNode rates) {
    TextTable table =
        new TextTable(
            "STORE", "READ B/S", "READ KEYS/S", "READS/S", "WRITE B/S", "WRITE KEYS/S", "WRITES/S");
    rates
        .path("bytes-read-rate")
        .fieldNames()
        .forEachRemaining(
            store ->
                table.row(
                    store,
                    rounded(rates.path("bytes-read-rate").path(store)),
                    rounded(rates.path("keys-read-rate").path(store)),
                    rounded(rates.path("query-read-rate").path(store)),
                    rounded(rates.path("bytes-write-rate").path(store)),
                    rounded(rates.path("keys-write-rate").path(store)),
                    rounded(rates.path("query-write-rate").path(store))));
    return table;
  }

  /**
   * Lists the hot regions. Writes are attributed to the leader's store, and reads to the store that
   * serves them.
   */
  private TextTable regions(JsonNode hot) {
    TextTable table =
        new TextTable("REGION", "TABLE", "START", "STORE", "DEGREE", "B/S", "KEYS/S", "REQUESTS/S");
    RegionLabels labels = hot.findValues("region_id").isEmpty() ? null : RegionLabels.read(pd);
    String by = what.equals("read") ? "as_peer" : "as_leader";
    for (Map.Entry<String, JsonNode> store : hot.path(by).properties()) {
      for (JsonNode region : store.getValue().path("statistics")) {
        // The region may have been merged since its last report.
        JsonNode bounds = pd.get("/region/id/" + region.path("region_id").asLong());
        table.row(
            region.path("region_id"),
            bounds.isObject() ? labels.contents(bounds) : "",
            bounds.isObject() ? labels.start(bounds) : "",
            store.getKey(),
            region.path("hot_degree"),
            rounded(region.path("flow_bytes")),
            rounded(region.path("flow_keys")),
            rounded(region.path("flow_query")));
      }
    }
    return table;
  }

  private static long rounded(JsonNode rate) {
    return Math.round(rate.asDouble());
  }
}

package io.arrowraft.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import io.arrowraft.dashboard.page.Formats;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Lists the slow requests of all stores. */
@Command(
    name = "slow",
    mixinStandardHelpOptions = true,
    description =
        "List the most recent requests that exceeded slow-log-threshold, with their time in queues,"
            + " lock waits, Raft and storage.")
final class CtlSlowCommand implements Callable<Integer> {
  @Option(
      names = "--summary",
      description = "Show the totals of the tables and callers that lost the most time.")
  private boolean summary;

  @Mixin private ActivitySelection selection;
  @Mixin private CtlRequests pd;

  @Override
  public Integer call() {
    return pd.print(
        selection.load(pd, "/slow-requests", summary ? "groups" : "requests"),
        view -> summary ? groups(view.path("groups")) : requests(view.at("/requests/items")));
  }

  private static TextTable groups(JsonNode groups) {
    TextTable table =
        new TextTable(
            "TABLE", "CALLER", "REQUESTS", "SLOWEST", "QUEUE", "LOCKS", "RAFT", "STORAGE");
    for (JsonNode group : groups) {
      table.row(
          group.path("table"),
          ActivitySelection.callerOf(group),
          group.path("requests"),
          Formats.millis(group.path("slowest_millis").asDouble()),
          spent(group, "queue"),
          spent(group, "lock"),
          spent(group, "raft"),
          spent(group, "storage"));
    }
    return table;
  }

  private static TextTable requests(JsonNode requests) {
    TextTable table =
        new TextTable(
            "TIME", "METHOD", "TABLE", "KEY", "CALLER", "STORE", "REGION", "QUEUE", "LOCKS", "RAFT",
            "STORAGE", "OUTCOME");
    for (JsonNode request : requests) {
      table.row(
          Formats.time(request.path("end_millis").asLong()),
          request.path("method"),
          request.at("/key/text"),
          request.at("/key/key"),
          ActivitySelection.callerOf(request),
          request.path("store"),
          request.path("region"),
          spent(request, "queue"),
          spent(request, "lock"),
          spent(request, "raft"),
          spent(request, "storage"),
          request.path("outcome"));
    }
    return table;
  }

  private static String spent(JsonNode entry, String part) {
    return Formats.millis(Math.round(entry.path("latency").path(part + "_millis").asDouble()));
  }
}

package io.arrowraft.cli.recover;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.recovery.CounterRepair;
import io.arrowraft.cli.placement.PlacementEndpoints;
import java.io.Console;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code recover stores} command, which previews, starts and follows an unsafe recovery. */
@Command(
    name = "stores",
    mixinStandardHelpOptions = true,
    description = {
      "Restore service after the permanent loss of a majority of replicas. This can lose data.",
      "Regions without a majority are rebuilt from the best surviving replica, or empty if there is"
          + " none. The failed stores can never rejoin. To continue an interrupted recovery, run the"
          + " command again."
    })
final class RecoverStoresCommand implements Callable<Integer> {
  private static final String PATH = "/admin/unsafe/remove-failed-stores";
  private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

  @Option(
      names = "--failed",
      required = true,
      split = ",",
      paramLabel = "ID",
      description = "Ids of all stores that are lost for good, as `store list` prints them.")
  private List<Long> failed;

  @Option(
      names = "--dry-run",
      description = "List the affected tables and ranges, and change nothing.")
  private boolean dryRun;

  @Option(names = "--yes", description = "Do not prompt for confirmation.")
  private boolean yes;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "Maximum duration of the recovery. Default: ${DEFAULT-VALUE}.")
  private long timeoutSeconds = 600;

  @Mixin private PlacementEndpoints pd;
  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    PrintWriter out = spec.commandLine().getOut();
    if (!dryRun && last(pd.get(PATH + "/show")).path("state").asText().equals("running")) {
      // It may have been started for other stores, so this request is still sent afterwards.
      out.println("An unsafe recovery is already running. Waiting for it to finish.");
      follow(out);
    }
    JsonNode plan = pd.change("POST", PATH, request(true));
    LossReport preview = new LossReport(plan.path("ranges"));
    boolean named = !preview.ranges().isEmpty() && !preview.hasCatalog();
    preview.print(out, named ? LossReport.tables(pd.clientOptions(), out) : List.of());
    if (!plan.path("unsettled_regions").isEmpty()) {
      out.printf(
          "Regions %s have a majority but are not ready. Unless that changes, they are rebuilt too.%n",
          plan.path("unsettled_regions"));
    }
    out.printf("Stores %s will be removed from the cluster and can never rejoin it.%n", failed);
    if (dryRun || !(yes || confirm(out))) {
      out.println("Nothing was changed. To recover, use --yes without --dry-run.");
      out.flush();
      return dryRun ? 0 : 1;
    }
    out.flush();
    pd.change("POST", PATH, request(false));
    JsonNode last = follow(out);
    if (!last.path("ranges").isEmpty()) {
      out.println();
      LossReport result = new LossReport(last.path("ranges"));
      result.print(out, LossReport.tables(pd.clientOptions(), out));
    }
    repairCounters(out);
    out.println("Next steps:");
    out.println("  1. Add stores. A rebuilt region has only one replica until then.");
    out.println("  2. Run `arrowraft check table NAME` for each affected table.");
    out.println("  3. Take a backup.");
    out.flush();
    return 0;
  }

  private void repairCounters(PrintWriter out) {
    try (AsyncClient client = AsyncClient.connect(pd.clientOptions())) {
      if (new CounterRepair(client.transactions(), client.tables().records(), client::await)
          .run(table -> out.printf("Finding the highest id in %s.%n", table.tableName()).flush())) {
        out.println("Advanced the catalog's id counters, so that no id is issued twice.");
      }
    }
  }

  private static JsonNode last(JsonNode events) {
    return events.get(events.size() - 1);
  }

  private String request(boolean preview) {
    ObjectNode body = JsonNodeFactory.instance.objectNode();
    failed.forEach(body.putArray("stores")::add);
    return body.put("timeout", timeoutSeconds).put("dry-run", preview).toString();
  }

  @SuppressWarnings("SystemConsoleNull") // null without a terminal, before Java 22
  private static boolean confirm(PrintWriter out) {
    out.flush();
    Console console = System.console();
    return console != null && "yes".equals(console.readLine("Type yes to continue: "));
  }

  /**
   * Prints events until the recovery ends, which the placement driver enforces with the timeout.
   *
   * @return the last event of a successful recovery
   */
  private JsonNode follow(PrintWriter out) {
    Set<String> printed = new HashSet<>();
    while (true) {
      JsonNode events = pd.get(PATH + "/show");
      JsonNode last = last(events);
      String state = last.path("state").asText();
      if (state.equals("failed")) {
        throw new IllegalStateException(last.path("info").asText());
      }
      if (state.equals("idle") || state.equals("interrupted")) {
        throw new IllegalStateException(
            "The placement driver's leader changed during the recovery. Keep the list of ranges"
                + " above, and run the command again to continue.");
      }
      for (JsonNode event : events) {
        if (printed.add(event.path("time").asText() + event.path("info").asText())) {
          out.println(event.path("info").asText());
        }
      }
      out.flush();
      if (state.equals("finished")) {
        return last;
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
  }
}

package io.arrowraft.cli.store;

import com.fasterxml.jackson.databind.JsonNode;
import io.arrowraft.cli.process.ControlSocket;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Moves all replicas off a store so that it can be removed. */
@Command(
    name = "drain",
    mixinStandardHelpOptions = true,
    description = {
      "Remove a store from the cluster: move all its replicas to other stores and wait until it is"
          + " a tombstone.",
      "If this command is interrupted, draining continues. Run it again to see the progress."
    })
final class StoreDrainCommand implements Callable<Integer> {
  private static final int BAR_WIDTH = 40;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final String TOMBSTONE = "Tombstone";

  @Parameters(paramLabel = "ID", description = "ID of the store, as shown by `store list`.")
  private long id;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = {
        "Data directory of the `up` command that runs the store. Selects the cluster, so --pd is"
            + " not needed,",
        "and makes `up` stop the store once it is drained."
      })
  private Path data;

  @Option(
      names = "--timeout",
      defaultValue = "3600",
      paramLabel = "SECONDS",
      description =
          "Maximum time to wait, in seconds. Draining continues after the timeout (default:"
              + " ${DEFAULT-VALUE}).")
  private long timeoutSeconds;

  @Mixin private PlacementApi pd;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException, InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    if (data != null) {
      pd.useClusterOf(data);
    }
    JsonNode store = pd.get("/store/" + id);
    String address = store.at("/store/address").asText();
    if (!state(store).equals(TOMBSTONE)) {
      pd.delete("/store/" + id);
      out.println("draining store " + id + " at " + address);
      watch(out, store.at("/status/region_count").asInt());
    }
    String end =
        data == null
            ? "its process will exit automatically, and its directory can then be deleted"
            : ControlSocket.send(data, "forget-store " + address);
    out.println("store " + id + " is a tombstone: " + end);
    out.flush();
    return 0;
  }

  private void watch(PrintWriter out, int initialRegions) throws InterruptedException {
    // Never counted down; used only to wait between polls.
    CountDownLatch pollTimer = new CountDownLatch(1);
    long end = System.nanoTime() + Duration.ofSeconds(timeoutSeconds).toNanos();
    int total = Math.max(1, initialRegions);
    int shown = -1;
    while (true) {
      JsonNode store = pd.get("/store/" + id);
      int left = store.at("/status/region_count").asInt();
      total = Math.max(total, left);
      if (left != shown) {
        out.println(
            bar(total - left, total) + " " + left + (left == 1 ? " region left" : " regions left"));
        out.flush();
        shown = left;
      }
      if (state(store).equals(TOMBSTONE)) {
        return;
      }
      if (System.nanoTime() > end) {
        throw new IllegalStateException(
            "Store %d still has %d regions after %d s. Draining continues in the background."
                .formatted(id, left, timeoutSeconds));
      }
      if (pollTimer.await(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new IllegalStateException("The polling latch must never be released");
      }
    }
  }

  private static String state(JsonNode store) {
    return store.at("/store/state_name").asText();
  }

  private static String bar(int done, int total) {
    int full = (int) ((long) BAR_WIDTH * done / total);
    return "[" + "#".repeat(full) + ".".repeat(BAR_WIDTH - full) + "]";
  }
}

package io.arrowraft.bench;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.region.KeySpace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.concurrent.CompletableFuture;

/**
 * Measures a cluster under overload. Three stores run in a separate process on dedicated CPUs. The
 * benchmark measures their capacity, then offers multiples of it in an open loop and prints the
 * outcomes. A rejected put is retried only if its region has moved.
 */
public final class OverloadBench {
  /**
   * Few enough regions that some undergo load-based splits during the measurement, as in a new
   * table.
   */
  private static final int REGIONS = 6;

  private static final String HEAP = "1g";

  /**
   * Enough closed-loop clients to saturate the cluster. With fewer, latency would limit the
   * throughput.
   */
  private static final int CAPACITY_CLIENTS = 2_048;

  /**
   * Enough connections to fill the stores' queues, so that the stores reject requests before the
   * sender's transport does.
   */
  private static final int CONNECTIONS = 8;

  private static final int WARM_UP_ROUNDS_MAX = 8;

  /**
   * The warm-up stops after a round in which the cluster's JVM spent at most this long on JIT
   * compilation.
   */
  private static final long COMPILED_MILLIS_FEW = 1_000;

  private static final long COMPILER_POLL_MILLIS = 500;
  private static final int COMPILER_POLLS_MAX = 40;

  private static final double[] MULTIPLES = {0.5, 1, 1.5, 2, 3};

  private static final int ROUNDS = 3;

  /** The target goodput at twice the capacity, as a percentage of the peak goodput. */
  private static final double TARGET_PERCENT = 80;

  private OverloadBench() {}

  /**
   * @param args the duration of each phase in seconds (default 8), the deadline of each put in
   *     milliseconds (default 2000), the number of connections per store (default 8), and the
   *     capacity in puts per second (default: measured)
   */
  public static void main(String[] args) throws IOException, InterruptedException {
    Duration phase = Duration.ofSeconds(args.length > 0 ? Long.parseLong(args[0]) : 8);
    Duration deadline = Duration.ofMillis(args.length > 1 ? Long.parseLong(args[1]) : 2_000);
    int connections = args.length > 2 ? Integer.parseInt(args[2]) : CONNECTIONS;
    Path directory = Files.createTempDirectory("arrowraft-overload");
    try (ClusterProcess cluster = ClusterProcess.start(directory, HEAP);
        AsyncClient client = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()));
        PutRequests puts = new PutRequests(cluster.pdAddress(), deadline, connections)) {
      client.await(client.split(KeySpace.RAW, splitKeys(REGIONS - 1, 0)));
      puts.route(REGIONS);
      OptionalDouble known =
          args.length > 3 ? OptionalDouble.of(Double.parseDouble(args[3])) : OptionalDouble.empty();
      OpenLoop loop = new OpenLoop(puts, cluster::heapMib);
      warmUp(loop, cluster, client, phase);
      run(loop, phase, known);
    }
    BenchmarkProcesses.delete(directory);
    System.exit(0);
  }

  /** Returns the end keys of the first {@code count} regions, each reduced by {@code before}. */
  private static List<Bytes> splitKeys(int count, int before) {
    List<Bytes> splitKeys = new ArrayList<>();
    for (int region = 1; region <= count; region++) {
      long splitKey = Long.divideUnsigned(-1L, REGIONS) * region - before;
      splitKeys.add(Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(splitKey).array()));
    }
    return splitKeys;
  }

  /**
   * Alternates normal load and overload until the cluster's JVM has compiled both paths, for a
   * limited number of rounds. Pauses after each round, so that pending compilation does not use CPU
   * during the measurement.
   *
   * <p>During each overload, every region is split just before its end key, so that it keeps its
   * keys and load. The first split that a JVM executes triggers about ten seconds of recompilation.
   */
  private static void warmUp(
      OpenLoop loop, ClusterProcess cluster, AsyncClient client, Duration phase)
      throws InterruptedException {
    long compiled = cluster.compiledMillis();
    for (int round = 0; round < WARM_UP_ROUNDS_MAX; round++) {
      double capacity = loop.closed(CAPACITY_CLIENTS, phase.dividedBy(2)).goodput();
      CompletableFuture<Void> split = client.split(KeySpace.RAW, splitKeys(REGIONS, round + 1));
      loop.open(3 * capacity, phase.dividedBy(2));
      client.await(split);
      long before = compiled;
      compiled = awaitCompilerIdle(cluster);
      if (compiled - before <= COMPILED_MILLIS_FEW) {
        return;
      }
    }
  }

  /**
   * Waits for a limited time until the cluster's JIT compiler is idle.
   *
   * @return the JVM's total compilation time, in milliseconds
   */
  private static long awaitCompilerIdle(ClusterProcess cluster) throws InterruptedException {
    long compiled = cluster.compiledMillis();
    for (int poll = 0; poll < COMPILER_POLLS_MAX; poll++) {
      Thread.sleep(COMPILER_POLL_MILLIS);
      long before = compiled;
      compiled = cluster.compiledMillis();
      if (compiled == before) {
        break;
      }
    }
    return compiled;
  }

  /**
   * Offers each load level in turn, for several rounds, because the speed of a shared machine
   * varies more than the levels differ.
   *
   * @param known the capacity, if it is fixed instead of measured so that two runs are comparable
   */
  private static void run(OpenLoop loop, Duration phase, OptionalDouble known)
      throws InterruptedException {
    System.out.println(OverloadPhaseResult.HEADING);
    Map<String, DoubleSummaryStatistics> goodputs = new LinkedHashMap<>();
    double unit = 0;
    for (int round = 0; round < ROUNDS; round++) {
      OverloadPhaseResult capacity = loop.closed(CAPACITY_CLIENTS, phase);
      report("capacity", capacity, goodputs);
      if (round == 0) {
        unit = known.orElse(capacity.goodput());
      }
      for (double multiple : MULTIPLES) {
        report(multiple + "x", loop.open(unit * multiple, phase), goodputs);
        // Keep this phase's remaining puts out of the next phase.
        loop.drain();
      }
    }
    double peak =
        goodputs.values().stream().mapToDouble(DoubleSummaryStatistics::getAverage).max().orElse(0);
    System.out.printf(
        "%nmean of %d rounds, as a percentage of the peak (target at 2.0x: %.0f %%)%n",
        ROUNDS, TARGET_PERCENT);
    goodputs.forEach(
        (load, each) ->
            System.out.printf(
                "%-9s %10.0f good/s %6.0f %%%n",
                load, each.getAverage(), 100 * each.getAverage() / peak));
  }

  private static void report(
      String load, OverloadPhaseResult figures, Map<String, DoubleSummaryStatistics> goodputs) {
    System.out.println(figures.line(load));
    System.out.print(figures.reasonLines());
    goodputs.computeIfAbsent(load, each -> new DoubleSummaryStatistics()).accept(figures.goodput());
  }
}

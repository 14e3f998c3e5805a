package io.arrowraft.bench;

import io.arrowraft.bench.targets.UpCluster;
import io.arrowraft.client.Arrowraft;
import io.arrowraft.client.Database;
import io.arrowraft.keys.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures how long a killed store of {@code arrowraft up} takes to serve requests, and to finish
 * its warm-up. Each round first writes 50,000 pairs, which the store recovers from its logs. The
 * argument is the number of rounds.
 */
public final class RestartBench {
  private static final int BATCHES = 50;
  private static final int PAIRS = 1_000;

  private RestartBench() {}

  /** Runs the benchmark and prints one line per round. */
  public static void main(String[] args) throws IOException {
    int rounds = args.length == 0 ? 5 : Integer.parseInt(args[0]);
    Path directory = Files.createTempDirectory("arrowraft-restart");
    try (UpCluster cluster = new UpCluster(directory);
        Database database = Arrowraft.connect(cluster.clientOptions())) {
      for (int round = 0; round < rounds; round++) {
        write(database, (long) round * BATCHES * PAIRS);
        long killed = System.nanoTime();
        Duration serving = cluster.restartFirstStore();
        System.out.printf(
            "serving %.2f s and ready %.2f s after the kill; CPU time %.2f s%n",
            serving.toMillis() / 1e3,
            (System.nanoTime() - killed) / 1e9,
            ClosedLoop.cpuNanos(List.of(cluster.stores().get(0))) / 1e9);
      }
    } finally {
      BenchmarkProcesses.delete(directory);
    }
  }

  private static void write(Database database, long first) {
    for (long batch = 0; batch < BATCHES; batch++) {
      Map<Bytes, Bytes> pairs = new HashMap<>();
      for (int i = 0; i < PAIRS; i++) {
        long number = first + batch * PAIRS + i;
        pairs.put(Bytes.wrap(BenchmarkKeys.key(number)), Bytes.wrap(BenchmarkKeys.value(number)));
      }
      database.raw().putAll(pairs);
    }
  }
}

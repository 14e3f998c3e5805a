package io.arrowraft.bench;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The options of a key-value benchmark.
 *
 * @param clients the numbers of concurrent clients to measure
 * @param warmUpMillis the minimum warm-up before each measurement; it continues until JIT
 *     compilation has subsided
 * @param millis the duration of each measurement
 * @param regions the number of regions into which the key space is split
 * @param targets the names of the systems to measure
 */
record BenchmarkOptions(
    List<Integer> clients, long warmUpMillis, long millis, int regions, List<String> targets) {
  static final String USAGE =
      "options: --clients=64,256 --warmup=5 --seconds=5 --regions=3"
          + " --targets=arrowraft,tikv-client,rheakv,rocksdb";

  BenchmarkOptions {
    clients = List.copyOf(clients);
    targets = List.copyOf(targets);
  }

  static BenchmarkOptions defaults() {
    return new BenchmarkOptions(
        List.of(64, 256),
        8_000,
        8_000,
        3,
        List.of("arrowraft", "tikv-client", "rheakv", "rocksdb"));
  }

  /**
   * Parses options of the form {@code --name=value}.
   *
   * @throws IllegalArgumentException if an option is unknown
   */
  static BenchmarkOptions parse(List<String> options) {
    BenchmarkOptions settings = defaults();
    for (String option : options) {
      int equals = option.indexOf('=');
      String value = option.substring(equals + 1);
      settings =
          switch (equals < 0 ? option : option.substring(0, equals)) {
            case "--clients" -> settings.withClients(integers(value));
            case "--warmup" -> settings.withTimes(seconds(value), settings.millis);
            case "--seconds" -> settings.withTimes(settings.warmUpMillis, seconds(value));
            case "--regions" -> settings.withRegions(Integer.parseInt(value));
            case "--targets" -> settings.withTargets(Arrays.asList(value.split(",", -1)));
            default ->
                throw new IllegalArgumentException("Unknown option " + option + "; " + USAGE);
          };
    }
    return settings;
  }

  /** Formats these settings as options that {@link #parse} accepts. */
  List<String> options() {
    return List.of(
        "--clients=" + String.join(",", clients.stream().map(String::valueOf).toList()),
        "--warmup=" + warmUpMillis / 1e3,
        "--seconds=" + millis / 1e3,
        "--regions=" + regions,
        "--targets=" + String.join(",", targets));
  }

  private static List<Integer> integers(String list) {
    List<Integer> result = new ArrayList<>();
    for (String number : list.split(",", -1)) {
      result.add(Integer.parseInt(number));
    }
    return result;
  }

  private static long seconds(String value) {
    return Math.round(Double.parseDouble(value) * 1_000);
  }

  private BenchmarkOptions withClients(List<Integer> other) {
    return new BenchmarkOptions(other, warmUpMillis, millis, regions, targets);
  }

  private BenchmarkOptions withTimes(long warmUp, long measured) {
    return new BenchmarkOptions(clients, warmUp, measured, regions, targets);
  }

  private BenchmarkOptions withRegions(int other) {
    return new BenchmarkOptions(clients, warmUpMillis, millis, other, targets);
  }

  BenchmarkOptions withTargets(List<String> other) {
    return new BenchmarkOptions(clients, warmUpMillis, millis, regions, other);
  }
}

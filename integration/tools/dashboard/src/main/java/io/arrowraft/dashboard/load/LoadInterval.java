package io.arrowraft.dashboard.load;

import io.arrowraft.proto.store.MetricValue;
import io.arrowraft.proto.store.ReadLoadResponse;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The load of one or more stores between two of their cumulative reports. */
public final class LoadInterval {
  static final String SCANNED_ROWS = "arrowraft_coprocessor_rows_scanned_total";
  static final String FRESHNESS = "arrowraft_coprocessor_freshness_seconds";
  static final String CPU_NANOS = "process.cpu.time";

  /** Requests per second, by the upper bound of their latency in microseconds. */
  private final NavigableMap<Long, Double> reads = new TreeMap<>();

  private final NavigableMap<Long, Double> writes = new TreeMap<>();
  private double scannedRows;
  private double freshnessSeconds;
  private double plans;
  private double cpuCores;

  /** Adds the difference between two reports from the same run of a store. */
  LoadInterval add(ReadLoadResponse before, ReadLoadResponse after) {
    double seconds = (after.getNanos() - before.getNanos()) / 1e9;
    for (int i = 0; i < after.getBucketMicrosCount(); i++) {
      long bound = after.getBucketMicros(i);
      reads.merge(bound, (after.getReads(i) - before.getReads(i)) / seconds, Double::sum);
      writes.merge(bound, (after.getWrites(i) - before.getWrites(i)) / seconds, Double::sum);
    }
    scannedRows += growth(before, after, SCANNED_ROWS, MetricValue::getValue) / seconds;
    cpuCores += growth(before, after, CPU_NANOS, MetricValue::getValue) / seconds / 1e9;
    freshnessSeconds += growth(before, after, FRESHNESS, MetricValue::getValue);
    plans += growth(before, after, FRESHNESS, MetricValue::getCount);
    return this;
  }

  /** Returns whether no counter has decreased, as counters do when a store restarts. */
  static boolean continues(ReadLoadResponse before, ReadLoadResponse after) {
    return after.getNanos() > before.getNanos()
        && after.getBucketMicrosList().equals(before.getBucketMicrosList())
        && IntStream.range(0, after.getBucketMicrosCount())
            .allMatch(
                i ->
                    after.getReads(i) >= before.getReads(i)
                        && after.getWrites(i) >= before.getWrites(i));
  }

  private static double growth(
      ReadLoadResponse before,
      ReadLoadResponse after,
      String name,
      ToDoubleFunction<MetricValue> field) {
    return Math.max(
        0,
        named(after, name).mapToDouble(field).sum() - named(before, name).mapToDouble(field).sum());
  }

  /** Returns the values of a metric, one for each combination of its labels. */
  public static Stream<MetricValue> named(ReadLoadResponse report, String name) {
    return report.getMetricsList().stream().filter(metric -> metric.getName().equals(name));
  }

  /** Returns the rates and latencies, or null if no store has been added. */
  Load summary() {
    return reads.isEmpty()
        ? null
        : new Load(
            total(reads),
            total(writes),
            p99(reads),
            p99(writes),
            scannedRows,
            plans > 0 ? Double.valueOf(1000 * freshnessSeconds / plans) : null,
            cpuCores);
  }

  private static double total(Map<Long, Double> histogram) {
    return histogram.values().stream().mapToDouble(Double::doubleValue).sum();
  }

  /** Returns the upper bound of the bucket that contains the 99th percentile, or null if empty. */
  private static Double p99(NavigableMap<Long, Double> histogram) {
    double allowed = total(histogram) / 100;
    double slower = 0;
    for (Map.Entry<Long, Double> bucket : histogram.descendingMap().entrySet()) {
      slower += bucket.getValue();
      if (slower > allowed) {
        return bucket.getKey() / 1000.0;
      }
    }
    return null;
  }

  /**
   * Rates and latencies. A latency is null if there were no such requests.
   *
   * @param freshnessMillis the average time from the arrival of an analytical request until all
   *     previously committed data is visible to it
   */
  public record Load(
      double readsPerSecond,
      double writesPerSecond,
      Double readP99Millis,
      Double writeP99Millis,
      double scannedRowsPerSecond,
      Double freshnessMillis,
      double cpuCores) {
    /** Returns the values separated by spaces, or an empty string for null. */
    static String encode(Load load) {
      return load == null
          ? ""
          : Stream.of(
                  load.readsPerSecond,
                  load.writesPerSecond,
                  load.readP99Millis,
                  load.writeP99Millis,
                  load.scannedRowsPerSecond,
                  load.freshnessMillis,
                  load.cpuCores)
              .map(value -> value == null ? "-" : Float.toString(value.floatValue()))
              .collect(Collectors.joining(" "));
    }

    static Load decode(String text) {
      if (text.isEmpty()) {
        return null;
      }
      Double[] values =
          Stream.of(text.split(" "))
              .map(value -> value.equals("-") ? null : Double.valueOf(value))
              .toArray(Double[]::new);
      return new Load(values[0], values[1], values[2], values[3], values[4], values[5], values[6]);
    }
  }
}

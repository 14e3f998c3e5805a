package io.arrowraft.spark.write;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The sink metrics of a streaming query's last micro-batch. Spark requests them from another table
 * instance than the one that wrote the batch, but on the same thread, which belongs to the query.
 */
public final class SinkMetrics {
  private static final ThreadLocal<Map<String, String>> OF_QUERY = ThreadLocal.withInitial(Map::of);

  private SinkMetrics() {}

  /** Returns the metrics of the query that runs on this thread; empty before its first batch. */
  public static Map<String, String> current() {
    return OF_QUERY.get();
  }

  static void record(long batch, boolean skipped, WrittenRows written) {
    Map<String, String> metrics = new LinkedHashMap<>();
    metrics.put("batchId", Long.toString(batch));
    metrics.put("skipped", Boolean.toString(skipped));
    metrics.put("rowsWritten", Long.toString(written.stored()));
    metrics.put("rowsDeleted", Long.toString(written.deleted()));
    metrics.put("bytesWritten", Long.toString(written.bytes()));
    OF_QUERY.set(metrics);
  }
}

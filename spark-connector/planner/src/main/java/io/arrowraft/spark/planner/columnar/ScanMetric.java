package io.arrowraft.spark.planner.columnar;

import io.arrowraft.coprocessor.read.IndexLookupReader;
import io.arrowraft.coprocessor.read.ReadStatistics;
import io.arrowraft.coprocessor.read.TableReader;
import java.util.OptionalLong;

/** The metrics of a scan, shown in the Spark UI and in the {@code metrics} of its plan node. */
public enum ScanMetric {
  ROWS_SCANNED("rowsScanned", "rows scanned by stores"),
  ROWS_FROM_CHUNKS("rowsFromChunks", "rows scanned in column chunks"),
  ROWS_SENT("rowsSent", "rows sent by stores"),
  INDEX_ENTRIES("indexEntries", "index entries among the rows scanned"),
  ROWS_LOOKED_UP("rowsLookedUp", "rows looked up from an index"),
  BYTES_SENT("bytesSent", "bytes sent by stores"),
  BATCHES("batches", "batches sent by stores"),
  REGIONS("regions", "regions read"),
  REPLICA_REGIONS("replicaRegions", "regions read from learners or followers"),
  /**
   * Time from a commit until it is visible, for the slowest region. The UI shows the maximum over
   * all tasks, but Spark's accumulator holds their sum.
   */
  FRESHNESS_MICROS("freshnessMicros", "freshness (commit to visible, slowest region)"),
  STORE_MILLIS("storeMillis", "execution time in stores"),
  RETRIES("retries", "retried region reads"),
  WAIT_MILLIS("waitMillis", "time waiting for stores"),
  /** This metric and the next are reported by the driver. */
  JOIN_KEYS("joinKeys", "join keys sent to stores"),
  READ_TIMESTAMP("readTimestamp", "read timestamp");

  private final String key;
  private final String description;

  ScanMetric(String key, String description) {
    this.key = key;
    this.description = description;
  }

  public String key() {
    return key;
  }

  public String description() {
    return description;
  }

  OptionalLong valueOf(ReadTask task, TableReader reader) {
    ReadStatistics statistics = reader.statistics();
    long lookedUp =
        reader instanceof IndexLookupReader lookup ? lookup.rowStatistics().rowsScanned() : 0;
    return switch (this) {
      case INDEX_ENTRIES ->
          OptionalLong.of(task.ofIndex() ? statistics.rowsScanned() - lookedUp : 0);
      case ROWS_LOOKED_UP -> OptionalLong.of(lookedUp);
      default -> valueOf(statistics);
    };
  }

  /** Returns the value of this metric, or empty if the statistics do not have it. */
  public OptionalLong valueOf(ReadStatistics statistics) {
    return switch (this) {
      case ROWS_SCANNED -> OptionalLong.of(statistics.rowsScanned());
      case ROWS_SENT -> OptionalLong.of(statistics.rowsReturned());
      case BYTES_SENT -> OptionalLong.of(statistics.bytesReturned());
      case BATCHES -> OptionalLong.of(statistics.batches());
      case REGIONS -> OptionalLong.of(statistics.regions());
      case ROWS_FROM_CHUNKS -> OptionalLong.of(statistics.rowsFromChunks());
      case REPLICA_REGIONS -> OptionalLong.of(statistics.replicaRegions());
      case FRESHNESS_MICROS -> OptionalLong.of(statistics.freshness().toNanos() / 1_000);
      case STORE_MILLIS -> OptionalLong.of(statistics.storeTime().toMillis());
      case RETRIES -> OptionalLong.of(statistics.retries());
      case WAIT_MILLIS -> OptionalLong.of(statistics.waited().toMillis());
      case INDEX_ENTRIES, ROWS_LOOKED_UP, JOIN_KEYS, READ_TIMESTAMP -> OptionalLong.empty();
    };
  }
}

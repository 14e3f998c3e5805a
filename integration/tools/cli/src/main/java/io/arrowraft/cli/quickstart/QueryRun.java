package io.arrowraft.cli.quickstart;

import java.time.Duration;
import java.util.List;
import org.apache.spark.sql.Row;

/**
 * The result and statistics of one query execution.
 *
 * @param columns the names of the result columns
 * @param rows the result rows, in order
 * @param scans the table scans of the query
 * @param elapsed the time from submitting the SQL to receiving the last row
 */
record QueryRun(List<String> columns, List<Row> rows, List<ScanReport> scans, Duration elapsed) {
  /**
   * Statistics of one table scan.
   *
   * @param description the scan's EXPLAIN output: columns, pushed filters and pushed aggregates
   * @param readTimestamp the snapshot timestamp
   * @param regions the number of regions read
   * @param rowsScanned the number of rows that the stores scanned
   * @param rowsSent the number of rows that the stores sent to Spark
   */
  record ScanReport(
      String description, long readTimestamp, long regions, long rowsScanned, long rowsSent) {}

  /** Returns the read timestamp, which must be the same for all scans. */
  long readTimestamp() {
    List<Long> timestamps = scans.stream().map(ScanReport::readTimestamp).distinct().toList();
    if (timestamps.size() != 1) {
      throw new IllegalStateException(
          "The scans of one query read at different timestamps: " + timestamps);
    }
    return timestamps.get(0);
  }

  long rowsScanned() {
    return scans.stream().mapToLong(ScanReport::rowsScanned).sum();
  }

  long rowsSent() {
    return scans.stream().mapToLong(ScanReport::rowsSent).sum();
  }

  long regions() {
    return scans.stream().mapToLong(ScanReport::regions).sum();
  }
}

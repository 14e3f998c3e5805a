package io.arrowraft.spark.planner.scan;

import io.arrowraft.runtime.threads.SystemTime;
import io.arrowraft.spark.planner.columnar.TikvColumnarReader;
import io.arrowraft.spark.planner.error.TikvException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.read.InputPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A best-effort read that runs on the driver without a Spark job. The query still succeeds if it is
 * abandoned.
 */
final class DriverRead {
  /** Reads of more regions than this are left to executors. */
  static final int REGIONS_MAX = 128;

  private static final Logger LOG = LoggerFactory.getLogger(DriverRead.class);

  private DriverRead() {}

  /**
   * Runs the tasks of a scan on the driver.
   *
   * @param tasks splits the scan into tasks, which may query the cluster
   * @param timeout timeout for the whole read, checked between batches, and for each batch
   * @param copy copies the required values out of a reused row
   * @return empty if the read exceeds the row limit, times out or fails; the query's own tasks will
   *     report any cluster failure
   */
  static <T> Optional<List<T>> rows(
      TikvBatch scan,
      Function<TikvBatch, List<InputPartition>> tasks,
      long rowsMax,
      Duration timeout,
      Function<InternalRow, T> copy) {
    long started = SystemTime.INSTANCE.nanos();
    BooleanSupplier timedOut = () -> SystemTime.INSTANCE.nanos() - started > timeout.toNanos();
    TikvReaderFactory readers = scan.readers(scan.spec().options().withTimeout(timeout));
    List<T> rows = new ArrayList<>();
    try {
      for (InputPartition task : tasks.apply(scan)) {
        try (TikvColumnarReader reader = readers.createColumnarReader(task)) {
          while (rows.size() <= rowsMax && !timedOut.getAsBoolean() && reader.next()) {
            reader.get().rowIterator().forEachRemaining(row -> rows.add(copy.apply(row)));
          }
        }
        if (rows.size() > rowsMax || timedOut.getAsBoolean()) {
          return abandoned(
              scan, "more than " + (rows.size() > rowsMax ? rowsMax + " rows" : timeout));
        }
      }
      return Optional.of(rows);
    } catch (RuntimeException failure) {
      if (!(failure instanceof TikvException) || Thread.currentThread().isInterrupted()) {
        throw failure;
      }
      return abandoned(scan, failure.getMessage());
    }
  }

  private static <T> Optional<T> abandoned(TikvBatch scan, @Nullable String reason) {
    LOG.info(
        "Abandoned an optional read on the driver: table={}, reason={}",
        scan.spec().schema().tableName(),
        reason);
    return Optional.empty();
  }
}

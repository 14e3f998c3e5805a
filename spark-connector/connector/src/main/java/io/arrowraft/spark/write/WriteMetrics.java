package io.arrowraft.spark.write;

import java.util.stream.Stream;
import org.apache.spark.sql.connector.metric.CustomMetric;
import org.apache.spark.sql.connector.metric.CustomSumMetric;
import org.apache.spark.sql.connector.metric.CustomTaskMetric;

/**
 * The metrics of a write. Spark instantiates a metric by class name to display it, so each needs
 * its own class with a no-argument constructor.
 */
public final class WriteMetrics {
  public static final String ROWS = "rowsWritten";
  public static final String DELETED = "rowsDeleted";
  public static final String INSERTED = "rowsInserted";
  public static final String UPDATED = "rowsUpdated";
  private static final String BYTES = "bytesWritten";

  private record Value(String name, long value) implements CustomTaskMetric {}

  private WriteMetrics() {}

  public static CustomMetric[] all() {
    return new CustomMetric[] {new RowsWritten(), new RowsDeleted(), new BytesWritten()};
  }

  /** Returns the metrics of an {@code UPDATE}, {@code DELETE} or {@code MERGE}. */
  static CustomMetric[] ofRowLevelOperation() {
    return new CustomMetric[] {
      new RowsWritten(),
      new RowsInserted(),
      new RowsUpdated(),
      new RowsDeleted(),
      new BytesWritten()
    };
  }

  /** Returns the metrics that tasks report while they run. */
  public static CustomMetric[] ofTasks() {
    return new CustomMetric[] {new RowsWritten()};
  }

  public static CustomTaskMetric[] ofTask(long rows) {
    return new CustomTaskMetric[] {new Value(ROWS, rows)};
  }

  /**
   * Returns the metrics that the driver reports: the counts by operation, and bytes written. Tasks
   * cannot report them, because Spark's last poll of a task's metrics happens before the task sends
   * its final batch.
   *
   * @param declared the metrics of the write; Spark 4.1 fails after the commit if others are
   *     reported
   */
  public static CustomTaskMetric[] ofDriver(WrittenRows written, CustomMetric[] declared) {
    return Stream.of(
            new Value(INSERTED, written.stored() - written.updated()),
            new Value(UPDATED, written.updated()),
            new Value(DELETED, written.deleted()),
            new Value(BYTES, written.bytes()))
        .filter(value -> Stream.of(declared).anyMatch(each -> each.name().equals(value.name())))
        .toArray(CustomTaskMetric[]::new);
  }

  /** Number of rows that a row-level operation has inserted. */
  public static final class RowsInserted extends CustomSumMetric {
    @Override
    public String name() {
      return INSERTED;
    }

    @Override
    public String description() {
      return "rows inserted";
    }
  }

  /** Number of rows that a row-level operation has updated. */
  public static final class RowsUpdated extends CustomSumMetric {
    @Override
    public String name() {
      return UPDATED;
    }

    @Override
    public String description() {
      return "rows updated";
    }
  }

  /** Number of rows deleted, including the rows that an overwrite replaces. */
  public static final class RowsDeleted extends CustomSumMetric {
    @Override
    public String name() {
      return DELETED;
    }

    @Override
    public String description() {
      return "rows deleted";
    }
  }

  /** Number of rows written. Spark excludes the rows of discarded task attempts. */
  public static final class RowsWritten extends CustomSumMetric {
    @Override
    public String name() {
      return ROWS;
    }

    @Override
    public String description() {
      return "rows written";
    }
  }

  /** Total size of rows and index entries, including their keys. */
  public static final class BytesWritten extends CustomSumMetric {
    @Override
    public String name() {
      return BYTES;
    }

    @Override
    public String description() {
      return "bytes written to stores";
    }
  }
}

package io.arrowraft.spark.write;

import io.arrowraft.spark.cluster.ImportWriter;
import io.arrowraft.spark.planner.ddl.GeneratedValues;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeProjection;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.apache.spark.sql.connector.metric.CustomTaskMetric;
import org.apache.spark.sql.connector.write.DataWriter;
import org.apache.spark.sql.connector.write.DataWriterFactory;
import org.apache.spark.sql.connector.write.WriterCommitMessage;

/**
 * Writes the rows of one task attempt by bulk import. If there are only a few rows, it returns them
 * to the driver instead. Confined to the task's thread.
 */
final class ImportDataWriter implements DataWriter<InternalRow> {
  private final Factory write;
  private final List<UnsafeRow> held = new ArrayList<>();
  private final RepeatedRows repeats = new RepeatedRows();
  private long heldBytes;
  private long count;

  /** Converts rows to {@code UnsafeRow} for buffering. Created lazily. */
  private UnsafeProjection compact;

  /** The bulk import writer, or null while rows are being buffered for the driver. */
  private ImportWriter writer;

  /**
   * Creates the writers of import tasks. Serialized and sent to executors.
   *
   * @param generated null if the table generates no values
   * @param replaceWhere the predicate that rows must match; null if there is none
   * @param distinct whether to skip a row that equals the previous one, unless its key is generated
   * @param heldBytesMax maximum total size of the rows that a task returns to the driver
   */
  record Factory(
      ImportWriter.Target target,
      RowConverter rows,
      GeneratedValues generated,
      ReplaceWhere replaceWhere,
      boolean distinct,
      long heldBytesMax)
      implements DataWriterFactory {
    private static final long serialVersionUID = 1L;

    @Override
    public ImportDataWriter createWriter(int partition, long taskId) {
      return new ImportDataWriter(this);
    }
  }

  /**
   * The result of a task attempt: the ids of the sorted runs that it imported or, if it had only a
   * few rows, the rows themselves. Not a record, because Kryo cannot deserialize records.
   */
  static final class ImportCommitMessage implements WriterCommitMessage {
    private static final long serialVersionUID = 1L;

    final Long[] runs;
    final UnsafeRow[] held;
    final long rows;
    final long bytes;

    private ImportCommitMessage(List<Long> runs, List<UnsafeRow> held, long rows, long bytes) {
      this.runs = runs.toArray(Long[]::new);
      this.held = held.toArray(UnsafeRow[]::new);
      this.rows = rows;
      this.bytes = bytes;
    }
  }

  private ImportDataWriter(Factory write) {
    this.write = write;
  }

  @Override
  public void write(InternalRow row) {
    if (write.replaceWhere() != null) {
      write.replaceWhere().check(row);
    }
    count++;
    if (writer != null) {
      insert(row);
      return;
    }
    UnsafeRow copy = compact(row).copy();
    held.add(copy);
    heldBytes += copy.getSizeInBytes();
    if (heldBytes > write.heldBytesMax()) {
      writer = new ImportWriter(write.target());
      held.forEach(this::insert);
      held.clear();
    }
  }

  private UnsafeRow compact(InternalRow row) {
    if (row instanceof UnsafeRow already) {
      return already;
    }
    if (compact == null) {
      compact = UnsafeProjection.create(write.rows().schema());
    }
    return compact.apply(row);
  }

  private void insert(InternalRow row) {
    Object[] values = write.rows().values(row);
    boolean getsKey = write.generated() != null && write.generated().clear(values, false);
    if (!write.distinct() || getsKey || !repeats.isRepeated(values)) {
      writer.insert(values);
    }
  }

  @Override
  public ImportCommitMessage commit() {
    return writer == null
        ? new ImportCommitMessage(List.of(), held, 0, 0)
        : new ImportCommitMessage(writer.finish(), List.of(), count, writer.bytesWritten());
  }

  /** Does nothing, because imported runs are ignored unless a commit message references them. */
  @Override
  public void abort() {}

  @Override
  public void close() {}

  @Override
  public CustomTaskMetric[] currentMetricsValues() {
    return WriteMetrics.ofTask(count);
  }
}

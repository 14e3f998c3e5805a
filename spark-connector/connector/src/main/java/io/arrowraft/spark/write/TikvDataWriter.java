package io.arrowraft.spark.write;

import io.arrowraft.spark.planner.types.SparkValues;
import io.arrowraft.spark.write.transaction.TaskWriter;
import java.util.Arrays;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.metric.CustomTaskMetric;
import org.apache.spark.sql.connector.write.DeltaWriter;

/** Writes the rows of one task attempt. Confined to the task's thread. */
final class TikvDataWriter implements DeltaWriter<InternalRow> {
  private final TaskWriter rows;
  private final TikvWriterFactory write;
  private final RepeatedRows repeats = new RepeatedRows();
  private Object[] lastDeleted = {};
  private long stored;
  private long updated;
  private long deleted;

  TikvDataWriter(TaskWriter rows, TikvWriterFactory write) {
    this.rows = rows;
    this.write = write;
  }

  @Override
  public void insert(InternalRow row) {
    if (write.replaceWhere() != null) {
      write.replaceWhere().check(row);
    }
    Object[] values = write.rows().values(row);
    SuppliedColumns supplied = write.supplied();
    values = supplied == null ? values : supplied.widen(values);
    boolean getsKey = write.generated() != null && write.generated().clear(values, write.upsert());
    if (supplied != null) {
      rows.upsert(values, supplied.positions());
    } else if (write.upsert() && !getsKey) {
      rows.upsert(values);
    } else if (!write.distinct() || getsKey || !repeats.isRepeated(values)) {
      rows.insert(values);
    }
    stored++;
  }

  @Override
  public void update(InternalRow metadata, InternalRow id, InternalRow row) {
    Object[] rowId = SparkValues.of(id, write.rowId());
    Object[] values = write.rows().updatedValues(row, metadata);
    if (write.generated() != null) {
      write.generated().clearUpdated(values, rowId);
    }
    rows.update(rowId, values);
    stored++;
    updated++;
  }

  /**
   * Deletes a row, unless the previous delete had the same row id. A MERGE deletes a row once for
   * each match, and a repeated delete must not remove a new row that has taken the key.
   */
  @Override
  public void delete(InternalRow metadata, InternalRow id) {
    Object[] rowId = SparkValues.of(id, write.rowId());
    if (!Arrays.deepEquals(rowId, lastDeleted)) {
      rows.delete(rowId);
      lastDeleted = rowId;
      deleted++;
    }
  }

  @Override
  public WrittenRows commit() {
    rows.finish();
    return new WrittenRows(stored, updated, deleted, rows.bytesWritten())
        .inPartitions(rows.partitions());
  }

  @Override
  public void abort() {
    rows.abort();
  }

  @Override
  public void close() {}

  @Override
  public CustomTaskMetric[] currentMetricsValues() {
    return WriteMetrics.ofTask(stored);
  }
}

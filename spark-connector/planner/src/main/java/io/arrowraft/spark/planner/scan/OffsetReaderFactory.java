package io.arrowraft.spark.planner.scan;

import java.io.IOException;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.metric.CustomTaskMetric;
import org.apache.spark.sql.connector.read.InputPartition;
import org.apache.spark.sql.connector.read.PartitionReader;
import org.apache.spark.sql.connector.read.PartitionReaderFactory;
import org.apache.spark.sql.vectorized.ColumnarBatch;

/**
 * Creates readers that return a task's rows from {@code offset} (inclusive, starting at 0) to
 * {@code limit} (exclusive). The task applies the offset, because a store does not know how many
 * rows precede its region.
 */
record OffsetReaderFactory(PartitionReaderFactory batches, long offset, long limit)
    implements PartitionReaderFactory {
  @Override
  public PartitionReader<InternalRow> createReader(InputPartition partition) {
    return new Rows(batches.createColumnarReader(partition));
  }

  private final class Rows implements PartitionReader<InternalRow> {
    private final PartitionReader<ColumnarBatch> reader;
    private long row = offset - 1;
    private long batchStart;
    private long batchEnd;

    Rows(PartitionReader<ColumnarBatch> reader) {
      this.reader = reader;
    }

    @Override
    public boolean next() throws IOException {
      if (++row >= limit) {
        return false;
      }
      while (row >= batchEnd && reader.next()) {
        batchStart = batchEnd;
        batchEnd += reader.get().numRows();
      }
      return row < batchEnd;
    }

    @Override
    public InternalRow get() {
      return reader.get().getRow((int) (row - batchStart));
    }

    @Override
    public CustomTaskMetric[] currentMetricsValues() {
      return reader.currentMetricsValues();
    }

    @Override
    public void close() throws IOException {
      reader.close();
    }
  }
}

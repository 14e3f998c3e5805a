package io.arrowraft.spark.write;

import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.write.DeltaWriter;
import org.apache.spark.sql.connector.write.DeltaWriterFactory;
import org.apache.spark.sql.connector.write.WriterCommitMessage;

/**
 * The writers of a write that the table already has. Its tasks still run, because a stream updates
 * its state only while a micro-batch is consumed.
 */
final class DiscardingWriters implements DeltaWriterFactory {
  private static final long serialVersionUID = 1L;

  @Override
  public DeltaWriter<InternalRow> createWriter(int partition, long taskId) {
    return new DeltaWriter<>() {
      @Override
      public void insert(InternalRow row) {}

      @Override
      public void update(InternalRow metadata, InternalRow id, InternalRow row) {}

      @Override
      public void delete(InternalRow metadata, InternalRow id) {}

      @Override
      public WriterCommitMessage commit() {
        return WrittenRows.NONE;
      }

      @Override
      public void abort() {}

      @Override
      public void close() {}
    };
  }
}

package io.arrowraft.spark.planner.scan;

import io.arrowraft.spark.planner.columnar.BatchSource;
import io.arrowraft.spark.planner.columnar.TikvColumnarReader;
import io.arrowraft.spark.planner.error.TikvException;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.read.InputPartition;
import org.apache.spark.sql.connector.read.PartitionReader;
import org.apache.spark.sql.connector.read.PartitionReaderFactory;
import org.apache.spark.sql.types.StructType;

/** Creates columnar readers on executors. Row-based reads are not supported. */
record TikvReaderFactory(BatchSource source, StructType schema) implements PartitionReaderFactory {
  @Override
  public boolean supportColumnarReads(InputPartition partition) {
    return true;
  }

  @Override
  public TikvColumnarReader createColumnarReader(InputPartition partition) {
    return new TikvColumnarReader(source, ((TikvInputPartition) partition).task(), schema);
  }

  @Override
  public PartitionReader<InternalRow> createReader(InputPartition partition) {
    throw TikvException.of(
        TikvException.Code.UNSUPPORTED, "The tikv data source supports only columnar reads.");
  }
}

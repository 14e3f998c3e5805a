package io.arrowraft.coprocessor.engine.aggregate;

import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;
import io.arrowraft.coprocessor.engine.expression.ExpressionCompiler;
import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.operator.PhysicalOperator;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.KeyHash;
import io.arrowraft.table.DataType;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * Divides each batch among several consumers, so that rows with equal keys reach the same one, in
 * their order.
 */
final class HashPartitioner extends PhysicalOperator {
  private final int keyCount;
  private final List<Consumer<RowBatch>> partitions;
  private final WorkMeter meter;
  private final long[] hashes;

  /** For each partition, the positions of its rows in the current batch. */
  private final int[][] positions;

  private final int[] sizes;
  private final RowBatch slice;

  /** Creates a partitioner for rows whose first {@code keyCount} columns are the keys. */
  HashPartitioner(
      List<DataType> types,
      int keyCount,
      List<Consumer<RowBatch>> partitions,
      ExpressionCompiler compiler) {
    super(null);
    this.keyCount = keyCount;
    this.partitions = partitions;
    meter = compiler.meter();
    HeapAllocator memory = compiler.memory();
    hashes = memory.longs(RowBatch.ROWS_MAX);
    positions = new int[partitions.size()][];
    Arrays.setAll(positions, partition -> memory.ints(RowBatch.ROWS_MAX));
    sizes = memory.ints(partitions.size());
    slice = RowBatch.of(types, memory);
  }

  @Override
  public void accept(RowBatch batch) {
    hashKeys(batch);
    Arrays.fill(sizes, 0);
    for (int row = 0; row < batch.count; row++) {
      int partition = (int) (((hashes[row] >>> Integer.SIZE) * sizes.length) >>> Integer.SIZE);
      positions[partition][sizes[partition]++] = row;
    }
    for (int partition = 0; partition < sizes.length; partition++) {
      if (sizes[partition] > 0) {
        send(batch, partition);
      }
    }
  }

  private void hashKeys(RowBatch batch) {
    Arrays.fill(hashes, 0, batch.count, 0);
    for (int k = 0; k < keyCount; k++) {
      Vector key = batch.resolved(k);
      for (int row = 0; row < batch.count; row++) {
        meter.charge(key.stepsToCompare(row));
        hashes[row] = KeyHash.of(hashes[row] + (key.isNull(row) ? 0 : key.hashAt(row)));
      }
    }
  }

  private void send(RowBatch batch, int partition) {
    slice.count = sizes[partition];
    for (int c = 0; c < slice.columns.length; c++) {
      slice.columns[c].gather(batch.resolved(c), positions[partition], slice.count);
    }
    partitions.get(partition).accept(slice);
  }
}

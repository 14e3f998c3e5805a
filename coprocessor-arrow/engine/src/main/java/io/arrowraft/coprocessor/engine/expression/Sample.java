package io.arrowraft.coprocessor.engine.expression;

import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;
import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.DoubleVector;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.KeyHash;
import io.arrowraft.table.DataType;
import java.util.Arrays;
import java.util.List;

/**
 * Evaluates SAMPLE by hashing all arguments to a fraction in [0, 1). NULL is treated as zero or
 * empty.
 */
final class Sample implements Evaluator {
  private final List<Evaluator> arguments;
  private final WorkMeter meter;
  private final LongVector hashVector;
  private final LongVector keyVector;
  private final DoubleVector result;

  Sample(List<Evaluator> arguments, HeapAllocator memory, WorkMeter meter) {
    this.meter = meter;
    hashVector = new LongVector(DataType.BIGINT, memory);
    keyVector = new LongVector(DataType.BIGINT, memory);
    result = new DoubleVector(DataType.DOUBLE, memory);
    this.arguments = arguments;
  }

  @Override
  public Vector evaluate(RowBatch batch) {
    int count = batch.count;
    hashVector.reset(count);
    keyVector.reset(count);
    long[] hashes = hashVector.values;
    Arrays.fill(hashes, 0, count, 0);
    for (Evaluator argument : arguments) {
      Vector values = argument.evaluate(batch);
      values.raiseErrors(count);
      long[] keys = InKeySet.keys(values, count, keyVector.values, meter);
      for (int i = 0; i < count; i++) {
        hashes[i] = KeyHash.of(hashes[i] ^ keys[i]);
      }
    }
    result.reset(count);
    for (int i = 0; i < count; i++) {
      result.values[i] = (hashes[i] >>> 11) * 0x1p-53;
    }
    return result;
  }
}

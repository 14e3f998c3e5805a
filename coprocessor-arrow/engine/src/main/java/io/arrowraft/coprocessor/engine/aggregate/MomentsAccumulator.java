package io.arrowraft.coprocessor.engine.aggregate;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.engine.vector.DoubleVector;
import io.arrowraft.coprocessor.engine.vector.Vector;
import java.nio.ByteBuffer;

/**
 * Computes MOMENTS with Welford's algorithm, which is numerically stable when the mean is much
 * larger than the deviations.
 */
final class MomentsAccumulator extends Accumulator {
  private double[] counts = new double[0];
  private double[] means = new double[0];
  private double[] squares = new double[0];

  MomentsAccumulator(HeapAllocator memory) {
    super(memory);
  }

  @Override
  void grow(int groups) {
    counts = memory.resize(counts, groups);
    means = memory.resize(means, groups);
    squares = memory.resize(squares, groups);
  }

  @Override
  int bytesPerGroup() {
    return 3 * Double.BYTES;
  }

  @Override
  void add(Vector values, int[] groupOf, int count) {
    double[] numbers = ((DoubleVector) values).values;
    for (int i = 0; i < count; i++) {
      if (!values.isNull(i)) {
        int group = groupOf[i];
        double deviation = numbers[i] - means[group];
        double shift = deviation / ++counts[group];
        means[group] += shift;
        squares[group] += deviation * (deviation - shift);
      }
    }
  }

  @Override
  void emit(int group, int part, Vector target, int row) {
    if (part > 0 || counts[group] == 0) {
      target.markNull(row);
    } else {
      ByteBuffer moments = ByteBuffer.wrap(new byte[3 * Double.BYTES]);
      moments.putDouble(counts[group]).putDouble(means[group]).putDouble(squares[group]);
      ((BytesVector) target).set(row, moments.array());
    }
  }
}

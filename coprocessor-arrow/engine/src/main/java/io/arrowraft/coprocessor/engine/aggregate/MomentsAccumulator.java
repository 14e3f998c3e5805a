package io.arrowraft.coprocessor.engine.aggregate;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.engine.vector.DoubleVector;
import io.arrowraft.coprocessor.engine.vector.Vector;
import java.nio.ByteBuffer;

/**
 * Computes MOMENTS with Welford's algorithm, which is numerically stable when the mean is much
 * larger than the deviations. Partial results are merged with the formula of Chan, Golub and
 * LeVeque (1979).
 */
final class MomentsAccumulator extends Accumulator {
  private static final int ENCODED_BYTES = 3 * Double.BYTES;

  private final ByteBuffer encoded = ByteBuffer.wrap(new byte[ENCODED_BYTES]);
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
    if (values instanceof BytesVector partials) {
      merge(partials, groupOf, count);
      return;
    }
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

  /** Ignores NULL, and any other value whose length is not that of a partial result. */
  private void merge(BytesVector partials, int[] groupOf, int count) {
    for (int i = 0; i < count; i++) {
      if (!partials.isNull(i) && partials.lengths[i] == ENCODED_BYTES) {
        encoded.clear().put(0, partials.data, partials.starts[i], ENCODED_BYTES);
        mergeInto(groupOf[i], encoded.getDouble(), encoded.getDouble(), encoded.getDouble());
      }
    }
  }

  private void mergeInto(int group, double count, double mean, double squaredDeviations) {
    double before = counts[group];
    counts[group] += count;
    double distance = mean - means[group];
    double shift = distance * (count / counts[group]);
    means[group] += shift;
    squares[group] += squaredDeviations + (before == 0 ? 0 : distance * shift * before);
  }

  @Override
  void emit(int group, int part, Vector target, int row) {
    if (target instanceof DoubleVector squaredDeviations) {
      squaredDeviations.values[row] = part == 0 ? squares[group] : 0;
    } else if (part > 0 || counts[group] == 0) {
      target.markNull(row);
    } else {
      encoded.clear().putDouble(counts[group]).putDouble(means[group]).putDouble(squares[group]);
      ((BytesVector) target).set(row, encoded.array());
    }
  }
}

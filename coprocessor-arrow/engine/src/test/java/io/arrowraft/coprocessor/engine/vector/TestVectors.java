package io.arrowraft.coprocessor.engine.vector;

import io.arrowraft.coprocessor.engine.memory.MemoryBudget;
import io.arrowraft.table.DataType;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Converts between vectors and the values of literals. */
public final class TestVectors {
  private TestVectors() {}

  public static MemoryBudget memory() {
    return MemoryBudget.standalone(1L << 30);
  }

  public static Vector of(DataType type, List<?> values) {
    Vector vector = Vector.of(type, memory());
    vector.reset(values.size());
    for (int row = 0; row < values.size(); row++) {
      if (values.get(row) == null) {
        vector.markNull(row);
      } else {
        LiteralVectors.set(vector, row, values.get(row));
      }
    }
    return vector;
  }

  public static Dictionary dictionary(List<?> entries) {
    return new Dictionary((BytesVector) of(DataType.STRING, entries), entries.size());
  }

  public static BytesVector encoded(Dictionary dictionary, int... codes) {
    BytesVector vector = new BytesVector(DataType.STRING, memory());
    vector.gatherEntries(dictionary, codes, codes.length);
    return vector;
  }

  /** Returns a row as a string, a double or an unscaled {@code BigInteger}, or null. */
  public static Object valueAt(Vector vector, int row) {
    if (vector.isNull(row)) {
      return null;
    } else if (vector instanceof BytesVector text) {
      return StandardCharsets.UTF_8
          .decode(text.data.slice(text.starts[row], text.lengths[row]))
          .toString();
    }
    return vector instanceof LongVector numbers
        ? numbers.bigAt(row)
        : (Object) ((DoubleVector) vector).values[row];
  }
}

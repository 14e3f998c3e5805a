package io.arrowraft.coprocessor.engine.vector;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.plan.EvaluationError;
import io.arrowraft.table.DataType;
import java.util.Arrays;

/**
 * One column of a batch. NULL and errors are marked per row, and only where the flags say that
 * there are any; the value at such a row is zero or empty.
 */
public abstract sealed class Vector permits LongVector, DoubleVector, BytesVector {
  private static final EvaluationError[] CODES = EvaluationError.values();

  /** The vector and the headers of its arrays. */
  private static final int OBJECT_BYTES = 256;

  final HeapAllocator memory;
  public final DataType type;
  public boolean[] nulls = new boolean[0];
  public boolean hasNulls;
  private byte[] errors = new byte[0];
  public boolean hasErrors;

  Vector(DataType type, HeapAllocator memory) {
    memory.reserve(OBJECT_BYTES);
    this.type = type;
    this.memory = memory;
  }

  public static Vector of(DataType type, HeapAllocator memory) {
    return switch (type.kind()) {
      case FLOAT, DOUBLE -> new DoubleVector(type, memory);
      case STRING, BINARY, JSON -> new BytesVector(type, memory);
      default -> new LongVector(type, memory);
    };
  }

  /** Makes room for {@code count} rows, none of them NULL; values are left as they were. */
  public void reset(int count) {
    if (nulls.length < count) {
      resize(Math.max(count, nulls.length * 2));
    }
    if (hasNulls) {
      Arrays.fill(nulls, false);
    }
    if (hasErrors) {
      Arrays.fill(errors, (byte) 0);
    }
    hasNulls = false;
    hasErrors = false;
    resetValues();
  }

  /** Makes room for {@code count} rows and keeps those that are there. */
  public final void reserve(int count) {
    if (nulls.length < count) {
      resize(Math.max(Math.max(count, 16), nulls.length * 2));
    }
  }

  private void resize(int capacity) {
    nulls = memory.resize(nulls, capacity);
    if (errors.length > 0) {
      errors = memory.resize(errors, capacity);
    }
    reallocate(capacity);
  }

  /** Releases the vector's memory; it must not be used afterwards. */
  public void free() {
    resize(0);
    memory.release(OBJECT_BYTES);
  }

  abstract void reallocate(int capacity);

  abstract void resetValues();

  /** Sets the value of a NULL or failed row to zero or empty. */
  public abstract void clearValue(int row);

  /** Takes row {@code from} of a vector of the same type. */
  public final void copyRow(int row, Vector source, int from) {
    int error = source.errorAt(from);
    if (error != 0) {
      markError(row, CODES[error - 1]);
    } else if (source.isNull(from)) {
      markNull(row);
    } else {
      copyValue(row, source, from);
    }
  }

  public abstract void copyValue(int row, Vector source, int from);

  /** Takes the rows at {@code positions} of a vector of the same type, which lends its bytes. */
  public final void gather(Vector source, int[] positions, int count) {
    reset(count);
    if (source.hasNulls) {
      for (int i = 0; i < count; i++) {
        nulls[i] = source.nulls[positions[i]];
        hasNulls |= nulls[i];
      }
    }
    if (source.hasErrors) {
      for (int i = 0; i < count; i++) {
        if (source.errors[positions[i]] != 0) {
          markError(i, CODES[source.errors[positions[i]] - 1]);
        }
      }
    }
    gatherValues(source, positions, count);
  }

  abstract void gatherValues(Vector source, int[] positions, int count);

  /** Drops all rows but those at the ascending {@code positions}. */
  public final void keep(int[] positions, int count) {
    if (hasErrors) {
      throw new IllegalStateException("rows of a vector with errors cannot be dropped in place");
    }
    if (hasNulls) {
      hasNulls = false;
      for (int i = 0; i < count; i++) {
        boolean isNull = nulls[positions[i]];
        nulls[i] = isNull;
        hasNulls |= isNull;
      }
      Arrays.fill(nulls, count, nulls.length, false);
    }
    keepValues(positions, count);
  }

  abstract void keepValues(int[] positions, int count);

  public final boolean isNull(int row) {
    return hasNulls && nulls[row];
  }

  public final void markNull(int row) {
    nulls[row] = true;
    hasNulls = true;
    clearValue(row);
  }

  public final void markError(int row, EvaluationError code) {
    if (errors.length < nulls.length) {
      errors = memory.resize(errors, nulls.length);
    }
    errors[row] = (byte) (code.ordinal() + 1);
    hasErrors = true;
    clearValue(row);
  }

  /** 0 for none, else one more than the ordinal of the code. */
  public final int errorAt(int row) {
    return hasErrors ? errors[row] : 0;
  }

  public static EvaluationError codeOf(int error) {
    return CODES[error - 1];
  }

  /** Raises the first error: every row of this vector is about to be used. */
  public final void raiseErrors(int count) {
    if (hasErrors) {
      for (int i = 0; i < count; i++) {
        if (errors[i] != 0) {
          throw new EvaluationException(codeOf(errors[i]));
        }
      }
    }
  }

  /** Heap bytes behind one row of capacity, for accounting. */
  public abstract int bytesPerRow();

  /** Heap bytes of the arrays that {@link #makeRoom} would put in place of others. */
  public long bytesToMakeRoom(int count) {
    return count <= nulls.length ? 0 : (long) bytesPerRow() * Math.max(count, 2 * nulls.length);
  }

  /** Makes room for {@code count} rows, as {@link #reserve}, and for values of any length. */
  public void makeRoom(int count) {
    reserve(count);
  }

  /** Spark's order of a value of this vector and one of the same type; neither is NULL. */
  public abstract int compareValue(int row, Vector other, int otherRow);

  /** The most steps that {@link #compareValue} takes for a row. */
  public int stepsToCompare(int row) {
    return 1;
  }
}

package io.arrowraft.coprocessor.engine.expression;

import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;
import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.engine.vector.DoubleVector;
import io.arrowraft.coprocessor.engine.vector.Int128;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.EvaluationError;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.function.RowFunction;
import io.arrowraft.coprocessor.plan.function.Utf8;
import io.arrowraft.table.DataType;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/** Evaluates a {@link RowFunction} by applying it to each row of a batch. */
final class RowFunctionEvaluator implements Evaluator, RowFunction.Arguments, RowFunction.Result {
  private final RowFunction function;
  private final boolean canFail;
  private final List<Evaluator> evaluators;
  private final Vector[] arguments;
  private final Vector result;
  private final Slice[] slices;
  private final WorkMeter meter;
  private final ScratchArray scratch;

  private int row;

  /** The first error among the arguments that the function accessed, or 0 if there is none. */
  private int failed;

  RowFunctionEvaluator(
      Expression.Call call,
      List<Evaluator> evaluators,
      HeapAllocator memory,
      WorkMeter meter,
      ScratchArray scratch) {
    function = call.function().prepare(call.arguments()).orElseThrow();
    canFail = call.function().canFail(/* ansi= */ false);
    memory.reserve(function.preparedBytes());
    this.meter = meter;
    this.scratch = scratch;
    slices = new Slice[evaluators.size()];
    Arrays.setAll(slices, i -> new Slice());
    this.evaluators = evaluators;
    this.arguments = new Vector[evaluators.size()];
    this.result = Vector.of(call.type(), memory);
  }

  @Override
  public Vector evaluate(RowBatch batch) {
    for (int i = 0; i < arguments.length; i++) {
      arguments[i] = evaluators.get(i).evaluate(batch);
    }
    result.reset(batch.count);
    for (row = 0; row < batch.count; row++) {
      result.clearValue(row);
      failed = 0;
      if (function.acceptsNull() || !anyNull()) {
        function.apply(this, this);
      } else {
        result.markNull(row);
      }
      if (failed != 0) {
        result.nulls[row] = false;
        result.markError(row, Vector.codeOf(failed));
      }
    }
    return result;
  }

  /**
   * Returns whether any argument is NULL or has an error. Checks from left to right, as Spark does,
   * so an error before the first NULL is raised.
   */
  private boolean anyNull() {
    for (int i = 0; i < arguments.length && failed == 0; i++) {
      if (isNull(i)) {
        return true;
      }
    }
    return failed != 0;
  }

  // RowFunction.Arguments implementation.

  @Override
  public int count() {
    return arguments.length;
  }

  @Override
  public DataType type(int argument) {
    return arguments[argument].type;
  }

  @Override
  public boolean isNull(int argument) {
    if (failed == 0) {
      failed = arguments[argument].errorAt(row);
    }
    return arguments[argument].isNull(row);
  }

  @Override
  public long number(int argument) {
    return ((LongVector) arguments[argument]).values[row];
  }

  @Override
  public double floating(int argument) {
    return ((DoubleVector) arguments[argument]).values[row];
  }

  @Override
  public BigInteger unscaled(int argument) {
    return ((LongVector) arguments[argument]).bigAt(row);
  }

  @Override
  public RowFunction.Utf8Value text(int argument) {
    Slice slice = slices[argument];
    slice.vector = (BytesVector) arguments[argument];
    meter.charge(slice.length());
    return slice;
  }

  @Override
  public void charge(long steps) {
    meter.charge(steps);
  }

  private final class Slice implements RowFunction.Utf8Value {
    private BytesVector vector;

    @Override
    public int length() {
      return vector.lengths[row];
    }

    @Override
    public byte[] array() {
      return scratch.copyOf(vector, row);
    }

    @Override
    public byte at(int index) {
      return vector.data.get(vector.starts[row] + index);
    }

    /** Counts the characters, processing ASCII runs eight bytes at a time. */
    @Override
    public int characters() {
      ByteBuffer data = vector.data;
      int end = vector.starts[row] + length();
      int characters = 0;
      for (int at = vector.starts[row]; at < end; ) {
        boolean ascii = end - at >= Long.BYTES && (data.getLong(at) & 0x8080808080808080L) == 0;
        characters += ascii ? Long.BYTES : 1;
        at += ascii ? Long.BYTES : Utf8.bytesOfCharacter(data.get(at));
      }
      return characters;
    }
  }

  @Override
  public int compare(int left, int right) {
    if (arguments[left] instanceof LongVector a) {
      LongVector b = (LongVector) arguments[right];
      return Int128.compare(a.values[row], a.highAt(row), b.values[row], b.highAt(row));
    }
    if (arguments[left] instanceof DoubleVector a) {
      return DoubleVector.compare(a.values[row], ((DoubleVector) arguments[right]).values[row]);
    }
    meter.charge(arguments[left].stepsToCompare(row));
    return BytesVector.compare(
        (BytesVector) arguments[left], row, (BytesVector) arguments[right], row);
  }

  // RowFunction.Result implementation.

  @Override
  public void setNull() {
    result.markNull(row);
  }

  @Override
  public void set(long value) {
    LongVector numbers = (LongVector) result;
    if (IntegerArithmetic.fits(value, result.type)) {
      numbers.set(row, value);
    } else {
      overflow();
    }
  }

  @Override
  public void set(double value) {
    ((DoubleVector) result).values[row] = value;
  }

  @Override
  public void set(BigInteger unscaled) {
    ((LongVector) result).setBig(row, unscaled);
  }

  @Override
  public void set(String text) {
    ((BytesVector) result).set(row, text.getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public void set(byte[] bytes, int length) {
    ((BytesVector) result).set(row, bytes, length);
  }

  @Override
  public void appendByte(int value) {
    ((BytesVector) result).appendByte(row, value);
  }

  @Override
  public void copy(int argument) {
    result.copyValue(row, arguments[argument], row);
  }

  @Override
  public void append(int argument, int from, int length) {
    BytesVector source = (BytesVector) arguments[argument];
    ((BytesVector) result).append(row, source.data, source.starts[row] + from, length);
  }

  @Override
  public void appendCodePoint(int codePoint) {
    ((BytesVector) result).appendCodePoint(row, codePoint);
  }

  @Override
  public void overflow() {
    if (!canFail) {
      throw new IllegalStateException(
          function.name() + " overflowed, but ScalarFunction.canFail is false for it");
    }
    result.markError(row, EvaluationError.ARITHMETIC_OVERFLOW);
  }
}

package io.arrowraft.function.value;

import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.function.RowFunction;
import io.arrowraft.function.Text;
import io.arrowraft.function.Types;
import io.arrowraft.table.DataType;
import io.arrowraft.table.DataType.Kind;
import io.arrowraft.table.Variant;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The result of one evaluation of a {@link ValueCall}. */
final class ValueResult implements RowFunction.Result {
  private static final byte[] NO_BYTES = {};
  private static final int INITIAL_BYTES = 32;

  private final ValueArguments arguments;
  private final DataType type;
  private boolean isNull;

  /** The result, unless it is a string. */
  private @Nullable Object value;

  /** Starts with the bytes of a string. A full array may be shared, and is never written. */
  private byte[] buffer = NO_BYTES;

  private int length;

  ValueResult(ValueArguments arguments) {
    this.arguments = arguments;
    this.type = arguments.resultType();
  }

  @Nullable Object value() {
    if (isNull) {
      return null;
    } else if (type.isByteString()) {
      byte[] bytes = length == buffer.length ? buffer : Arrays.copyOf(buffer, length);
      return type.kind() == Kind.BINARY ? bytes : Text.wrap(bytes);
    } else if (value == null) {
      set(0);
    }
    return value;
  }

  @Override
  public void setNull() {
    isNull = true;
  }

  @Override
  public void set(long number) {
    if (!Types.fits(number, type)) {
      overflow();
    }
    value =
        switch (type.kind()) {
          case BOOLEAN -> number != 0;
          case FLOAT, DOUBLE -> (double) number;
          case DECIMAL -> BigDecimal.valueOf(number, ((DataType.Decimal) type).scale());
          default -> number;
        };
  }

  @Override
  public void set(double number) {
    value = number;
  }

  @Override
  public void set(BigInteger unscaled) {
    value = new BigDecimal(unscaled, ((DataType.Decimal) type).scale());
  }

  @Override
  public void set(Variant variant) {
    value = variant;
  }

  @Override
  public void set(String text) {
    set(Text.of(text));
  }

  @Override
  public void set(Text text) {
    buffer = text.length() == text.array().length ? text.array() : text.toBytes();
    length = buffer.length;
  }

  @Override
  public void setUnscaled(long high, long low) {
    if (high == low >> (Long.SIZE - 1)) {
      set(low);
    } else {
      set(new BigInteger(ByteBuffer.allocate(2 * Long.BYTES).putLong(high).putLong(low).array()));
    }
  }

  @Override
  public void copy(int argument) {
    switch (type.kind()) {
      case STRING, BINARY, JSON -> set(arguments.slice(argument));
      case FLOAT, DOUBLE -> set(arguments.floating(argument));
      case DECIMAL, VARIANT -> value = arguments.value(argument);
      default -> set(arguments.number(argument));
    }
  }

  @Override
  public void append(int argument, int from, int count) {
    Text source = arguments.slice(argument);
    ensureCapacity(count);
    System.arraycopy(source.array(), source.offset() + from, buffer, length, count);
    length += count;
  }

  private void ensureCapacity(int more) {
    if (more > buffer.length - length) {
      long capacity = Math.max((long) length + more, Math.max(INITIAL_BYTES, length * 3L / 2));
      arguments.reserve(capacity - buffer.length);
      buffer = Arrays.copyOf(buffer, Math.toIntExact(capacity));
    }
  }

  @Override
  public void overflow() {
    throw new EvaluationException(EvaluationError.ARITHMETIC_OVERFLOW);
  }
}

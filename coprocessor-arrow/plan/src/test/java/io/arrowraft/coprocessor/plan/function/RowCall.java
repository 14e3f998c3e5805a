package io.arrowraft.coprocessor.plan.function;

import io.arrowraft.coprocessor.plan.Expression.Literal;
import io.arrowraft.coprocessor.plan.ScalarFunction;
import io.arrowraft.keys.Bytes;
import io.arrowraft.table.DataType;
import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Applies a row function to literals, without the engine. */
final class RowCall implements RowFunction.Arguments, RowFunction.Result {
  /** The result of a call that overflowed. */
  static final Object OVERFLOW = "overflow";

  private final List<Literal> arguments;
  private final ByteArrayOutputStream appended = new ByteArrayOutputStream();
  private Optional<Object> result;
  private DataType resultType;
  private long steps;

  /**
   * Creates a call whose arguments are literals, or Java values that are mapped to the
   * corresponding SQL type.
   */
  RowCall(Object... values) {
    arguments = Arrays.stream(values).map(RowCall::literal).toList();
  }

  private static Literal literal(Object value) {
    if (value instanceof Literal literal) {
      return literal;
    }
    if (value instanceof Integer number) {
      return Literal.of(DataType.INTEGER, (long) number);
    }
    if (value instanceof BigDecimal number) {
      return Literal.of(number, Math.max(number.precision(), number.scale()), number.scale());
    }
    if (value instanceof LocalDate date) {
      return Literal.of(DataType.DATE, date.toEpochDay());
    }
    return Literal.of(
        value instanceof Long
            ? DataType.BIGINT
            : value instanceof Double
                ? DataType.DOUBLE
                : value instanceof Bytes ? DataType.BINARY : DataType.STRING,
        value);
  }

  static Object evaluate(ScalarFunction function, Object... values) {
    return new RowCall(values).apply(function);
  }

  boolean isAcceptedBy(ScalarFunction function) {
    return typeOf(function)
        .filter(type -> function.accepts(List.copyOf(arguments), type))
        .isPresent();
  }

  private Optional<DataType> typeOf(ScalarFunction function) {
    return function
        .rowFunction()
        .orElseThrow()
        .resultOf(arguments.stream().map(Literal::type).toList());
  }

  /**
   * Evaluates the function and returns the result in the Java representation that literals use, or
   * null for NULL.
   */
  Object apply(ScalarFunction function) {
    resultType = typeOf(function).orElseThrow();
    RowFunction prepared = function.prepare(List.copyOf(arguments)).orElseThrow();
    if (!prepared.acceptsNull() && arguments.stream().anyMatch(Literal::isNull)) {
      return null;
    }
    prepared.apply(this, this);
    return result == null ? appended.toString(StandardCharsets.UTF_8) : result.orElse(null);
  }

  long steps() {
    return steps;
  }

  private Object value(int argument) {
    return arguments.get(argument).value().orElseThrow();
  }

  private byte[] bytes(int argument) {
    return value(argument) instanceof Bytes bytes
        ? bytes.toByteArray()
        : ((String) value(argument)).getBytes(StandardCharsets.UTF_8);
  }

  static RowFunction.Utf8Value textOf(byte[] bytes) {
    return new RowFunction.Utf8Value() {
      @Override
      public int length() {
        return bytes.length;
      }

      @Override
      public byte at(int index) {
        return bytes[index];
      }

      /** Returns an array that is longer than the value, like the engine's scratch array. */
      @Override
      public byte[] array() {
        return Arrays.copyOf(bytes, bytes.length + 3);
      }
    };
  }

  @Override
  public int count() {
    return arguments.size();
  }

  @Override
  public DataType type(int argument) {
    return arguments.get(argument).type();
  }

  @Override
  public boolean isNull(int argument) {
    return arguments.get(argument).isNull();
  }

  @Override
  public long number(int argument) {
    return (Long) value(argument);
  }

  @Override
  public double floating(int argument) {
    return ((Number) value(argument)).doubleValue();
  }

  @Override
  public BigInteger unscaled(int argument) {
    return ((BigDecimal) value(argument)).unscaledValue();
  }

  @Override
  public RowFunction.Utf8Value text(int argument) {
    byte[] bytes = bytes(argument);
    charge(bytes.length);
    return textOf(bytes);
  }

  @Override
  public int compare(int left, int right) {
    return Long.compare(number(left), number(right));
  }

  @Override
  public void charge(long more) {
    steps += more;
  }

  @Override
  public void setNull() {
    result = Optional.empty();
  }

  @Override
  public void set(long value) {
    result = Optional.of(value);
  }

  @Override
  public void set(double value) {
    result = Optional.of(value);
  }

  @Override
  public void set(BigInteger unscaled) {
    result = Optional.of(new BigDecimal(unscaled, ((DataType.Decimal) resultType).scale()));
  }

  @Override
  public void set(String text) {
    result = Optional.of(text);
  }

  @Override
  public void copy(int argument) {
    result = arguments.get(argument).value();
  }

  @Override
  public void append(int argument, int from, int length) {
    appended.write(bytes(argument), from, length);
  }

  @Override
  public void appendCodePoint(int codePoint) {
    appended.writeBytes(Character.toString(codePoint).getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public void set(byte[] bytes, int length) {
    appended.write(bytes, 0, length);
  }

  @Override
  public void appendByte(int value) {
    appended.write(value);
  }

  @Override
  public void overflow() {
    result = Optional.of(OVERFLOW);
  }
}

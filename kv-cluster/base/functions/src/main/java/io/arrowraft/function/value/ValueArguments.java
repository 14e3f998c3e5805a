package io.arrowraft.function.value;

import io.arrowraft.function.CallEnvironment;
import io.arrowraft.function.CallSignature;
import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.RowFunction;
import io.arrowraft.function.Text;
import io.arrowraft.function.Warning;
import io.arrowraft.table.DataType;
import io.arrowraft.table.Variant;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The arguments of one evaluation of a {@link ValueCall}. */
final class ValueArguments implements RowFunction.Arguments {
  private final CallSignature signature;
  private final CallEnvironment environment;
  private final @Nullable Object[] values;

  ValueArguments(CallSignature signature, CallEnvironment environment, @Nullable Object[] values) {
    this.signature = signature;
    this.environment = environment;
    this.values = values;
  }

  Object value(int argument) {
    return Objects.requireNonNull(values[argument]);
  }

  /** Returns a STRING or BINARY without copying it. */
  Text slice(int argument) {
    return value(argument) instanceof Text text ? text : Text.wrap((byte[]) value(argument));
  }

  @Override
  public int count() {
    return values.length;
  }

  @Override
  public DataType type(int argument) {
    return signature.argumentTypes().get(argument);
  }

  @Override
  public boolean isNull(int argument) {
    return values[argument] == null;
  }

  @Override
  public long number(int argument) {
    return value(argument) instanceof Boolean flag
        ? (flag ? 1 : 0)
        : ((Number) value(argument)).longValue();
  }

  @Override
  public double floating(int argument) {
    return ((Number) value(argument)).doubleValue();
  }

  @Override
  public BigDecimal decimal(int argument) {
    return ((BigDecimal) value(argument))
        .setScale(((DataType.Decimal) type(argument)).scale(), RoundingMode.HALF_UP);
  }

  @Override
  public BigInteger unscaled(int argument) {
    return decimal(argument).unscaledValue();
  }

  @Override
  public long unscaledLow(int argument) {
    return unscaled(argument).longValue();
  }

  @Override
  public long unscaledHigh(int argument) {
    return unscaled(argument).shiftRight(Long.SIZE).longValue();
  }

  @Override
  public byte[] bytes(int argument) {
    Text text = slice(argument);
    chargeCacheable(text.length());
    return text.length() == text.array().length ? text.array() : text.toBytes();
  }

  @Override
  public Variant variant(int argument) {
    return (Variant) value(argument);
  }

  @Override
  public Text text(int argument) {
    Text text = slice(argument);
    chargeCacheable(text.length());
    return text;
  }

  @Override
  public int compare(int left, int right) {
    return switch (type(left).kind()) {
      // Adding zero makes -0.0 equal to 0.0.
      case FLOAT, DOUBLE -> Double.compare(floating(left) + 0.0, floating(right) + 0.0);
      case DECIMAL -> decimal(left).compareTo(decimal(right));
      case STRING, BINARY -> slice(left).compareTo(slice(right));
      default -> Long.compare(number(left), number(right));
    };
  }

  @Override
  public DataType resultType() {
    return signature.resultType();
  }

  @Override
  public void warn(EvaluationError condition, String message) {
    environment.warn(condition, new Warning(condition, message).message());
  }

  @Override
  public void charge(long steps) {
    environment.charge(steps);
  }

  @Override
  public void chargeCacheable(long steps) {
    environment.chargeCacheable(steps);
  }

  @Override
  public void reserve(long bytes) {
    environment.reserve(bytes);
  }
}

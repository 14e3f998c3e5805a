package io.arrowraft.function;

import io.arrowraft.function.registry.FunctionLibrary;
import io.arrowraft.function.value.ValueCall;
import io.arrowraft.table.DataType;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;

/** Applies a function to constants, and counts its work. */
@NullUnmarked
final class RowCall implements CallEnvironment {
  private final List<DataType> types;
  private final Object[] values;
  private long steps;

  /** Creates a call on Java values. A {@link DataType} stands for a NULL of that type. */
  RowCall(Object... arguments) {
    types = Stream.of(arguments).map(RowCall::typeOf).toList();
    values = Stream.of(arguments).map(RowCall::valueOf).toArray();
  }

  private static DataType typeOf(Object value) {
    if (value instanceof DataType type) {
      return type;
    } else if (value instanceof BigDecimal number) {
      return DataType.decimal(Math.max(number.precision(), number.scale()), number.scale());
    }
    return Map.of(
            Boolean.class,
            DataType.BOOLEAN,
            Integer.class,
            DataType.INTEGER,
            Long.class,
            DataType.BIGINT,
            Double.class,
            DataType.DOUBLE,
            String.class,
            DataType.STRING,
            byte[].class,
            DataType.BINARY)
        .get(value.getClass());
  }

  private static Object valueOf(Object value) {
    if (value instanceof Integer number) {
      return number.longValue();
    } else if (value instanceof String text) {
      return Text.of(text);
    }
    return value instanceof DataType ? null : value;
  }

  static Object evaluate(String function, Object... arguments) {
    return new RowCall(arguments).apply(function);
  }

  boolean isAcceptedBy(String function) {
    return signature(function)
        .flatMap(
            call -> FunctionLibrary.resolve(function, call).flatMap(found -> found.prepare(call)))
        .isPresent();
  }

  private Optional<CallSignature> signature(String function) {
    return FunctionLibrary.resultOf(function, types)
        .map(
            result ->
                new CallSignature(
                    types, Stream.of(values).map(Optional::ofNullable).toList(), result));
  }

  /** Returns the result as {@link ValueCall} does, except that a string is decoded. */
  Object apply(String function) {
    Object result =
        ValueCall.of(function, signature(function).orElseThrow()).evaluate(this, values);
    return result instanceof Text text ? text.toString() : result;
  }

  long steps() {
    return steps;
  }

  @Override
  public void warn(EvaluationError condition, String message) {}

  @Override
  public void charge(long more) {
    steps += more;
  }

  @Override
  public void reserve(long bytes) {
    DETACHED.reserve(bytes);
  }
}

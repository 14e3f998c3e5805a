package io.arrowraft.coprocessor.engine;

import io.arrowraft.coprocessor.engine.vector.EvaluationException;
import io.arrowraft.coprocessor.plan.EvaluationError;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.ScalarFunction;
import io.arrowraft.table.DataType;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.time.temporal.IsoFields;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/** The naive reading of the functions that are computed row by row, on the oracle's values. */
final class OracleFunctions {
  /** The connector's tests compare these and all others with Spark's own. */
  static final Set<ScalarFunction> KNOWN =
      EnumSet.range(ScalarFunction.COALESCE, ScalarFunction.YEAR_OF_WEEK);

  private OracleFunctions() {}

  /**
   * @param arguments each computed when it is asked for
   */
  static Object apply(Expression.Call call, List<Supplier<Object>> arguments) {
    switch (call.function()) {
      case COALESCE -> {
        for (Supplier<Object> argument : arguments) {
          Object value = argument.get();
          if (value != null) {
            return value;
          }
        }
        return null;
      }
      case CONCAT -> {
        List<Object> values = arguments.stream().map(Supplier::get).toList();
        return values.contains(null) ? null : strict(call, values.toArray());
      }
      case GREATEST -> {
        return extreme(arguments, 1);
      }
      case LEAST -> {
        return extreme(arguments, -1);
      }
      default -> {
        Object[] values = new Object[arguments.size()];
        for (int i = 0; i < values.length; i++) {
          values[i] = arguments.get(i).get();
          if (values[i] == null) {
            return null;
          }
        }
        return strict(call, values);
      }
    }
  }

  private static Object extreme(List<Supplier<Object>> arguments, int sign) {
    Object best = null;
    for (Supplier<Object> argument : arguments) {
      Object value = argument.get();
      if (value != null && (best == null || Integer.signum(Oracle.compare(value, best)) == sign)) {
        best = value;
      }
    }
    return best;
  }

  private static Object strict(Expression.Call call, Object[] values) {
    Object first = values[0];
    return switch (call.function()) {
      case ABS -> absolute(first, call.type());
      case BITWISE_AND -> (Long) first & (Long) values[1];
      case BITWISE_OR -> (Long) first | (Long) values[1];
      case BITWISE_XOR -> (Long) first ^ (Long) values[1];
      case BITWISE_NOT -> ~(Long) first;
      case CHAR_LENGTH -> (long) ((String) first).codePointCount(0, ((String) first).length());
      case BIT_LENGTH -> 8L * ((String) first).getBytes(StandardCharsets.UTF_8).length;
      case CONCAT -> String.join("", List.of(values).toArray(String[]::new));
      case SUBSTRING ->
          substring((String) first, (Long) values[1], values.length == 3 ? (Long) values[2] : 1000);
      case DATE_ADD -> (long) (int) ((Long) first + (Long) values[1]);
      case DATE_DIFF -> (long) (int) ((Long) first - (Long) values[1]);
      default -> dateField(call, LocalDate.ofEpochDay((Long) first));
    };
  }

  private static Object absolute(Object value, DataType type) {
    if (value instanceof Float number) {
      return Math.abs(number);
    }
    if (value instanceof Double number) {
      return Math.abs(number);
    }
    if (value instanceof BigDecimal number) {
      return number.abs();
    }
    BigDecimal exact = Oracle.exact(value).abs();
    if (exact.toBigInteger().bitLength() >= Oracle.bits(type)) {
      throw new EvaluationException(EvaluationError.ARITHMETIC_OVERFLOW);
    }
    return exact.longValueExact();
  }

  private static String substring(String text, long position, long length) {
    int[] characters = text.codePoints().toArray();
    long first = position > 0 ? position - 1 : position < 0 ? characters.length + position : 0;
    StringBuilder part = new StringBuilder();
    for (int i = 0; i < characters.length; i++) {
      if (i >= first && i < first + length) {
        part.appendCodePoint(characters[i]);
      }
    }
    return part.toString();
  }

  private static long dateField(Expression.Call call, LocalDate date) {
    return switch (call.function()) {
      case YEAR -> date.getYear();
      case QUARTER -> (date.getMonthValue() + 2) / 3;
      case MONTH -> date.getMonthValue();
      case DAY -> date.getDayOfMonth();
      case DAY_OF_YEAR -> date.getDayOfYear();
      case DAY_OF_WEEK -> Math.floorMod(date.toEpochDay() + 3, 7) + 1;
      case WEEK -> date.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR);
      case YEAR_OF_WEEK -> date.get(IsoFields.WEEK_BASED_YEAR);
      default -> throw new AssertionError(call.function());
    };
  }
}

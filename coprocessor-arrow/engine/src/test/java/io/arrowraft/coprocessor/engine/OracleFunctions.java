package io.arrowraft.coprocessor.engine;

import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;
import io.arrowraft.coprocessor.engine.expression.ExpressionCompiler;
import io.arrowraft.coprocessor.engine.memory.MemoryBudget;
import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.engine.vector.DoubleVector;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.table.DataType;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.time.temporal.IsoFields;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Naive reference implementations of the row functions, for use by the {@link Oracle}. */
final class OracleFunctions {
  /**
   * The functions that random plans use. The connector's tests compare these and all other
   * functions with Spark.
   */
  static final List<String> KNOWN =
      List.of(
          "coalesce",
          "spark.greatest",
          "spark.least",
          "abs",
          "bitwise_and",
          "bitwise_or",
          "bitwise_xor",
          "bitwise_not",
          "char_length",
          "bit_length",
          "spark.substring",
          "concat",
          "spark.date_add",
          "datediff",
          "year",
          "quarter",
          "month",
          "day",
          "dayofyear",
          "spark.day_of_week",
          "weekofyear",
          "spark.year_of_week");

  private OracleFunctions() {}

  /** Evaluates a call. Each argument is evaluated only if the function needs it. */
  static Object apply(Expression.Call call, List<Supplier<Object>> arguments) {
    switch (call.function().toString()) {
      case "coalesce" -> {
        for (Supplier<Object> argument : arguments) {
          Object value = argument.get();
          if (value != null) {
            return value;
          }
        }
        return null;
      }
      case "concat" -> {
        List<Object> values = arguments.stream().map(Supplier::get).toList();
        return values.contains(null) ? null : strict(call, values.toArray());
      }
      case "spark.greatest" -> {
        return extreme(arguments, 1);
      }
      case "spark.least" -> {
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
    if (call.arguments().get(0).type().equals(DataType.BINARY)) {
      return onOneRow(call, values);
    }
    return switch (call.function().toString()) {
      case "abs" -> absolute(first, call.type());
      case "bitwise_and" -> (Long) first & (Long) values[1];
      case "bitwise_or" -> (Long) first | (Long) values[1];
      case "bitwise_xor" -> (Long) first ^ (Long) values[1];
      case "bitwise_not" -> ~(Long) first;
      case "char_length" -> (long) ((String) first).codePointCount(0, ((String) first).length());
      case "bit_length" -> 8L * ((String) first).getBytes(StandardCharsets.UTF_8).length;
      case "concat" -> String.join("", List.of(values).toArray(String[]::new));
      case "spark.substring" ->
          substring(
              (String) first,
              (Long) values[1],
              values.length == 3 ? (Long) values[2] : Integer.MAX_VALUE);
      case "spark.date_add" -> (long) (int) ((Long) first + (Long) values[1]);
      case "datediff" -> (long) (int) ((Long) first - (Long) values[1]);
      case "year",
          "quarter",
          "month",
          "day",
          "dayofyear",
          "spark.day_of_week",
          "weekofyear",
          "spark.year_of_week" ->
          dateField(call, LocalDate.ofEpochDay((Long) first));
      case "spark.upper" -> ((String) first).toUpperCase(Locale.ROOT);
      case "spark.lower" -> ((String) first).toLowerCase(Locale.ROOT);
      case "trim", "ltrim", "rtrim" ->
          trim(call, (String) first, values.length == 2 ? (String) values[1] : " ");
      case "spark.translate" -> translate((String) first, (String) values[1], (String) values[2]);
      case "like" -> like((String) first, (String) values[1]);
      default -> onOneRow(call, values);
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
    return switch (call.function().toString()) {
      case "year" -> date.getYear();
      case "quarter" -> (date.getMonthValue() + 2) / 3;
      case "month" -> date.getMonthValue();
      case "day" -> date.getDayOfMonth();
      case "dayofyear" -> date.getDayOfYear();
      case "spark.day_of_week" -> Math.floorMod(date.toEpochDay() + 3, 7) + 1;
      case "weekofyear" -> date.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR);
      case "spark.year_of_week" -> date.get(IsoFields.WEEK_BASED_YEAR);
      default -> throw new AssertionError(call.function());
    };
  }

  private static String trim(Expression.Call call, String text, String characters) {
    Set<Integer> unwanted = characters.codePoints().boxed().collect(Collectors.toSet());
    int from = 0;
    int to = text.length();
    while (!call.calls("rtrim") && from < to && unwanted.contains(text.codePointAt(from))) {
      from = text.offsetByCodePoints(from, 1);
    }
    while (!call.calls("ltrim") && from < to && unwanted.contains(text.codePointBefore(to))) {
      to = text.offsetByCodePoints(to, -1);
    }
    return text.substring(from, to);
  }

  private static String translate(String text, String from, String to) {
    int[] sources = from.codePoints().toArray();
    int[] targets = to.codePoints().toArray();
    Map<Integer, Integer> mapping = new HashMap<>();
    for (int i = 0; i < sources.length; i++) {
      mapping.putIfAbsent(sources[i], i < targets.length ? targets[i] : 0);
    }
    StringBuilder result = new StringBuilder();
    text.codePoints()
        .map(point -> mapping.getOrDefault(point, point))
        .filter(point -> point != 0)
        .forEach(result::appendCodePoint);
    return result.toString();
  }

  /**
   * Matches a LIKE pattern without escapes by matching each part between two {@code %} at the
   * earliest possible position.
   */
  private static boolean like(String string, String pattern) {
    int[] text = string.codePoints().toArray();
    String[] parts = pattern.split("%", -1);
    int at = 0;
    for (int p = 0; p < parts.length; p++) {
      int[] part = parts[p].codePoints().toArray();
      int lastStart = p == 0 ? Math.min(0, text.length - part.length) : text.length - part.length;
      at = p == parts.length - 1 ? Math.max(at, text.length - part.length) : at;
      while (at <= lastStart && !matchesAt(text, at, part)) {
        at++;
      }
      if (at > lastStart) {
        return false;
      }
      at += part.length;
    }
    return true;
  }

  private static boolean matchesAt(int[] text, int at, int[] part) {
    for (int i = 0; i < part.length; i++) {
      if (part[i] != '_' && part[i] != text[at + i]) {
        return false;
      }
    }
    return true;
  }

  /**
   * Evaluates a call with the engine's own kernel, on one row of constants. Comparing against this
   * result checks only batching and buffer reuse; the function library's tests check the function
   * itself. BINARY values are represented as ISO 8859-1 strings.
   */
  static Object onOneRow(Expression.Call call, Object[] values) {
    List<Expression> constants = new ArrayList<>();
    for (int i = 0; i < values.length; i++) {
      DataType type = call.arguments().get(i).type();
      Object value =
          type.equals(DataType.BINARY) && values[i] instanceof String text
              ? Bytes.wrap(text.getBytes(StandardCharsets.ISO_8859_1))
              : values[i];
      constants.add(new Expression.Literal(type, Optional.ofNullable(value)));
    }
    RowBatch row = new RowBatch(0);
    row.count = 1;
    Vector result =
        new ExpressionCompiler(true, MemoryBudget.standalone(1 << 30), new WorkMeter(() -> false))
            .compile(new Expression.Call(call.function(), constants, call.type()))
            .evaluate(row);
    result.raiseErrors(1);
    if (result.isNull(0)) {
      return null;
    }
    if (result instanceof BytesVector text) {
      return new String(
          text.data.array(),
          text.starts[0],
          text.lengths[0],
          call.type().equals(DataType.BINARY)
              ? StandardCharsets.ISO_8859_1
              : StandardCharsets.UTF_8);
    }
    if (result instanceof LongVector number) {
      if (call.type() instanceof DataType.Decimal decimal) {
        return new BigDecimal(number.bigAt(0), decimal.scale());
      }
      return call.type().equals(DataType.BOOLEAN)
          ? (Object) (number.values[0] != 0)
          : number.values[0];
    }
    return ((DoubleVector) result).values[0];
  }
}

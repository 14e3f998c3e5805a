package io.arrowraft.coprocessor.engine;

import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.Expression.Literal;
import io.arrowraft.coprocessor.plan.ScalarFunction;
import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.table.DataType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/**
 * A naive reference evaluator for expressions. It processes one row at a time, short-circuits from
 * left to right and uses exact arithmetic. Values are {@code Boolean}, {@code Long}, {@code Float},
 * {@code Double}, {@code BigDecimal}, {@code String} or null.
 */
public final class Oracle {
  private static final MathContext DIGITS_39 = new MathContext(39, RoundingMode.DOWN);

  private final boolean ansi;

  public Oracle(boolean ansi) {
    this.ansi = ansi;
  }

  public Object evaluate(Expression expression, List<Object> row) {
    if (expression instanceof Expression.ColumnReference column) {
      return row.get(column.index());
    }
    if (expression instanceof Literal literal) {
      return literal.value().orElse(null);
    }
    Expression.Call call = (Expression.Call) expression;
    List<Expression> arguments = call.arguments();
    if (!call.isOperator()) {
      return OracleFunctions.apply(
          call,
          arguments.stream()
              .<Supplier<Object>>map(argument -> () -> evaluate(argument, row))
              .toList());
    }
    switch (call.operator()) {
      case AND, OR -> {
        return logic(call, row);
      }
      case IF, CASE_WHEN -> {
        return choose(arguments, row);
      }
      case STRICT_CAST -> {
        if (evaluate(arguments.get(1), row) != null) {
          throw new EvaluationException(EvaluationError.INVALID_VARIANT_CAST);
        }
        return evaluate(arguments.get(0), row);
      }
      case IS_NULL -> {
        return evaluate(arguments.get(0), row) == null;
      }
      case IS_NOT_NULL -> {
        return evaluate(arguments.get(0), row) != null;
      }
      case NULL_SAFE_EQUAL -> {
        Object a = evaluate(arguments.get(0), row);
        Object b = evaluate(arguments.get(1), row);
        return (a == null || b == null) ? (a == null && b == null) : compare(a, b) == 0;
      }
      case DIVIDE, REMAINDER -> {
        Object divisor = evaluate(arguments.get(1), row);
        Object dividend = divisor == null ? null : evaluate(arguments.get(0), row);
        return dividend == null ? null : binary(call, dividend, divisor);
      }
      case IN -> {
        return in(arguments, row);
      }
      case SAMPLE, IN_KEY_SET -> {
        return OracleFunctions.onOneRow(
            call, arguments.stream().map(each -> evaluate(each, row)).toArray());
      }
      default -> {
        Object a = evaluate(arguments.get(0), row);
        if (a == null) {
          return null;
        }
        if (arguments.size() == 1) {
          return unary(call, a);
        }
        Object b = evaluate(arguments.get(1), row);
        return b == null ? null : binary(call, a, b);
      }
    }
  }

  private Object logic(Expression.Call call, List<Object> row) {
    boolean decisive = call.function() == ScalarFunction.OR;
    boolean sawNull = false;
    for (Expression argument : call.arguments()) {
      Object value = evaluate(argument, row);
      if (value == null) {
        sawNull = true;
      } else if ((Boolean) value == decisive) {
        return decisive;
      }
    }
    return sawNull ? null : !decisive;
  }

  private Object choose(List<Expression> arguments, List<Object> row) {
    int i = 0;
    for (; i + 1 < arguments.size(); i += 2) {
      if (Boolean.TRUE.equals(evaluate(arguments.get(i), row))) {
        return evaluate(arguments.get(i + 1), row);
      }
    }
    return i < arguments.size() ? evaluate(arguments.get(i), row) : null;
  }

  private Object in(List<Expression> arguments, List<Object> row) {
    Object value = evaluate(arguments.get(0), row);
    if (value == null) {
      return null;
    }
    boolean sawNull = false;
    for (Expression candidate : arguments.subList(1, arguments.size())) {
      Object literal = evaluate(candidate, row);
      sawNull |= literal == null;
      if (literal != null && compare(value, literal) == 0) {
        return true;
      }
    }
    return sawNull ? null : false;
  }

  private Object unary(Expression.Call call, Object a) {
    return switch (call.operator()) {
      case NOT -> !(Boolean) a;
      case NEGATE ->
          a instanceof Float f
              ? (Object) (-f)
              : a instanceof Double d ? (Object) (-d) : fit(exact(a).negate(), call.type());
      case CAST -> cast(a, call.type());
      default -> throw new AssertionError(call.function());
    };
  }

  private Object binary(Expression.Call call, Object a, Object b) {
    return switch (call.operator()) {
      case EQUAL -> compare(a, b) == 0;
      case NOT_EQUAL -> compare(a, b) != 0;
      case LESS -> compare(a, b) < 0;
      case LESS_OR_EQUAL -> compare(a, b) <= 0;
      case GREATER -> compare(a, b) > 0;
      case GREATER_OR_EQUAL -> compare(a, b) >= 0;
      case STARTS_WITH -> ((String) a).startsWith((String) b);
      case ENDS_WITH -> ((String) a).endsWith((String) b);
      case CONTAINS -> ((String) a).contains((String) b);
      default -> call.type().isFloating() ? floating(call, a, b) : exactly(call, a, b);
    };
  }

  private Object floating(Expression.Call call, Object a, Object b) {
    boolean divides =
        call.function() == ScalarFunction.DIVIDE || call.function() == ScalarFunction.REMAINDER;
    if (divides && ((Number) b).doubleValue() == 0) {
      return fail(EvaluationError.DIVIDE_BY_ZERO);
    }
    if (a instanceof Float x) {
      float y = (Float) b;
      return switch (call.operator()) {
        case ADD -> x + y;
        case SUBTRACT -> x - y;
        case MULTIPLY -> x * y;
        case DIVIDE -> x / y;
        default -> x % y;
      };
    }
    double x = (Double) a;
    double y = (Double) b;
    return switch (call.operator()) {
      case ADD -> x + y;
      case SUBTRACT -> x - y;
      case MULTIPLY -> x * y;
      case DIVIDE -> x / y;
      default -> x % y;
    };
  }

  private Object exactly(Expression.Call call, Object a, Object b) {
    BigDecimal x = exact(a);
    BigDecimal y = exact(b);
    boolean decimal = call.type().kind() == DataType.Kind.DECIMAL;
    if (y.signum() == 0
        && (call.function() == ScalarFunction.DIVIDE
            || call.function() == ScalarFunction.REMAINDER)) {
      return fail(EvaluationError.DIVIDE_BY_ZERO);
    }
    BigDecimal result =
        switch (call.operator()) {
          case ADD -> x.add(y);
          case SUBTRACT -> x.subtract(y);
          case MULTIPLY -> decimal ? x.multiply(y, DIGITS_39) : x.multiply(y);
          case DIVIDE -> x.divide(y, 39, RoundingMode.DOWN);
          default -> remainder(x, y);
        };
    return fit(result, call.type());
  }

  /**
   * As in Spark, the remainder fails if the quotient has more than 39 digits, regardless of ANSI
   * mode.
   */
  private static BigDecimal remainder(BigDecimal x, BigDecimal y) {
    try {
      return x.remainder(y, DIGITS_39);
    } catch (ArithmeticException e) {
      throw new EvaluationException(EvaluationError.NUMERIC_VALUE_OUT_OF_RANGE);
    }
  }

  private Object fail(EvaluationError code) {
    if (ansi) {
      throw new EvaluationException(code);
    }
    return null;
  }

  static int bits(DataType type) {
    return switch (type.kind()) {
      case TINYINT -> 8;
      case SMALLINT -> 16;
      case INTEGER -> 32;
      default -> 64;
    };
  }

  private Object fit(BigDecimal value, DataType type) {
    if (type instanceof DataType.Decimal decimal) {
      BigDecimal rounded = value.setScale(decimal.scale(), RoundingMode.HALF_UP);
      return rounded.precision() <= decimal.precision()
          ? rounded
          : fail(EvaluationError.NUMERIC_VALUE_OUT_OF_RANGE);
    }
    BigInteger whole = value.toBigInteger();
    if (whole.bitLength() < bits(type)) {
      return whole.longValue();
    }
    if (ansi) {
      throw new EvaluationException(EvaluationError.ARITHMETIC_OVERFLOW);
    }
    int shift = 64 - bits(type);
    return whole.longValue() << shift >> shift;
  }

  private Object cast(Object a, DataType to) {
    return switch (to.kind()) {
      case FLOAT ->
          a instanceof Float ? a : a instanceof Long n ? (float) n : exact(a).floatValue();
      case DOUBLE ->
          a instanceof Float f
              ? (double) f
              : a instanceof Double ? a : a instanceof Long n ? (double) n : exact(a).doubleValue();
      case TINYINT, SMALLINT, INTEGER, BIGINT, DECIMAL -> fit(exact(a), to);
      default -> a;
    };
  }

  public static BigDecimal exact(Object value) {
    return value instanceof BigDecimal decimal ? decimal : BigDecimal.valueOf((Long) value);
  }

  public static int compare(Object a, Object b) {
    if (a instanceof Float || a instanceof Double) {
      double x = ((Number) a).doubleValue() + 0.0;
      double y = ((Number) b).doubleValue() + 0.0;
      return Double.compare(x, y);
    }
    if (a instanceof String x) {
      return Arrays.compareUnsigned(
          x.getBytes(StandardCharsets.UTF_8), ((String) b).getBytes(StandardCharsets.UTF_8));
    }
    if (a instanceof Boolean x) {
      return Boolean.compare(x, (Boolean) b);
    }
    return exact(a).compareTo(exact(b));
  }
}

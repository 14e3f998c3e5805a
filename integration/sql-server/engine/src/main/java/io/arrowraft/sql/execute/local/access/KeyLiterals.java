package io.arrowraft.sql.execute.local.access;

import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.ScalarFunction;
import io.arrowraft.keys.Bytes;
import io.arrowraft.spark.planner.pushdown.ValueRanges;
import io.arrowraft.sql.execute.local.access.KeyCondition.Comparison;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.encoding.KeyBuilder;
import java.math.BigDecimal;
import java.math.RoundingMode;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.unsafe.types.UTF8String;

/** Converts the operands of comparisons from Catalyst's values to those of key ranges. */
final class KeyLiterals {
  /** The value of an operand whose evaluation failed. */
  static final Object UNKNOWN = new Object();

  /** Below this magnitude, every integer is exactly representable as a double. */
  private static final double EXACT_DOUBLE_MAX = 0x1p53;

  private static final BigDecimal LONG_MIN = BigDecimal.valueOf(Long.MIN_VALUE);
  private static final BigDecimal LONG_MAX = BigDecimal.valueOf(Long.MAX_VALUE);

  private KeyLiterals() {}

  /** Returns the text with which all matches of a {@code LIKE} pattern start. */
  static UTF8String prefix(UTF8String pattern, char escape) {
    if (pattern == null || !pattern.isValid()) {
      return pattern;
    }
    String text = pattern.toString();
    StringBuilder prefix = new StringBuilder();
    for (int i = 0; i < text.length(); i++) {
      char next = text.charAt(i);
      if (next == escape && i + 1 < text.length()) {
        next = text.charAt(++i);
      } else if (next == escape || next == '%' || next == '_' || next == '\uFFFD') {
        break;
      }
      prefix.append(next);
    }
    return UTF8String.fromString(prefix.toString());
  }

  /**
   * Returns a condition of the connector that is true wherever the comparison is, or null if the
   * value cannot restrict the column.
   */
  static Expression condition(TableSchema table, Comparison comparison, Object[] tuple) {
    Column column = comparison.column();
    ScalarFunction function = comparison.function();
    Expression reference =
        function == ScalarFunction.STARTS_WITH
            ? ValueRanges.foldedOf(table, column)
            : ValueRanges.keyOf(table, column);
    if (function == ScalarFunction.IS_NULL || function == ScalarFunction.IS_NOT_NULL) {
      return Expression.predicate(function, reference);
    }
    Object value = comparison.value().apply(tuple);
    if (value == UNKNOWN) {
      return null;
    }
    if (value == null) {
      return Expression.predicate(function, reference, Expression.Literal.nullOf(reference.type()));
    }
    if (value instanceof Double number && !column.type().isFloating()) {
      if (!(Math.abs(number) < EXACT_DOUBLE_MAX)) {
        return null;
      }
      // An integer compares with a fraction as it does with the middle of the same interval.
      double floor = Math.floor(number);
      return number(
          reference, column, function, new BigDecimal(floor + (floor < number ? 0.5 : 0)));
    }
    if (value instanceof Decimal number) {
      return number(reference, column, function, number.toJavaBigDecimal());
    }
    Expression.Literal literal = literal(column, value);
    return literal == null ? null : Expression.predicate(function, reference, literal);
  }

  private static Expression.Literal literal(Column column, Object value) {
    if (value instanceof UTF8String text) {
      return text.isValid() ? Expression.Literal.of(text.toString()) : null;
    } else if (value instanceof byte[] bytes) {
      return Expression.Literal.of(DataType.BINARY, Bytes.wrap(bytes));
    } else if (value instanceof Boolean || value instanceof Double || value instanceof Float) {
      return Expression.Literal.of(column.type(), value);
    }
    long number = ((Number) value).longValue();
    return column.type() instanceof DataType.Decimal
        ? decimal(BigDecimal.valueOf(number))
        : Expression.Literal.of(number);
  }

  private static Expression.Literal decimal(BigDecimal number) {
    BigDecimal plain = number.setScale(Math.max(0, number.scale()));
    return Expression.Literal.of(plain, Math.max(plain.precision(), plain.scale()), plain.scale());
  }

  private static Expression number(
      Expression reference, Column column, ScalarFunction function, BigDecimal number) {
    if (column.isUnsigned() || column.type() instanceof DataType.Decimal) {
      return Expression.predicate(function, reference, decimal(number));
    }
    BigDecimal nearest = number.setScale(0, RoundingMode.FLOOR).max(LONG_MIN).min(LONG_MAX);
    ScalarFunction widened = function;
    if (nearest.compareTo(number) != 0 && function == ScalarFunction.LESS) {
      widened = ScalarFunction.LESS_OR_EQUAL;
    } else if (nearest.compareTo(number) != 0 && function == ScalarFunction.GREATER) {
      widened = ScalarFunction.GREATER_OR_EQUAL;
    }
    return Expression.predicate(widened, reference, Expression.Literal.of(nearest.longValue()));
  }

  /**
   * Appends a value to a key, if it is an integer, a string or a sort key that needs no conversion.
   *
   * @param handle whether the key is an integer handle instead of a sequence of datums
   */
  static boolean append(KeyBuilder key, Column column, Object value, boolean handle) {
    if (value instanceof UTF8String text) {
      key.bytesDatum(text.getBytes());
      return true;
    }
    if (value instanceof byte[] bytes) {
      key.bytesDatum(bytes);
      return true;
    }
    if (!(value instanceof Integer || value instanceof Long)
        || !(column.declared() instanceof DataType.Simple)
        || !column.type().isInteger()) {
      return false;
    }
    if (handle) {
      key.rawInt(((Number) value).longValue());
    } else {
      key.intDatum(((Number) value).longValue());
    }
    return true;
  }
}

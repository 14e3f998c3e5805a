package io.arrowraft.sql.command.ddl.stored;

import static io.arrowraft.sql.command.ddl.stored.StoredConversions.type;
import static io.arrowraft.table.RowExpression.call;

import io.arrowraft.table.DataType;
import io.arrowraft.table.ExpressionTypes;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.RowOperator;
import java.util.List;
import java.util.Map;

/**
 * MySQL's decimal arithmetic within a stored expression. Spark's operators are kept where they are
 * exact. A quotient, or a product of two {@code DECIMAL(20,8)}, is unbounded instead: it has all of
 * MySQL's digits until it is assigned. See {@link RowOperator#DECIMAL_OF}.
 */
final class StoredDecimals {
  /** Spark converts a BIGINT to a decimal of this precision. */
  private static final int INTEGER_DIGITS_MAX = 20;

  private static final Map<RowOperator, RowOperator> UNBOUNDED_OPERATORS =
      Map.of(
          RowOperator.ADD, RowOperator.DECIMAL_ADD,
          RowOperator.SUBTRACT, RowOperator.DECIMAL_SUBTRACT,
          RowOperator.MULTIPLY, RowOperator.DECIMAL_MULTIPLY,
          RowOperator.DIVIDE, RowOperator.DECIMAL_DIVIDE,
          RowOperator.REMAINDER, RowOperator.DECIMAL_REMAINDER);

  private StoredDecimals() {}

  static boolean isUnbounded(RowExpression value) {
    return value instanceof RowExpression.Call call
        && type(call).equals(ExpressionTypes.UNBOUNDED_DECIMAL)
        && (call.operator() == RowOperator.DECIMAL_OF
            || call.arguments().stream().anyMatch(StoredDecimals::isUnbounded));
  }

  static RowExpression unbounded(RowExpression number) {
    return isUnbounded(number) ? number : call(RowOperator.DECIMAL_OF, number, 0);
  }

  /** Applies an arithmetic operator to two numbers. */
  static RowExpression arithmetic(RowOperator operator, RowExpression left, RowExpression right) {
    RowExpression inSpark = call(operator, left, right);
    if (type(left).isFloating() || type(right).isFloating()) {
      return inSpark;
    }
    boolean mayRound =
        operator == RowOperator.DIVIDE
            || (type(inSpark) instanceof DataType.Decimal result
                && result.precision() == DataType.DECIMAL_PRECISION_MAX);
    return mayRound || isUnbounded(left) || isUnbounded(right)
        ? call(UNBOUNDED_OPERATORS.get(operator), unbounded(left), unbounded(right))
        : inSpark;
  }

  /** Makes exact numbers unbounded if their common type could round one of them. */
  static List<RowExpression> unify(List<RowExpression> values) {
    int integerDigits = 0;
    int scale = 0;
    for (RowExpression value : values) {
      if (type(value) instanceof DataType.Decimal decimal) {
        integerDigits = Math.max(integerDigits, decimal.precision() - decimal.scale());
        scale = Math.max(scale, decimal.scale());
      } else if (type(value).isInteger()) {
        integerDigits = Math.max(integerDigits, INTEGER_DIGITS_MAX);
      } else {
        return values;
      }
    }
    return integerDigits + scale > DataType.DECIMAL_PRECISION_MAX
            || values.stream().anyMatch(StoredDecimals::isUnbounded)
        ? values.stream().map(StoredDecimals::unbounded).toList()
        : values;
  }

  /** Rounds a number to the scale of a declared type, which may exceed that of the stored type. */
  static RowExpression assigned(RowExpression number, int declaredScale, DataType.Decimal stored) {
    return call(
        RowOperator.DECIMAL_EXACT,
        call(RowOperator.DECIMAL_ROUND, unbounded(number), declaredScale),
        stored.scale());
  }
}

package io.arrowraft.sql.expression.mysql;

import static io.arrowraft.sql.expression.mysql.CatalystNodes.call;
import static io.arrowraft.sql.expression.mysql.CatalystNodes.cast;
import static io.arrowraft.sql.expression.mysql.OperandTypes.BIGINT;
import static io.arrowraft.sql.expression.mysql.OperandTypes.isConstant;
import static io.arrowraft.sql.expression.mysql.OperandTypes.isUntyped;

import io.arrowraft.sql.expression.mysql.MySqlComparisons.Operator;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.And;
import org.apache.spark.sql.catalyst.expressions.EqualTo;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Not;
import org.apache.spark.sql.catalyst.expressions.Or;
import org.apache.spark.sql.catalyst.expressions.SubqueryExpression;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DecimalType;

/**
 * Comparisons and choices among exact numbers that have no common type of 38 digits. Spark would
 * round them: for a {@code DECIMAL(38,2)}, it evaluates {@code total = 0.005} as {@code total =
 * 0.01}.
 */
final class DecimalComparisons {
  private DecimalComparisons() {}

  /** Returns whether values are compared as decimals, and Spark's common type could round one. */
  static boolean lackCommonType(List<Expression> values) {
    return values.stream().anyMatch(OperandTypes::isDecimal)
        && values.stream().allMatch(value -> Decimals.isExact(value) || isUntyped(value))
        && (values.stream().anyMatch(Decimals::exceedsType)
            || integerDigits(values) + Decimals.largest(values, Decimals::usedScale)
                > Decimals.PRECISION_MAX);
  }

  /** Spark gives a BIGINT one digit more than it needs. */
  private static int integerDigits(List<Expression> values) {
    return Decimals.largest(
        values, value -> Decimals.integerDigits(value) + (value.dataType().equals(BIGINT) ? 1 : 0));
  }

  static Expression compare(Operator operator, Expression left, Expression right) {
    if (operator != Operator.NULL_SAFE_EQUAL) {
      if (isColumn(left) && isRepeatableConstant(right)) {
        return compareWithConstant(operator, Decimals.decimal(left), right);
      } else if (isColumn(right) && isRepeatableConstant(left)) {
        return compareWithConstant(operator.mirrored(), Decimals.decimal(right), left);
      }
    }
    return operator.of(WideDecimals.key(left), WideDecimals.key(right));
  }

  private static boolean isColumn(Expression value) {
    return !isConstant(value)
        && value.deterministic()
        && !Decimals.exceedsType(value)
        && !SubqueryExpression.hasSubquery(value);
  }

  private static boolean isRepeatableConstant(Expression value) {
    return isConstant(value) && !SubqueryExpression.hasSubquery(value);
  }

  /**
   * Leaves the column unconverted, for its indexes and for the stores. {@code total > 0.005}
   * becomes {@code total >= 0.00 AND (0.00 > 0.005 OR total <> 0.00)}.
   */
  private static Expression compareWithConstant(
      Operator operator, Expression column, Expression constant) {
    DecimalType type = (DecimalType) column.dataType();
    Expression bound = call("mysql.wide_adjacent", type, WideDecimals.digits(constant));
    Expression includesBound = operator.of(WideDecimals.key(bound), WideDecimals.key(constant));
    return new And(
        operator.weak().of(column, bound),
        new Or(includesBound, new Not(new EqualTo(column, bound))));
  }

  /** Returns whether a choice among values, such as {@code COALESCE}, is a wide decimal. */
  static boolean isWideChoice(List<Expression> values) {
    return lackCommonType(values)
        && DecimalOperators.needsWide(
            values, integerDigits(values), Decimals.largest(values, Decimals::usedScale));
  }

  /** Converts numbers, if needed, to a type that overflows instead of rounding. */
  static List<Expression> withoutRounding(List<Expression> values) {
    if (!lackCommonType(values)) {
      return Decimals.besideDoubles(values);
    }
    DataType common =
        new DecimalType(Decimals.PRECISION_MAX, Decimals.largest(values, Decimals::usedScale));
    return values.stream().map(value -> cast(value, common)).toList();
  }
}

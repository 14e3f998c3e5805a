package io.arrowraft.spark.planner.optimizer;

import java.math.BigDecimal;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.MakeDecimal;
import org.apache.spark.sql.catalyst.expressions.Multiply;
import org.apache.spark.sql.catalyst.expressions.UnscaledValue;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.sql.types.DecimalType;
import scala.Option;

/**
 * Expresses the conversions with which Catalyst sums small decimals as longs by decimal arithmetic,
 * which the engine has.
 */
final class UnscaledDecimals {
  private static final DecimalType OF_LONG = new DecimalType(20, 0);

  private UnscaledDecimals() {}

  /** Turns 12.34 into 1234. */
  static Expression asArithmetic(UnscaledValue node) {
    int scale = ((DecimalType) node.child().dataType()).scale();
    return new Cast(timesPowerOfTen(node.child(), scale), node.dataType(), Option.empty());
  }

  /** Turns 1234 into 12.34. */
  static Expression asArithmetic(MakeDecimal node) {
    Expression unscaled = new Cast(node.child(), OF_LONG, Option.empty());
    return new Cast(timesPowerOfTen(unscaled, -node.scale()), node.dataType(), Option.empty());
  }

  private static Expression timesPowerOfTen(Expression decimal, int exponent) {
    DecimalType type = new DecimalType(Math.abs(exponent) + 1, Math.max(0, -exponent));
    Decimal factor =
        Decimal.apply(BigDecimal.ONE.movePointRight(exponent), type.precision(), type.scale());
    return new Multiply(decimal, new Literal(factor, type));
  }
}

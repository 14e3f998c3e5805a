package io.arrowraft.sql.expression.mysql;

import static io.arrowraft.sql.expression.mysql.CatalystNodes.cast;
import static io.arrowraft.sql.expression.mysql.CatalystNodes.literal;
import static io.arrowraft.sql.expression.mysql.CatalystNodes.nullOf;
import static io.arrowraft.sql.expression.mysql.Decimals.integerDigits;
import static io.arrowraft.sql.expression.mysql.Decimals.typeScale;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.error.Warnings;
import io.arrowraft.sql.expression.runtime.MySqlOperators;
import org.apache.spark.sql.catalyst.expressions.Add;
import org.apache.spark.sql.catalyst.expressions.BinaryArithmetic;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.Divide;
import org.apache.spark.sql.catalyst.expressions.EqualTo;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.If;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.Multiply;
import org.apache.spark.sql.catalyst.expressions.Remainder;
import org.apache.spark.sql.catalyst.expressions.SubqueryExpression;
import org.apache.spark.sql.catalyst.expressions.Subtract;
import org.apache.spark.sql.catalyst.expressions.aggregate.AggregateExpression;
import org.apache.spark.sql.catalyst.expressions.objects.StaticInvoke;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.sql.types.DecimalType;

/**
 * Expresses MySQL's division and unsigned results with Spark's operators, which the stores
 * evaluate. The result is the same, but a division by zero adds no warning.
 */
public final class StoreArithmetic {
  /** The rewritten form repeats its operands, so its size is exponential in their depth. */
  private static final int NODES_MAX = 64;

  private StoreArithmetic() {}

  /** Rewrites one node, whose children have been rewritten. */
  public static Expression rewrite(Expression node) {
    if (!(node instanceof StaticInvoke call)
        || call.staticObject() != MySqlOperators.class
        || call.foldable()
        || !call.deterministic()
        || SubqueryExpression.hasSubquery(call)
        || call.exists(AggregateExpression.class::isInstance)
        || Trees.nodes(node, Expression.class).size() > NODES_MAX) {
      return node;
    }
    return switch (call.functionName()) {
      case "divisor" -> nullIfZero(call.arguments().head());
      case "quotient" -> quotient(call);
      case DeclaredColumns.NON_NEGATIVE -> nonNegative(call.arguments().head());
      default -> node;
    };
  }

  /**
   * Returns whether an operator needs {@code spark.sql.decimalOperations.allowPrecisionLoss} to be
   * off in order to be pushed down, because the connector derives its type from that setting.
   */
  public static boolean forbidsPrecisionLoss(Expression node) {
    return node instanceof BinaryArithmetic operator
        && !operator.evalContext().allowDecimalPrecisionLoss();
  }

  /** The inner subtraction overflows exactly if the value is negative. */
  private static Expression nonNegative(Expression value) {
    return isNatural(value)
        ? value
        : new Subtract(literal(Long.MAX_VALUE), new Subtract(literal(Long.MAX_VALUE), value));
  }

  /**
   * Returns whether an integer cannot be negative. A filter that can overflow is not pushed down.
   */
  private static boolean isNatural(Expression value) {
    if (value instanceof Literal constant) {
      return constant.value() instanceof Number number && number.longValue() >= 0;
    } else if (value instanceof Add || value instanceof Multiply || value instanceof Cast) {
      return value
          .children()
          .forall(operand -> OperandTypes.isInteger(operand) && isNatural(operand));
    }
    return DeclaredType.of(value).filter(DeclaredType::isUnsignedInteger).isPresent();
  }

  private static Expression nullIfZero(Expression value) {
    return new If(
        new EqualTo(value, cast(literal(0), value.dataType())), nullOf(value.dataType()), value);
  }

  /** Spark rounds a quotient. It is exact once the remainder beyond the scale is subtracted. */
  private static Expression quotient(StaticInvoke call) {
    Expression dividend = call.arguments().head();
    Expression given = call.arguments().apply(1);
    int scale = typeScale(call);
    int digits =
        Math.max(integerDigits(dividend), integerDigits(given)) + 1 + typeScale(given) + scale;
    if (digits > Decimals.PRECISION_MAX || scale == 0 || scale < typeScale(dividend)) {
      return call;
    }
    Expression divisor =
        call.arguments().last().equals(literal(Warnings.FAIL)) ? given : nullIfZero(given);
    Expression unit = new Literal(Decimal.apply(1, scale, scale), new DecimalType(scale, scale));
    Expression rest = new Remainder(dividend, new Multiply(divisor, unit));
    return cast(new Divide(new Subtract(dividend, rest), divisor), call.dataType());
  }
}

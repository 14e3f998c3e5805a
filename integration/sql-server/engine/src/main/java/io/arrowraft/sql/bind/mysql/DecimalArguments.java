package io.arrowraft.sql.bind.mysql;

import io.arrowraft.sql.bind.Planning;
import io.arrowraft.sql.expression.mysql.MySqlFunctions;
import io.arrowraft.sql.expression.mysql.OperatorCalls;
import io.arrowraft.sql.expression.mysql.WideDecimals;
import io.arrowraft.sql.parser.tree.query.ArithmeticExpression;
import io.arrowraft.sql.parser.tree.query.ArithmeticOperator;
import io.arrowraft.sql.parser.tree.query.Expr;
import java.util.Set;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.StringType;

/**
 * Binds arithmetic on placeholders and decimal variables, whose type in MySQL is {@code
 * DECIMAL(65,30)}. They therefore differ from literals in two ways.
 *
 * <ul>
 *   <li>{@code price + ?} is exact for a string argument, which is how many drivers send decimals.
 *   <li>{@code @total / 7} shows all digits that were computed, instead of four more than
 *       {@code @total}.
 * </ul>
 */
record DecimalArguments(Planning planning) {
  private static final Set<ArithmeticOperator> ON_DECIMALS =
      Set.of(
          ArithmeticOperator.ADD,
          ArithmeticOperator.SUBTRACT,
          ArithmeticOperator.MULTIPLY,
          ArithmeticOperator.DIVIDE,
          ArithmeticOperator.REMAINDER);

  /** Applies an operator to its bound operands. */
  Expression apply(ArithmeticExpression written, Expression left, Expression right) {
    ArithmeticOperator operator = written.operator();
    if (!ON_DECIMALS.contains(operator)) {
      return OperatorCalls.arithmetic(operator, left, right);
    }
    Expression result =
        OperatorCalls.arithmetic(
            operator,
            converted(written.left(), left, right),
            converted(written.right(), right, left));
    return operator == ArithmeticOperator.DIVIDE && hasArgument(written.left())
        ? MySqlFunctions.withAllDigitsShown(result)
        : result;
  }

  private Expression converted(Expr written, Expression value, Expression other) {
    return value.dataType() instanceof StringType
            && other.dataType() instanceof DecimalType
            && isArgument(written)
        ? WideDecimals.ofText(value)
        : value;
  }

  private boolean isArgument(Expr written) {
    return written instanceof Expr.Parameter parameter
        && planning.isDecimalOperand(parameter.slot());
  }

  private boolean hasArgument(Expr written) {
    return isArgument(written)
        || (written instanceof ArithmeticExpression arithmetic
            && ON_DECIMALS.contains(arithmetic.operator())
            && arithmetic.children().stream().anyMatch(this::hasArgument));
  }
}

package io.arrowraft.sql.bind;

import io.arrowraft.sql.expression.mysql.MySqlFunctions;
import io.arrowraft.sql.expression.mysql.WideDecimals;
import io.arrowraft.sql.optimize.Planning;
import io.arrowraft.sql.parser.tree.query.Expr;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
  private static final Set<String> OPERATORS =
      Stream.of("+", "-", "*", "/", "%")
          .map(symbol -> Expr.OPERATOR + symbol)
          .collect(Collectors.toSet());

  static boolean isArithmetic(Expr.Call call) {
    return OPERATORS.contains(call.name());
  }

  /** Applies an arithmetic operator to its bound operands. */
  Expression apply(Expr.Call call, List<Expression> operands) {
    Expr left = call.arguments().get(0);
    Expr right = call.arguments().get(1);
    Expression result =
        MySqlFunctions.call(
            call.name(),
            List.of(
                converted(left, operands.get(0), operands.get(1)),
                converted(right, operands.get(1), operands.get(0))));
    return call.name().equals(Expr.OPERATOR + "/") && hasArgument(left)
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
        || (written instanceof Expr.Call call
            && isArithmetic(call)
            && call.arguments().stream().anyMatch(this::hasArgument));
  }
}

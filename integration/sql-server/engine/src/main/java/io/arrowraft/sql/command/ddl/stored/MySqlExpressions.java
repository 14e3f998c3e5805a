package io.arrowraft.sql.command.ddl.stored;

import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.sql.parser.tree.query.QuantifiedComparison;
import io.arrowraft.sql.parser.tree.query.VariableAssignment;
import io.arrowraft.table.Column;
import io.arrowraft.table.RowExpression;
import java.util.List;
import java.util.Set;

/** Classifies the syntax of defaults, generated columns and checks before they are bound. */
public final class MySqlExpressions {
  private static final Set<String> CURRENT_TIME =
      Set.of("current_timestamp", "now", "localtime", "localtimestamp");
  private static final Set<String> OTHER_VOLATILE =
      Set.of(
          "curdate",
          "current_date",
          "curtime",
          "current_time",
          "utc_date",
          "utc_time",
          "utc_timestamp",
          "uuid");

  private MySqlExpressions() {}

  public static boolean isCurrentTime(Expr value) {
    return value instanceof Expr.Call call && CURRENT_TIME.contains(call.name());
  }

  /** Returns whether the writer of a row provides the value of a call. */
  static boolean isVolatile(Expr.Call call) {
    return isCurrentTime(call)
        || OTHER_VOLATILE.contains(call.name())
        || (call.name().equals("unix_timestamp") && call.arguments().isEmpty());
  }

  /** Returns whether an expression has no column, and no function that writers evaluate per row. */
  public static boolean isConstant(Expr value) {
    if (value instanceof Expr.Call call) {
      return !isVolatile(call) && call.arguments().stream().allMatch(MySqlExpressions::isConstant);
    } else if (value instanceof VariableAssignment || value instanceof QuantifiedComparison) {
      return false;
    }
    List<Expr> operands = value.children();
    return operands.isEmpty()
        ? value instanceof Expr.Constant
        : operands.stream().allMatch(MySqlExpressions::isConstant);
  }

  public static boolean uses(RowExpression expression, Column column) {
    return expression.readsAny(List.of(column.id()));
  }
}

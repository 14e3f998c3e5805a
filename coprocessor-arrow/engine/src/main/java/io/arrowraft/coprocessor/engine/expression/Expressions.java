package io.arrowraft.coprocessor.engine.expression;

import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.Expression.Call;
import io.arrowraft.coprocessor.plan.Expression.ColumnReference;
import java.util.BitSet;

/** What can be told of an expression without a row. */
public final class Expressions {
  private Expressions() {}

  /** The columns that it reads, ascending. */
  public static int[] columnsOf(Expression expression) {
    BitSet columns = new BitSet();
    collect(expression, columns);
    return columns.stream().toArray();
  }

  private static void collect(Expression expression, BitSet columns) {
    if (expression instanceof ColumnReference column) {
      columns.set(column.index());
    } else if (expression instanceof Call call) {
      call.arguments().forEach(argument -> collect(argument, columns));
    }
  }

  /** False only if no row can make it raise an error. */
  public static boolean canFail(Expression expression) {
    if (!(expression instanceof Call call)) {
      return false;
    }
    boolean total =
        switch (call.function()) {
          case AND,
              OR,
              NOT,
              IS_NULL,
              IS_NOT_NULL,
              IN,
              IN_KEY_SET,
              SAMPLE,
              STARTS_WITH,
              ENDS_WITH,
              CONTAINS,
              IF,
              CASE_WHEN,
              COALESCE ->
              true;
          default -> call.function().isComparison();
        };
    return !total || call.arguments().stream().anyMatch(Expressions::canFail);
  }
}

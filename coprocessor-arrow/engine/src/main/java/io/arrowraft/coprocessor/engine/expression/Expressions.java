package io.arrowraft.coprocessor.engine.expression;

import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.Expression.Call;
import io.arrowraft.coprocessor.plan.Expression.ColumnReference;
import java.util.BitSet;

/** Static analysis of expressions. */
public final class Expressions {
  private Expressions() {}

  /** Returns the indexes of the columns that the expression reads, in ascending order. */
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

  /**
   * Returns whether the expression might raise an error. The check is conservative: false means
   * that no row can cause one.
   */
  public static boolean canFail(Expression expression) {
    return expression instanceof Call call
        && (call.canFail(/* ansi= */ true)
            || call.arguments().stream().anyMatch(Expressions::canFail));
  }
}

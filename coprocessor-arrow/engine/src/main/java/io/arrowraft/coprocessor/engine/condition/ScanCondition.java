package io.arrowraft.coprocessor.engine.condition;

import io.arrowraft.coprocessor.engine.expression.ExpressionCompiler;
import io.arrowraft.coprocessor.engine.source.ColumnWindow;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.ScalarFunction;
import java.util.ArrayList;
import java.util.List;

/** A test by which a scan drops rows before it reads their other columns. */
public interface ScanCondition {
  /** The columns of the scan that it reads. */
  int[] columns();

  /** Whether some row might raise an error; then no later condition may skip that row unseen. */
  boolean canFail();

  Verdict judge(ColumnWindow window);

  /** Puts the positions of the rows that pass into {@code kept}; returns how many there are. */
  int passing(RowBatch batch, int[] kept);

  /** The conditions of a selection, in order; neighbouring bounds of one column become one. */
  static List<ScanCondition> of(List<Expression> conditions, ExpressionCompiler compiler) {
    List<Expression> fused = new ArrayList<>();
    for (Expression condition : conditions) {
      int last = fused.size() - 1;
      if (last >= 0
          && fused.get(last) instanceof Expression.Call previous
          && previous.function().isComparison()) {
        Expression both = Expression.predicate(ScalarFunction.AND, fused.get(last), condition);
        if (LongRange.of(both, compiler.memory()).isPresent()) {
          fused.set(last, both);
          continue;
        }
      }
      fused.add(condition);
    }
    return fused.stream()
        .<ScanCondition>map(each -> new ExpressionCondition(each, compiler))
        .toList();
  }
}

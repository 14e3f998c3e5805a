package io.arrowraft.coprocessor.engine.operator;

import io.arrowraft.coprocessor.engine.expression.Evaluator;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;
import java.util.List;

/** Evaluates expressions for every row. */
public final class ProjectOperator extends PhysicalOperator {
  private final List<Evaluator> expressions;
  private final RowBatch result;

  public ProjectOperator(List<Evaluator> expressions, PhysicalOperator next) {
    super(next);
    this.expressions = expressions;
    result = new RowBatch(expressions.size());
  }

  @Override
  public void accept(RowBatch batch) {
    for (int i = 0; i < expressions.size(); i++) {
      Vector vector = expressions.get(i).evaluate(batch);
      vector.raiseErrors(batch.count);
      result.columns[i] = vector;
    }
    result.count = batch.count;
    next.accept(result);
  }
}

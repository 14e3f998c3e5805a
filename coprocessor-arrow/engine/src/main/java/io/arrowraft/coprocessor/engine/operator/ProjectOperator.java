package io.arrowraft.coprocessor.engine.operator;

import io.arrowraft.coprocessor.engine.expression.CommonSubexpressions;
import io.arrowraft.coprocessor.engine.expression.Evaluator;
import io.arrowraft.coprocessor.engine.expression.ExpressionCompiler;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.Expression;
import java.util.List;

/** Evaluates expressions for every row. */
public final class ProjectOperator extends PhysicalOperator {
  private final List<Evaluator> expressions;
  private final CommonSubexpressions common = new CommonSubexpressions();
  private final RowBatch result;

  public ProjectOperator(
      List<Expression> expressions, ExpressionCompiler compiler, PhysicalOperator next) {
    super(next);
    this.expressions = compiler.sharing(common).compileAll(expressions);
    result = new RowBatch(expressions.size());
  }

  @Override
  public void accept(RowBatch batch) {
    common.nextBatch();
    for (int i = 0; i < expressions.size(); i++) {
      Vector vector = expressions.get(i).evaluate(batch);
      vector.raiseErrors(batch.count);
      result.columns[i] = vector;
    }
    result.count = batch.count;
    next.accept(result);
  }
}

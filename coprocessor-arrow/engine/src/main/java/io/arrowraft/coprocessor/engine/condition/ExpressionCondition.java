package io.arrowraft.coprocessor.engine.condition;

import io.arrowraft.coprocessor.engine.expression.Evaluator;
import io.arrowraft.coprocessor.engine.expression.ExpressionCompiler;
import io.arrowraft.coprocessor.engine.expression.Expressions;
import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.source.ColumnWindow;
import io.arrowraft.coprocessor.engine.vector.Filters;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.plan.Expression;
import java.util.Optional;

/** One condition of a selection, evaluated with the cheapest method available for each batch. */
final class ExpressionCondition implements ScanCondition {
  private final Evaluator evaluator;
  private final int[] columns;
  private final boolean canFail;
  private final ZoneMap zoneMap;
  private final Optional<LongRange> range;

  ExpressionCondition(Expression condition, ExpressionCompiler compiler) {
    HeapAllocator memory = compiler.memory();
    evaluator = compiler.compile(condition);
    columns = Expressions.columnsOf(condition);
    canFail = Expressions.canFail(condition);
    zoneMap = canFail ? ZoneMap.UNDECIDED : ZoneMap.of(condition, memory);
    range = LongRange.of(condition, memory);
  }

  @Override
  public int[] columns() {
    return columns;
  }

  @Override
  public boolean canFail() {
    return canFail;
  }

  @Override
  public ZoneMapResult evaluateStatistics(ColumnWindow window) {
    return zoneMap.evaluateStatistics(window);
  }

  @Override
  public int passing(RowBatch batch, int[] kept) {
    if (range.isPresent()
        && batch.columns[columns[0]] instanceof LongVector numbers
        && !numbers.wide) {
      return range.get().passing(numbers, batch.count, kept);
    }
    return Filters.passing(evaluator.evaluate(batch), batch.count, kept);
  }
}

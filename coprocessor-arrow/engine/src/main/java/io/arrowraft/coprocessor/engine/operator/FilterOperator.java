package io.arrowraft.coprocessor.engine.operator;

import io.arrowraft.coprocessor.engine.expression.Evaluator;
import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.Filters;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.table.DataType;
import java.util.List;

/** Filter operator for a selection that does not directly follow the scan. */
public final class FilterOperator extends PhysicalOperator {
  private final List<Evaluator> conditions;
  private final RowBatch survivors;
  private final int[] kept;

  public FilterOperator(
      List<Evaluator> conditions,
      List<DataType> types,
      HeapAllocator memory,
      PhysicalOperator next) {
    super(next);
    this.conditions = conditions;
    kept = memory.ints(RowBatch.ROWS_MAX);
    survivors = RowBatch.of(types, memory);
  }

  @Override
  public void accept(RowBatch batch) {
    RowBatch current = batch;
    boolean copied = false;
    for (int s = 0; s < conditions.size() && current.count > 0; s++) {
      int passed = Filters.passing(conditions.get(s).evaluate(current), current.count, kept);
      if (passed < current.count) {
        // The input vectors belong to another step and may be shared, so they are not changed.
        for (int c = 0; c < current.columns.length; c++) {
          if (copied) {
            survivors.columns[c].keep(kept, passed);
          } else {
            survivors.columns[c].gather(batch.columns[c], kept, passed);
          }
        }
        survivors.count = passed;
        current = survivors;
        copied = true;
      }
    }
    if (current.count > 0) {
      next.accept(current);
    }
  }
}

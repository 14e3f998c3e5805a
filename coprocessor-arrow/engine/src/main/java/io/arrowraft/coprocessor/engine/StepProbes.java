package io.arrowraft.coprocessor.engine;

import io.arrowraft.coprocessor.engine.QueryProfile.Actuals;
import io.arrowraft.coprocessor.engine.operator.PhysicalOperator;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import java.util.List;

/**
 * Measures the steps of a {@link BatchExecutor}.
 *
 * @param rows counts the input of each step, and lastly the output of the last step
 * @param times receives the time of each step, and lastly that of the consumer
 */
public record StepProbes(QueryProfile profile, List<Actuals> rows, List<Actuals> times) {
  /** Returns an operator that measures the one at a position, and otherwise behaves like it. */
  PhysicalOperator before(int position, PhysicalOperator measured) {
    Actuals input = rows.get(position).add(QueryProfile.ROWS, 0);
    Actuals own = times.get(position);
    return new PhysicalOperator(measured) {
      @Override
      public void accept(RowBatch batch) {
        input.add(QueryProfile.ROWS, batch.count);
        profile.run(own, () -> next.accept(batch));
      }

      @Override
      public boolean drain() {
        return profile.time(own, next::drain);
      }

      @Override
      public void resume() {
        profile.run(own, next::resume);
      }

      @Override
      public boolean acceptsCodes() {
        return next.acceptsCodes();
      }
    };
  }
}

package io.arrowraft.coprocessor.engine.operator;

import io.arrowraft.coprocessor.engine.vector.RowBatch;

/** Limit operator: emits the first N rows of its input. */
public final class LimitOperator extends PhysicalOperator {
  private long left;

  public LimitOperator(long count, PhysicalOperator next) {
    super(next);
    left = count;
  }

  @Override
  public void accept(RowBatch batch) {
    if (left == 0) {
      return;
    }
    int arrived = batch.count;
    batch.count = (int) Math.min(left, arrived);
    left -= batch.count;
    next.accept(batch);
    batch.count = arrived;
  }

  @Override
  public boolean satisfied() {
    return left == 0 || super.satisfied();
  }
}

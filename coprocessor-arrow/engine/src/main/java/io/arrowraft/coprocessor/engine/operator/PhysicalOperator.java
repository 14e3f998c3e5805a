package io.arrowraft.coprocessor.engine.operator;

import io.arrowraft.coprocessor.engine.condition.ScanCondition;
import io.arrowraft.coprocessor.engine.source.ColumnWindow;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A push-based operator that follows the scan. It receives batches and pushes its output to the
 * next operator.
 */
public abstract class PhysicalOperator {
  public final PhysicalOperator next;

  protected PhysicalOperator(PhysicalOperator next) {
    this.next = next;
  }

  /** Returns a last operator, which passes its batches to a consumer. */
  public static PhysicalOperator sink(Consumer<RowBatch> consumer) {
    return new PhysicalOperator(null) {
      @Override
      public void accept(RowBatch batch) {
        consumer.accept(batch);
      }
    };
  }

  public abstract void accept(RowBatch batch);

  /**
   * Reserves the memory that this operator and downstream operators may need for the next batch.
   * Called before each batch is pushed.
   *
   * @return false if the memory is not available and this or a downstream operator has buffered
   *     rows that it could emit
   */
  public boolean ensureCapacity() {
    return next == null || next.ensureCapacity();
  }

  /**
   * Emits up to {@link RowBatch#ROWS_MAX} buffered rows. Called while no input is being pushed to
   * this operator. Once it is fully drained, the operator can accept input again.
   *
   * @return whether more rows may remain
   */
  public boolean drain() {
    return false;
  }

  /**
   * Returns whether this or a downstream operator has more output for its last input batch. That
   * batch must stay unchanged, and no input may be pushed, until {@link #resume} has emitted it
   * all.
   */
  public boolean hasPendingRows() {
    return next != null && next.hasPendingRows();
  }

  /**
   * Lets the last operator that {@link #hasPendingRows has pending rows} push at most one batch.
   */
  public void resume() {
    next.resume();
  }

  /** Returns whether this operator needs no further input. */
  public boolean satisfied() {
    return next != null && next.satisfied();
  }

  /**
   * Returns a filter with which the scan can discard rows that cannot affect this operator's
   * output. Called only on the operator that directly follows the scan.
   */
  public Optional<ScanCondition> dynamicFilter() {
    return Optional.empty();
  }

  /**
   * Tries to consume a range of a column chunk using only the chunk's statistics, without reading
   * its rows. Called only on the operator that directly follows the scan.
   *
   * @return false, with no state changed, if the operator needs the actual rows
   */
  public boolean acceptStatistics(ColumnWindow window) {
    return false;
  }

  /** Returns whether the operator accepts strings as unresolved dictionary codes. */
  public boolean acceptsCodes() {
    return false;
  }
}

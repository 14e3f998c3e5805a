package io.arrowraft.coprocessor.engine.operator;

import io.arrowraft.coprocessor.engine.condition.ScanCondition;
import io.arrowraft.coprocessor.engine.source.ColumnWindow;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import java.util.Optional;

/** One step above the scan. Rows are pushed in; a step hands its own on to the next one. */
public abstract class PhysicalOperator {
  public final PhysicalOperator next;

  protected PhysicalOperator(PhysicalOperator next) {
    this.next = next;
  }

  public abstract void accept(RowBatch batch);

  /**
   * Called before a batch is pushed: asks for the memory that its rows may need here and in the
   * steps above.
   *
   * @return false if there is none, and this step or one above holds rows that it could hand on
   */
  public boolean makeRoom() {
    return next == null || next.makeRoom();
  }

  /**
   * Called when no more rows will be pushed into this step: hands on some of the rows that it held
   * back, at most {@link RowBatch#ROWS_MAX}. When none is left the step can take rows again.
   *
   * @return whether there may be more
   */
  public boolean drain() {
    return false;
  }

  /** Whether this step needs no further input. */
  public boolean satisfied() {
    return next != null && next.satisfied();
  }

  /** For the step above the scan: a test that rows must pass to be of any use to it. */
  public Optional<ScanCondition> dynamicFilter() {
    return Optional.empty();
  }

  /**
   * For the step above the scan: takes all visible rows of a window by its statistics alone.
   *
   * @return false if it needs the rows; it has taken nothing then
   */
  public boolean acceptStatistics(ColumnWindow window) {
    return false;
  }

  /** Whether text may be pushed as codes of a dictionary that are not resolved. */
  public boolean acceptsCodes() {
    return false;
  }
}

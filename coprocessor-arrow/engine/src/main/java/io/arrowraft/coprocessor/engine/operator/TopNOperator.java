package io.arrowraft.coprocessor.engine.operator;

import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;
import io.arrowraft.coprocessor.engine.condition.ScanCondition;
import io.arrowraft.coprocessor.engine.expression.Evaluator;
import io.arrowraft.coprocessor.engine.expression.ExpressionCompiler;
import io.arrowraft.coprocessor.engine.expression.Expressions;
import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.memory.MemoryBudget;
import io.arrowraft.coprocessor.engine.memory.RowFootprint;
import io.arrowraft.coprocessor.engine.sort.RowComparator;
import io.arrowraft.coprocessor.engine.sort.SortedRows;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.Expression.ColumnReference;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.coprocessor.plan.SortKey;
import io.arrowraft.table.DataType;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Top-N operator: emits the first N rows in sort order. Rows are collected in a buffer of size 2N.
 * When the buffer is full, it is sorted and truncated to N rows. When memory is low, the current
 * top rows are emitted, and later rows are kept only if they sort before the N-th row so far.
 */
public final class TopNOperator extends PhysicalOperator {

  private static final int SHRINK_ROWS_MIN = 64;

  private final List<SortKey> keys;
  private final List<Evaluator> keyEvaluators;
  private final int limit;
  private final MemoryBudget.StateAllocator memory;
  private final HeapAllocator budget;
  private final WorkMeter meter;
  private final RowComparator comparator;
  private final Vector[] batchKeys;
  private final int capacity;
  private final CandidateRows candidates;

  // The sort keys of the N-th row so far. Valid only once N rows have been seen.
  private final Vector[] threshold;
  private boolean hasThreshold;
  private int[] drainOrder;
  private int drained;

  public TopNOperator(
      PlanStep.TopN node,
      List<DataType> types,
      ExpressionCompiler compiler,
      MemoryBudget budget,
      RowFootprint resultFootprint,
      PhysicalOperator next) {
    super(next);
    this.budget = budget;
    keys = node.keys();
    keyEvaluators = keys.stream().map(key -> compiler.compile(key.expression())).toList();
    limit = node.count();
    meter = compiler.meter();
    capacity = Math.max(2 * limit, RowBatch.ROWS_MAX);
    comparator = new RowComparator(keys, meter);
    batchKeys = new Vector[keys.size()];
    threshold = new Vector[keys.size()];
    Arrays.setAll(threshold, k -> Vector.of(keys.get(k).expression().type(), budget));
    memory = budget.new StateAllocator();
    candidates = new CandidateRows(types, keys, budget, memory, resultFootprint);
    memory.fixBaseline();
  }

  @Override
  public boolean ensureCapacity() {
    if (candidates.count() >= 2 * limit && candidates.bytesToGrow() > 0) {
      shrink(); // discard rows outside the top N before reserving more memory
    }
    return candidates.ensureCapacity() && super.ensureCapacity();
  }

  @Override
  public void accept(RowBatch batch) {
    if (limit == 0) {
      return;
    }

    for (int k = 0; k < batchKeys.length; k++) {
      batchKeys[k] = keyEvaluators.get(k).evaluate(batch);
      batchKeys[k].raiseErrors(batch.count);
    }
    for (int row = 0; row < batch.count; row++) {
      if (hasThreshold && comparator.compare(batchKeys, row, threshold, 0) >= 0) {
        continue;
      }
      candidates.append(batch, batchKeys, row);
      if (candidates.count() == capacity) {
        shrink();
      }
    }
    if (candidates.count() >= Math.max(2 * limit, SHRINK_ROWS_MIN)) {
      shrink(); // sets the threshold early, so the scan decodes fewer rows
    }
  }

  @Override
  public Optional<ScanCondition> dynamicFilter() {
    if (limit == 0
        || keys.isEmpty()
        || !(keys.get(0).expression() instanceof ColumnReference column)
        || keys.stream().anyMatch(key -> Expressions.canFail(key.expression()))) {
      return Optional.empty();
    }
    return Optional.of(
        new TopNThreshold(
            keys, column.index(), limit, () -> hasThreshold ? threshold[0] : null, budget));
  }

  /** Keeps only the first {@link #limit} rows in sort order. */
  private void shrink() {
    int[] rows = topRows();
    candidates.retain(rows);
    memory.release((long) Integer.BYTES * rows.length);
  }

  /** Returns the first {@link #limit} rows in sort order, and updates the threshold. */
  private int[] topRows() {
    SortedRows sorted = candidates.sort(meter);
    int[] rows = memory.ints(Math.min(limit, sorted.count()));
    Arrays.setAll(rows, sorted::row);
    sorted.free();
    if (limit > 0 && rows.length == limit) {
      for (int k = 0; k < threshold.length; k++) {
        threshold[k].reset(1);
        threshold[k].copyRow(0, candidates.keyValues()[k], rows[limit - 1]);
      }
      hasThreshold = true;
    }
    return rows;
  }

  @Override
  public boolean drain() {
    if (drainOrder == null) {
      drainOrder = topRows();
    }
    if (drained < drainOrder.length) {
      drained += candidates.emit(drainOrder, drained, next);
      return true;
    }
    // The threshold stays valid, because N rows that sort at or before it have been emitted.
    memory.releaseAll();
    candidates.restart();
    drainOrder = null;
    drained = 0;
    return false;
  }

  @Override
  public boolean satisfied() {
    return limit == 0 || super.satisfied();
  }
}

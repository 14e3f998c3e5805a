package io.arrowraft.coprocessor.engine.operator;

import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;
import io.arrowraft.coprocessor.engine.condition.ScanCondition;
import io.arrowraft.coprocessor.engine.expression.Evaluator;
import io.arrowraft.coprocessor.engine.expression.ExpressionCompiler;
import io.arrowraft.coprocessor.engine.expression.Expressions;
import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.memory.MemoryBudget;
import io.arrowraft.coprocessor.engine.memory.RowFootprint;
import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.Expression.ColumnReference;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.coprocessor.plan.SortKey;
import io.arrowraft.table.DataType;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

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
  private final RowFootprint resultFootprint;
  private final Vector[] batchKeys;
  private final int[] positions;
  private final int capacity;
  private final Vector[] rows;
  private final Vector[] keyRows;
  private int count;
  // The sort keys of the N-th row so far. Valid only once N rows have been seen.
  private final Vector[] threshold;
  private boolean hasThreshold;
  private int[] drainOrder;
  private int drained;
  private final RowBatch result;

  public TopNOperator(
      PlanStep.TopN node,
      List<DataType> types,
      ExpressionCompiler compiler,
      MemoryBudget budget,
      RowFootprint resultFootprint,
      PhysicalOperator next) {
    super(next);
    this.budget = budget;
    this.resultFootprint = resultFootprint;
    keys = node.keys();
    keyEvaluators = keys.stream().map(key -> compiler.compile(key.expression())).toList();
    limit = node.count();
    meter = compiler.meter();
    capacity = Math.max(2 * limit, RowBatch.ROWS_MAX);
    positions = budget.ints(RowBatch.ROWS_MAX);
    batchKeys = new Vector[keys.size()];
    threshold = new Vector[keys.size()];
    Arrays.setAll(threshold, k -> Vector.of(keys.get(k).expression().type(), budget));
    result = RowBatch.of(types, budget);
    memory = budget.new StateAllocator();
    rows = new Vector[types.size()];
    keyRows = new Vector[keys.size()];
    begin();
    memory.fixBaseline();
  }

  private Vector newVector(DataType type, int rowCount) {
    Vector vector = Vector.of(type, memory);
    vector.reserve(Math.max(rowCount, RowBatch.ROWS_MAX));
    return vector;
  }

  private Stream<Vector> kept() {
    return Stream.concat(Arrays.stream(rows), Arrays.stream(keyRows));
  }

  @Override
  public boolean ensureCapacity() {
    int after = count + RowBatch.ROWS_MAX;
    if (count >= 2 * limit && bytesToGrow(after) > 0) {
      shrink(); // discard rows outside the top N before reserving more memory
      after = count + RowBatch.ROWS_MAX;
    }
    long bytes = bytesToGrow(after);
    if (count > 0 && (memory.isLow() || (bytes > 0 && !memory.tryReserve(bytes)))) {
      return false;
    }
    int rowsAfter = after;
    kept().forEach(vector -> vector.ensureCapacity(rowsAfter));
    return super.ensureCapacity();
  }

  private long bytesToGrow(int rowsAfter) {
    return kept().mapToLong(vector -> vector.bytesToGrow(rowsAfter)).sum();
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
      if (hasThreshold && compare(batchKeys, row, threshold, 0) >= 0) {
        continue;
      }
      append(rows, batch.columns, row);
      append(keyRows, batchKeys, row);
      count++;
      if (count == capacity) {
        shrink();
      }
    }
    if (count >= Math.max(2 * limit, SHRINK_ROWS_MIN)) {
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

  private void append(Vector[] targets, Vector[] sources, int row) {
    for (int c = 0; c < targets.length; c++) {
      targets[c].reserve(count + 1);
      targets[c].copyRow(count, sources[c], row);
    }
  }

  /** Keeps only the first {@link #limit} rows in sort order. */
  private void shrink() {
    int[] order = first();
    retain(rows, order);
    retain(keyRows, order);
    count = order.length;
    memory.release((long) Integer.BYTES * order.length);
  }

  private void retain(Vector[] vectors, int[] order) {
    for (int c = 0; c < vectors.length; c++) {
      Vector retained = newVector(vectors[c].type, order.length);
      if (vectors[c] instanceof BytesVector text) {
        ((BytesVector) retained)
            .reserveBytes(Arrays.stream(order).mapToLong(row -> text.lengths[row]).sum());
      }
      for (int i = 0; i < order.length; i++) {
        retained.copyRow(i, vectors[c], order[i]);
      }
      vectors[c].free();
      vectors[c] = retained;
    }
  }

  /**
   * Returns the positions of the first {@link #limit} rows in sort order, and updates the
   * threshold.
   */
  private int[] first() {
    int[] order = RowOrder.sorted(count, (a, b) -> compare(keyRows, a, keyRows, b), memory);
    if (order.length < limit) {
      return order;
    }
    for (int k = 0; k < threshold.length; k++) {
      threshold[k].reset(1);
      threshold[k].copyRow(0, keyRows[k], order[limit - 1]);
    }
    hasThreshold = true;
    return memory.resize(order, limit);
  }

  private int compare(Vector[] left, int a, Vector[] right, int b) {
    for (int k = 0; k < left.length; k++) {
      meter.charge(left[k].stepsToCompare(a));
      int sign = compareKey(keys.get(k), left[k], a, right[k], b);
      if (sign != 0) {
        return sign;
      }
    }
    return 0;
  }

  static int compareKey(SortKey key, Vector left, int a, Vector right, int b) {
    boolean aNull = left.isNull(a);
    boolean bNull = right.isNull(b);
    if (aNull || bNull) {
      if (aNull == bNull) {
        return 0;
      }
      return aNull == key.nullsFirst() ? -1 : 1;
    }
    int sign = left.compareValue(a, right, b);
    return key.descending() ? -Integer.signum(sign) : sign;
  }

  @Override
  public boolean drain() {
    if (drainOrder == null) {
      drainOrder = limit == 0 ? new int[0] : first();
    }
    if (drained == drainOrder.length) {
      // Release the memory one call after the last rows, because the output borrows their bytes
      // until it is flushed.
      memory.releaseAll();
      begin();
      return false;
    }
    int batch = 0;
    for (long bytes = 0; batch < RowBatch.ROWS_MAX && drained < drainOrder.length; batch++) {
      bytes += stringBytes(drainOrder[drained]);
      if (!resultFootprint.fits(batch + 1, bytes)) {
        break;
      }
      positions[batch] = drainOrder[drained++];
    }
    for (int c = 0; c < rows.length; c++) {
      result.columns[c].gather(rows[c], positions, batch);
    }
    result.count = batch;
    next.accept(result);
    return true;
  }

  private long stringBytes(int row) {
    long bytes = 0;
    for (Vector vector : rows) {
      bytes += vector instanceof BytesVector text ? text.lengths[row] : 0;
    }
    return bytes;
  }

  /**
   * Clears the buffered rows. The sort keys of the N-th row are kept as a filter threshold, because
   * the N rows that sort at or before it have been emitted.
   */
  private void begin() {
    Arrays.setAll(rows, c -> newVector(result.columns[c].type, 0));
    Arrays.setAll(keyRows, k -> newVector(threshold[k].type, 0));
    count = 0;
    drainOrder = null;
    drained = 0;
    for (Vector vector : result.columns) {
      vector.reset(0); // drops the borrowed bytes
    }
  }

  @Override
  public boolean satisfied() {
    return limit == 0 || super.satisfied();
  }
}

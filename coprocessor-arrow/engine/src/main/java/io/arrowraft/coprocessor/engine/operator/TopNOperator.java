package io.arrowraft.coprocessor.engine.operator;

import io.arrowraft.coprocessor.engine.condition.ScanCondition;
import io.arrowraft.coprocessor.engine.expression.Evaluator;
import io.arrowraft.coprocessor.engine.expression.Expressions;
import io.arrowraft.coprocessor.engine.memory.MemoryBudget;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.Expression.ColumnReference;
import io.arrowraft.coprocessor.plan.SortKey;
import io.arrowraft.table.DataType;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps the first rows of an order. Rows gather in a store of twice the size that is wanted; when
 * it is full it is sorted and the second half dropped. Where memory is short the first rows so far
 * are handed on; of later ones only those count that come before the last of them.
 */
public final class TopNOperator extends PhysicalOperator {
  private static final long SORT_BYTES = 24;
  private static final int SHRINK_ROWS_MIN = 64;

  private final List<SortKey> keys;
  private final List<Evaluator> keyEvaluators;
  private final int wanted;
  private final MemoryBudget.Share memory;
  private final long bytesMin;
  private final int capacity;
  private Vector[] rows;
  private Vector[] keyRows;
  private int count;
  // The keys of one row. There are as many rows as are wanted up to it; null if not yet.
  private Vector[] bar;
  private int[] drainOrder;
  private int drained;
  private final RowBatch result;

  public TopNOperator(
      List<SortKey> keys,
      List<Evaluator> keyEvaluators,
      int wanted,
      List<DataType> types,
      MemoryBudget budget,
      PhysicalOperator next) {
    super(next);
    this.keys = keys;
    this.keyEvaluators = keyEvaluators;
    this.wanted = wanted;
    capacity = Math.max(2 * wanted, RowBatch.ROWS_MAX);
    rows = vectors(types);
    keyRows = vectors(keys.stream().map(key -> key.expression().type()).toList());
    memory = budget.new Share();
    bytesMin = heapBytes();
    budget.need(bytesMin);
    result = new RowBatch(types.size());
    for (int i = 0; i < types.size(); i++) {
      result.columns[i] = Vector.of(types.get(i));
    }
  }

  private static Vector[] emptied(Vector[] vectors) {
    return vectors(Arrays.stream(vectors).map(vector -> vector.type).toList());
  }

  private static Vector[] vectors(List<DataType> types) {
    Vector[] vectors = types.stream().map(Vector::of).toArray(Vector[]::new);
    for (Vector vector : vectors) {
      vector.reserve(RowBatch.ROWS_MAX);
    }
    return vectors;
  }

  private Stream<Vector> kept() {
    return Stream.concat(Arrays.stream(rows), Arrays.stream(keyRows));
  }

  /** With what sorting needs: a number for each row, and a place for it. */
  private long heapBytes() {
    return kept().mapToLong(Vector::heapBytes).sum()
        + SORT_BYTES * Math.max(count, RowBatch.ROWS_MAX);
  }

  @Override
  public boolean makeRoom() {
    int after = count + RowBatch.ROWS_MAX;
    if (count >= 2 * wanted && bytesToMakeRoom(after) > 0) {
      shrink(); // rows that cannot win leave before there is more memory for others
      after = count + RowBatch.ROWS_MAX;
    }
    long bytes = bytesToMakeRoom(after);
    if (count > 0 && (memory.isShort() || (bytes > 0 && !memory.tryTake(bytes)))) {
      return false;
    }
    int rowsAfter = after;
    kept().forEach(vector -> vector.makeRoom(rowsAfter));
    account();
    return super.makeRoom();
  }

  private long bytesToMakeRoom(int rowsAfter) {
    return kept().mapToLong(vector -> vector.bytesToMakeRoom(rowsAfter)).sum();
  }

  @Override
  public void accept(RowBatch batch) {
    if (wanted == 0) {
      return;
    }
    Vector[] batchKeys = new Vector[keys.size()];
    for (int k = 0; k < batchKeys.length; k++) {
      batchKeys[k] = keyEvaluators.get(k).evaluate(batch);
      batchKeys[k].raiseErrors(batch.count);
    }
    for (int row = 0; row < batch.count; row++) {
      if (bar != null && compare(batchKeys, row, bar, 0) >= 0) {
        continue;
      }
      append(rows, batch.columns, row);
      append(keyRows, batchKeys, row);
      count++;
      if (count == capacity) {
        shrink();
      }
    }
    if (count >= Math.max(2 * wanted, SHRINK_ROWS_MIN)) {
      shrink(); // the sooner the bar rises, the fewer rows the scan decodes
    }
    account();
  }

  @Override
  public Optional<ScanCondition> dynamicFilter() {
    if (wanted == 0
        || keys.isEmpty()
        || !(keys.get(0).expression() instanceof ColumnReference column)
        || keys.stream().anyMatch(key -> Expressions.canFail(key.expression()))) {
      return Optional.empty();
    }
    return Optional.of(
        new TopNThreshold(keys, column.index(), wanted, () -> bar == null ? null : bar[0]));
  }

  private void append(Vector[] targets, Vector[] sources, int row) {
    for (int c = 0; c < targets.length; c++) {
      targets[c].reserve(count + 1);
      targets[c].copyRow(count, sources[c], row);
    }
  }

  private void account() {
    memory.settle(Math.max(0, heapBytes() - bytesMin));
  }

  /** Keeps the first {@link #wanted} rows of the order. */
  private void shrink() {
    int[] order = first();
    memory.take(heapBytes() * order.length / count); // both are there for a moment
    rows = taken(rows, order);
    keyRows = taken(keyRows, order);
    count = order.length;
  }

  private static Vector[] taken(Vector[] vectors, int[] order) {
    Vector[] result = new Vector[vectors.length];
    for (int c = 0; c < vectors.length; c++) {
      result[c] = Vector.of(vectors[c].type);
      result[c].reserve(Math.max(order.length, RowBatch.ROWS_MAX));
      for (int i = 0; i < order.length; i++) {
        result[c].copyRow(i, vectors[c], order[i]);
      }
    }
    return result;
  }

  /** The places of the first {@link #wanted} rows, in order. */
  private int[] first() {
    int[] order = sorted();
    if (order.length < wanted) {
      return order;
    }
    int[] first = Arrays.copyOf(order, wanted);
    bar = new Vector[keyRows.length];
    for (int k = 0; k < bar.length; k++) {
      bar[k] = Vector.of(keyRows[k].type);
      bar[k].reserve(1);
      bar[k].copyRow(0, keyRows[k], first[wanted - 1]);
    }
    return first;
  }

  private int[] sorted() {
    Integer[] order = new Integer[count];
    Arrays.setAll(order, i -> i);
    Comparator<Integer> comparator = (a, b) -> compare(keyRows, a, keyRows, b);
    Arrays.sort(order, comparator);
    return Arrays.stream(order).mapToInt(Integer::intValue).toArray();
  }

  private int compare(Vector[] left, int a, Vector[] right, int b) {
    for (int k = 0; k < left.length; k++) {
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
      drainOrder = wanted == 0 ? new int[0] : first();
    }
    int batch = Math.min(RowBatch.ROWS_MAX, drainOrder.length - drained);
    if (batch > 0) {
      int[] positions = Arrays.copyOfRange(drainOrder, drained, drained + batch);
      for (int c = 0; c < rows.length; c++) {
        result.columns[c].gather(rows[c], positions, batch);
      }
      result.count = batch;
      drained += batch;
      next.accept(result);
    }
    if (drained < drainOrder.length) {
      return true;
    }
    begin();
    return false;
  }

  /** Without any row; the bar stays, since the rows that it stands for have been handed on. */
  private void begin() {
    rows = emptied(rows);
    keyRows = emptied(keyRows);
    count = 0;
    drainOrder = null;
    drained = 0;
    memory.release();
  }

  @Override
  public boolean satisfied() {
    return wanted == 0 || super.satisfied();
  }
}

package io.arrowraft.coprocessor.engine.join;

import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;
import io.arrowraft.coprocessor.engine.expression.Evaluator;
import io.arrowraft.coprocessor.engine.expression.ExpressionCompiler;
import io.arrowraft.coprocessor.engine.expression.Expressions;
import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.memory.RowFootprint;
import io.arrowraft.coprocessor.engine.operator.PhysicalOperator;
import io.arrowraft.coprocessor.engine.vector.CodeMap;
import io.arrowraft.coprocessor.engine.vector.Filters;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.JoinType;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.table.DataType;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Probes a {@link JoinTable}. For each input batch, it first lists the pairs of rows with equal
 * keys, one output batch at a time, and filters them by the residual condition. Then it emits the
 * probe rows that the join type returns without a partner.
 */
public final class HashJoinOperator extends PhysicalOperator {
  private final JoinType type;
  private final JoinTable table;
  private final int probeWidth;
  private final int[] keyColumns;
  private final int[] outputs;
  private final WorkMeter meter;
  private final List<RowFootprint> footprints;

  /** Null if the join has no residual condition. */
  private final Evaluator residual;

  private final int[] residualColumns;
  private final boolean buildHasNullKey;
  private final Vector[] keys;
  private final CodeMap partnersByCode;

  /** The probe columns followed by the build columns, of which only the needed ones are filled. */
  private final RowBatch pairs;

  private final RowBatch result;
  private final int[] probeRows;
  private final int[] buildRows;
  private final int[] kept;

  /** For each probe row, the next build row to pair it with. */
  private final int[] cursors;

  private final boolean[] matched;

  /** The batch whose output is incomplete, or null. */
  private RowBatch input;

  /** The first probe row that may have more pairs. */
  private int pairing;

  /** The first probe row that has not been considered for output without a partner. */
  private int finishing;

  private int rowsMax;

  /**
   * Creates the operator.
   *
   * @param resultFootprint the working memory that later steps need for a row
   */
  public HashJoinOperator(
      PlanStep.HashJoin join,
      List<DataType> inputTypes,
      JoinTable table,
      ExpressionCompiler compiler,
      RowFootprint resultFootprint,
      PhysicalOperator next) {
    super(next);
    this.table = table;
    type = join.type();
    probeWidth = inputTypes.size();
    keyColumns = join.probeKeys().stream().mapToInt(Integer::intValue).toArray();
    outputs = join.outputs().stream().mapToInt(Integer::intValue).toArray();
    meter = compiler.meter();
    footprints =
        Stream.concat(Stream.of(resultFootprint), join.residual().map(RowFootprint::of).stream())
            .toList();
    residual = join.residual().map(compiler::compile).orElse(null);
    residualColumns = join.residual().map(Expressions::columnsOf).orElse(new int[0]);
    buildHasNullKey =
        join.build().keys().stream().anyMatch(key -> table.rows().column(key).hasNulls);
    keys = new Vector[keyColumns.length];
    HeapAllocator memory = compiler.memory();
    partnersByCode = new CodeMap(memory);
    pairs = RowBatch.of(join.pairColumns(inputTypes), memory);
    result = new RowBatch(outputs.length);
    probeRows = memory.ints(RowBatch.ROWS_MAX);
    buildRows = memory.ints(RowBatch.ROWS_MAX);
    kept = memory.ints(RowBatch.ROWS_MAX);
    cursors = memory.ints(RowBatch.ROWS_MAX);
    matched = memory.resize(new boolean[0], RowBatch.ROWS_MAX);
  }

  @Override
  public void accept(RowBatch batch) {
    input = batch;
    int count = batch.count;
    long rowBytes = table.longestRowBytes();
    for (int c = 0; c < probeWidth; c++) {
      rowBytes += JoinTable.longestBytes(batch.resolved(c), count);
    }
    rowsMax = RowBatch.ROWS_MAX;
    for (RowFootprint footprint : footprints) {
      while (!footprint.fits(rowsMax, rowsMax * rowBytes)) {
        rowsMax /= 2;
      }
    }
    Arrays.setAll(keys, k -> batch.columns[keyColumns[k]]);
    table.find(keys, count, cursors, partnersByCode, meter);
    finishing = type == JoinType.INNER ? count : 0;
    if (residual != null || type.returnsBuildColumns()) {
      pairing = 0;
      Arrays.fill(matched, 0, count, false);
    } else {
      pairing = count;
      boolean nullsMatch = type == JoinType.NULL_AWARE_ANTI && table.rows().count() > 0;
      for (int row = 0; row < count; row++) {
        matched[row] =
            cursors[row] != JoinTable.NONE
                || (nullsMatch && (buildHasNullKey || keys[0].isNull(row)));
      }
    }
    advance();
  }

  @Override
  public boolean hasPendingRows() {
    return input != null || super.hasPendingRows();
  }

  @Override
  public void resume() {
    if (super.hasPendingRows()) {
      super.resume();
    } else {
      advance();
    }
  }

  private void advance() {
    int count = input.count;
    boolean paired = pairing < count;
    int rows = paired ? nextPairs() : nextWithoutPartner();
    if (paired && !type.returnsBuildColumns()) {
      rows = 0;
    }
    if (rows > 0) {
      fillResult(rows, paired);
    }
    if (pairing == count && finishing == count) {
      input = null;
    }
    if (rows > 0) {
      next.accept(result);
    }
  }

  /** Lists the next matching pairs in {@link #probeRows} and {@link #buildRows}. */
  private int nextPairs() {
    int count = table.hasUniqueKeys() ? pairWithOnlyPartners() : pairAlongChains();
    if (residual != null && count > 0) {
      count = filterPairs(count);
    }
    for (int i = 0; type != JoinType.INNER && i < count; i++) {
      matched[probeRows[i]] = true;
    }
    return count;
  }

  private int pairWithOnlyPartners() {
    int end = Math.min(input.count, pairing + rowsMax);
    int count = 0;
    for (int row = pairing; row < end; row++) {
      probeRows[count] = row;
      buildRows[count] = cursors[row];
      count += ~cursors[row] >>> 31; // Branch-free: adds 0 for NONE, which is negative.
    }
    pairing = end;
    return count;
  }

  private int pairAlongChains() {
    boolean needsAll = type.returnsBuildColumns();
    int[] chains = table.next;
    int count = 0;
    int row = pairing;
    while (row < input.count && count < rowsMax) {
      int partner = !needsAll && matched[row] ? JoinTable.NONE : cursors[row];
      for (; partner != JoinTable.NONE && count < rowsMax; partner = chains[partner]) {
        probeRows[count] = row;
        buildRows[count++] = partner;
      }
      if (partner == JoinTable.NONE) {
        row++;
      } else {
        cursors[row] = partner;
      }
    }
    pairing = row;
    return count;
  }

  private int filterPairs(int count) {
    for (int column : residualColumns) {
      gather(column, count);
    }
    pairs.count = count;
    int passed = Filters.passing(residual.evaluate(pairs), count, kept);
    for (int i = 0; i < passed; i++) {
      probeRows[i] = probeRows[kept[i]];
      buildRows[i] = buildRows[kept[i]];
    }
    return passed;
  }

  private int nextWithoutPartner() {
    boolean wanted = type == JoinType.SEMI;
    int count = 0;
    for (; finishing < input.count && count < rowsMax; finishing++) {
      probeRows[count] = finishing;
      count += matched[finishing] == wanted ? 1 : 0;
    }
    return count;
  }

  private void fillResult(int count, boolean paired) {
    // A join along a foreign key often returns each probe row once, so its columns need no copy.
    boolean unchanged = count == input.count;
    for (int i = 0; unchanged && i < count; i++) {
      unchanged = probeRows[i] == i;
    }
    for (int c = 0; c < outputs.length; c++) {
      int column = outputs[c];
      if (column < probeWidth && unchanged) {
        result.columns[c] = input.columns[column];
      } else if (column < probeWidth || paired) {
        result.columns[c] = gather(column, count);
      } else {
        Vector nulls = pairs.columns[column];
        nulls.reset(count);
        for (int row = 0; row < count; row++) {
          nulls.markNull(row);
        }
        result.columns[c] = nulls;
      }
    }
    result.count = count;
  }

  private Vector gather(int column, int count) {
    Vector target = pairs.columns[column];
    if (column < probeWidth) {
      target.gather(input.columns[column], probeRows, count);
    } else {
      table.gather(column - probeWidth, buildRows, count, target);
    }
    return target;
  }
}

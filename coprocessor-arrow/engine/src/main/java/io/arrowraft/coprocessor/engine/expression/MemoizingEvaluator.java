package io.arrowraft.coprocessor.engine.expression;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;
import java.util.function.Supplier;

/**
 * Evaluates a {@link UnaryFunction} once for each distinct value of its operand: an entry of a
 * dictionary, or a number such as a date. A value is evaluated when a row first has it. An entry
 * that no row reaches therefore costs nothing and raises no error.
 *
 * <p>It evaluates every row instead if the operand is a string without a dictionary, if its values
 * rarely repeat, or if memory is short. Results do not depend on that choice, because all functions
 * of a plan are deterministic.
 */
final class MemoizingEvaluator implements Evaluator {
  /** An execution with at most this many rows does not create a cache. */
  private static final int UNCACHED_ROWS = 16;

  /** A cache that fills up with fewer lookups per miss has cost more than it has saved. */
  private static final int LOOKUPS_PER_MISS_MIN = 2;

  /** After that, this many rows bypass the cache for each row that used it. */
  private static final int BYPASS_FACTOR = 64;

  private final Evaluator operand;
  private final Evaluator bodyPerRow;
  private final Supplier<ResultCache> cacheFactory;
  private final HeapAllocator memory;
  private final RowBatch operandBatch = new RowBatch(1);

  /** Null until it is first needed. */
  private ResultCache cache;

  private long rowsToBypass = UNCACHED_ROWS;

  /**
   * @param operand may return unresolved codes
   */
  MemoizingEvaluator(
      Evaluator operand,
      Evaluator bodyPerRow,
      Supplier<ResultCache> cacheFactory,
      HeapAllocator memory) {
    this.operand = operand;
    this.bodyPerRow = bodyPerRow;
    this.cacheFactory = cacheFactory;
    this.memory = memory;
  }

  @Override
  public Vector evaluate(RowBatch batch) {
    Vector values = operand.evaluate(batch);
    if (cache != null && (cache.mustBeCleared() || memory.isUnderPressure())) {
      evict();
    }
    rowsToBypass -= batch.count;
    if (!shouldUseCache(values)) {
      operandBatch.columns[0] = values;
      operandBatch.count = batch.count;
      return bodyPerRow.evaluate(operandBatch);
    }
    if (cache == null) {
      cache = cacheFactory.get();
    }
    return cache.resultsFor(values, batch.count);
  }

  private boolean shouldUseCache(Vector values) {
    return rowsToBypass < 0
        && DistinctValues.supports(values)
        && !values.hasErrorsOrWarnings()
        && !memory.isUnderPressure();
  }

  private void evict() {
    if (cache.lookups() < (long) LOOKUPS_PER_MISS_MIN * cache.misses()) {
      rowsToBypass = BYPASS_FACTOR * cache.lookups();
    }
    cache.clear();
  }
}

package io.arrowraft.coprocessor.engine.expression;

import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;
import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.engine.vector.Dictionary;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;
import java.util.List;

/**
 * The results of a function for the operand values that have occurred, with their NULL and error
 * marks. String results are the entries of a dictionary, so they are returned encoded.
 */
final class ResultCache {
  /** Enough for the days of 22 years, and small enough for the CPU's second-level cache. */
  private static final int NUMBERS_MAX = 1 << 13;

  private static final int STRING_BYTES_MAX = 3 << 20;

  private final Evaluator body;
  private final HeapAllocator memory;
  private final DistinctValues operands;
  private final RowBatch newOperands;
  private final Vector output;

  /** The result for each id of {@link #operands}. */
  private Vector results;

  /** A view of {@link #results}; null unless they are strings. */
  private Dictionary dictionary;

  private long lookups;

  ResultCache(UnaryFunction function, Evaluator body, HeapAllocator memory, WorkMeter meter) {
    this.body = body;
    this.memory = memory;
    operands = new DistinctValues(memory, meter);
    newOperands = RowBatch.of(List.of(function.operand().type()), memory);
    output = Vector.of(function.body().type(), memory);
    createResults();
  }

  private void createResults() {
    results = Vector.of(output.type, memory);
    dictionary = results instanceof BytesVector strings ? new Dictionary(strings, 0) : null;
  }

  /**
   * Returns the result for each row, and evaluates the function only for new values. A vector with
   * another dictionary clears the cache.
   *
   * @param values a vector that {@link DistinctValues#supports} accepts, without errors or warnings
   */
  Vector resultsFor(Vector values, int count) {
    if (!operands.recognizes(values)) {
      clear();
    }
    lookups += count;
    newOperands.count = operands.assignIds(values, count);
    if (newOperands.count > 0) {
      newOperands.columns[0].gather(values, operands.newRows(), newOperands.count);
      append(body.evaluate(newOperands), newOperands.count);
    }
    if (output instanceof BytesVector strings) {
      dictionary.growTo(operands.size());
      strings.gatherEntries(dictionary, operands.ids(), count);
    } else {
      output.gather(results, operands.ids(), count);
    }
    return output;
  }

  private void append(Vector newResults, int count) {
    int firstId = operands.size() - count;
    results.reserve(operands.size());
    results.copyRows(firstId, newResults, count);
  }

  /**
   * Returns whether the cache is full, or has messages of errors or warnings, whose memory is
   * reserved only for one batch. A dictionary limits its own number of values.
   */
  boolean mustBeCleared() {
    return results.hasErrorsOrWarnings()
        || (newOperands.columns[0] instanceof LongVector && operands.size() >= NUMBERS_MAX)
        || (results instanceof BytesVector strings && strings.ownBytes() >= STRING_BYTES_MAX);
  }

  /** Returns the number of rows since the cache was last cleared. */
  long lookups() {
    return lookups;
  }

  /** Returns the number of those rows for which the function was evaluated. */
  int misses() {
    return operands.size();
  }

  /** Discards the results and releases their memory. */
  void clear() {
    if (lookups > 0) {
      lookups = 0;
      operands.clear();
      output.reset(0);
      results.free();
      createResults();
    }
  }
}

package io.arrowraft.coprocessor.engine.aggregate;

import io.arrowraft.coprocessor.engine.expression.Evaluator;
import io.arrowraft.coprocessor.engine.expression.ExpressionCompiler;
import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.GroupFilter;
import java.util.List;
import java.util.stream.IntStream;

/** Applies a {@link GroupFilter} to the output of an aggregation whose input is in key order. */
final class CompleteGroupFilter {
  private final Evaluator condition;

  /** The offsets of the prefix's words within a group key. Key columns are never NULL. */
  private final int[] prefixWords;

  private final int width;
  private final boolean[] complete;
  private final int[] kept;

  /**
   * @param width the number of words in a group key
   */
  CompleteGroupFilter(
      GroupFilter filter,
      List<Expression> groupBy,
      int width,
      ExpressionCompiler compiler,
      HeapAllocator memory) {
    this.width = width;
    condition = compiler.compile(filter.condition());
    int[] starts = new int[groupBy.size() + 1];
    for (int key = 0; key < groupBy.size(); key++) {
      starts[key + 1] = starts[key] + KeyColumn.words(groupBy.get(key).type());
    }
    prefixWords =
        filter.keyPrefix().stream()
            .flatMapToInt(key -> IntStream.range(starts[key], starts[key + 1]))
            .toArray();
    complete = memory.resize(new boolean[0], RowBatch.ROWS_MAX);
    kept = memory.ints(RowBatch.ROWS_MAX);
  }

  /**
   * Records whether an output row holds the entire result of its group. Groups are numbered in the
   * order of their first rows, so the first and the last group have the first and the last prefix.
   *
   * @param parts the number of output rows of the group
   */
  void classify(int row, GroupTable table, int group, int parts) {
    complete[row] =
        parts == 1
            && !samePrefix(table.keys(), group, 0)
            && !samePrefix(table.keys(), group, table.groups() - 1);
  }

  private boolean samePrefix(long[] keys, int group, int other) {
    for (int word : prefixWords) {
      if (keys[group * width + word] != keys[other * width + word]) {
        return false;
      }
    }
    return true;
  }

  /**
   * Removes the complete groups that fail the condition. A group for which the condition raises an
   * error is kept, because the client may never evaluate the condition for it.
   */
  void apply(RowBatch groups) {
    LongVector passes = (LongVector) condition.evaluate(groups);
    int count = 0;
    for (int row = 0; row < groups.count; row++) {
      if (!complete[row] || passes.values[row] != 0 || passes.errorAt(row) != 0) {
        kept[count++] = row;
      }
    }
    for (Vector column : groups.columns) {
      column.keep(kept, count);
    }
    groups.count = count;
  }
}

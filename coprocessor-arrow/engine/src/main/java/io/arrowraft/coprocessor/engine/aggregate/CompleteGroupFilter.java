package io.arrowraft.coprocessor.engine.aggregate;

import io.arrowraft.coprocessor.engine.expression.Evaluator;
import io.arrowraft.coprocessor.engine.expression.ExpressionCompiler;
import io.arrowraft.coprocessor.engine.group.GroupKeys;
import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.GroupFilter;

/** Applies a {@link GroupFilter} to the output of an aggregation whose input is in key order. */
final class CompleteGroupFilter {
  private final Evaluator condition;

  /** The indexes of the group keys that are a prefix of the primary key. */
  private final int[] prefixKeys;

  private final boolean[] complete;
  private final int[] kept;

  CompleteGroupFilter(GroupFilter filter, ExpressionCompiler compiler, HeapAllocator memory) {
    condition = compiler.compile(filter.condition());
    prefixKeys = filter.keyPrefix().stream().mapToInt(Integer::intValue).toArray();
    complete = memory.resize(new boolean[0], RowBatch.ROWS_MAX);
    kept = memory.ints(RowBatch.ROWS_MAX);
  }

  /**
   * Records whether an output row holds the entire result of its group. Groups are numbered in the
   * order of their first rows, so the first and the last group have the first and the last prefix.
   *
   * @param parts the number of output rows of the group
   */
  void classify(int row, GroupKeys keys, int group, int parts) {
    complete[row] =
        parts == 1 && !samePrefix(keys, group, 0) && !samePrefix(keys, group, keys.groups() - 1);
  }

  private boolean samePrefix(GroupKeys keys, int group, int other) {
    for (int key : prefixKeys) {
      if (!keys.haveSameKey(key, group, other)) {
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
      if (!complete[row] || passes.values[row] != 0 || passes.hasErrorOrWarningAt(row)) {
        kept[count++] = row;
      }
    }
    for (Vector column : groups.columns) {
      column.keep(kept, count);
    }
    groups.count = count;
  }
}

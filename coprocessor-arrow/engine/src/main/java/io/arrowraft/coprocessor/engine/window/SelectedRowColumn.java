package io.arrowraft.coprocessor.engine.window;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.BufferedRows;
import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.Expression;

/** A function that returns the value of one row of its frame. It stores only that row's number. */
abstract class SelectedRowColumn implements AnalyticColumn {
  /** Stands for a row that does not exist, and gives NULL. */
  static final int NO_ROW = -1;

  /** The selected input row for each position. */
  final int[] selected;

  private final Vector values;

  SelectedRowColumn(Expression.ColumnReference value, BufferedRows input, HeapAllocator memory) {
    values = input.column(value.index());
    selected = memory.ints(input.count());
  }

  @Override
  public final void read(int firstPosition, int count, Vector target) {
    target.reset(count);
    for (int i = 0; i < count; i++) {
      int row = selected[firstPosition + i];
      if (row == NO_ROW || values.isNull(row)) {
        target.markNull(i);
      } else if (values instanceof BytesVector strings) {
        borrow(strings, row, (BytesVector) target, i);
      } else {
        target.copyValue(i, values, row);
      }
    }
  }

  /** A copy would repeat the string of {@code MAX(note) OVER ()} for each row of the batch. */
  private static void borrow(BytesVector source, int sourceRow, BytesVector target, int row) {
    target.borrow(source.data);
    target.starts[row] = source.starts[sourceRow];
    target.lengths[row] = source.lengths[sourceRow];
  }

  /** {@code FIRST_VALUE}, {@code NTH_VALUE}, {@code LAG} and {@code LEAD}. */
  static final class Nth extends SelectedRowColumn {
    private final AnalyticCall.NthValue call;

    Nth(AnalyticCall.NthValue call, BufferedRows input, HeapAllocator memory) {
      super(call.value(), input, memory);
      this.call = call;
    }

    @Override
    public void compute(PartitionCursor cursor) {
      while (cursor.next()) {
        int start = cursor.startOf(call.frame());
        boolean exists = call.number() <= cursor.endOf(call.frame()) - start;
        selected[cursor.position()] = exists ? cursor.rowAt(start + call.number() - 1) : NO_ROW;
      }
    }
  }

  /** {@code LAST_VALUE}. */
  static final class Last extends SelectedRowColumn {
    private final AnalyticFrame frame;

    Last(AnalyticCall.LastValue call, BufferedRows input, HeapAllocator memory) {
      super(call.value(), input, memory);
      frame = call.frame();
    }

    @Override
    public void compute(PartitionCursor cursor) {
      while (cursor.next()) {
        int end = cursor.endOf(frame);
        selected[cursor.position()] = end > cursor.startOf(frame) ? cursor.rowAt(end - 1) : NO_ROW;
      }
    }
  }
}

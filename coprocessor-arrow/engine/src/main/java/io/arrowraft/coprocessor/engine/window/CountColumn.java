package io.arrowraft.coprocessor.engine.window;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.BufferedRows;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.coprocessor.engine.vector.Vector;

/** {@code COUNT} over a frame. */
final class CountColumn implements AnalyticColumn {
  private final AnalyticFrame frame;
  private final Vector values;
  private final long[] counts;

  CountColumn(AnalyticCall.Count call, BufferedRows input, HeapAllocator memory) {
    frame = call.frame();
    values = input.column(call.value().index());
    counts = memory.longs(input.count());
  }

  @Override
  public void compute(PartitionCursor cursor) {
    SlidingFrame current = new SlidingFrame(frame, values);
    while (cursor.next()) {
      counts[cursor.position()] = current.moveTo(cursor);
    }
  }

  @Override
  public void read(int firstPosition, int count, Vector target) {
    target.reset(count);
    System.arraycopy(counts, firstPosition, ((LongVector) target).values, 0, count);
  }
}

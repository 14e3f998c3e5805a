package io.arrowraft.sql.execute.local;

import io.arrowraft.sql.execute.local.access.ScanHints;
import io.arrowraft.sql.execute.local.runtime.BufferMemory;
import io.arrowraft.sql.execute.local.runtime.CatalystBinder;
import io.arrowraft.sql.execute.local.runtime.LocalCursor;
import io.arrowraft.sql.execute.local.runtime.LocalOperator;
import io.arrowraft.sql.execute.local.runtime.LocalRow;
import io.arrowraft.sql.execute.local.runtime.SortComparators;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.SortOrder;

/**
 * Sorts its input, or keeps only its first rows if there is a limit. It passes the rows through if
 * the scan below already returns them in order. The sort is stable.
 */
final class SortOperator extends LocalOperator {
  /** A top-n sort collects at least this many further rows before it discards the excess. */
  private static final int EXCESS_ROWS_MIN = 256;

  private record Keyed(Object[] keys, LocalRow row) {
    long bytes() {
      return BufferMemory.sizeOf(row) + BufferMemory.ENTRY_BYTES + BufferMemory.sizeOf(keys);
    }
  }

  private final LocalOperator input;
  private final ScanHints.Order order;
  private final ScanHints.Limit limit;
  private final Expression[] keys;
  private final Comparator<Keyed> comparator;
  private final BufferMemory memory;

  /**
   * @param hints the hints that the input was compiled with
   */
  SortOperator(LocalOperator input, ScanHints hints, CatalystBinder binder) {
    super(binder.run(), input.output(), List.of(input));
    this.input = input;
    this.order = hints.order();
    this.limit = hints.limit() != null && hints.limit().exact() ? hints.limit() : null;
    this.keys = binder.bind(order.keys().stream().map(SortOrder::child).toList(), input.output());
    Comparator<Object[]> byKeys = SortComparators.of(order.keys());
    this.comparator =
        (first, second) -> {
          run.context().checkCancelled();
          return byKeys.compare(first.keys(), second.keys());
        };
    this.memory = new BufferMemory(run);
    run.onReset(() -> order.status().set(false));
  }

  @Override
  protected LocalCursor start() {
    memory.clear();
    LocalCursor rows = input.open();
    if (order.status().isSatisfied() || keys.length == 0) {
      return rows;
    }
    long kept = limit == null ? Integer.MAX_VALUE : limit.rows().getAsLong();
    List<Keyed> buffer = new ArrayList<>();
    Keyed last = null;
    for (LocalRow row = rows.next(); row != null; row = rows.next()) {
      Keyed keyed = new Keyed(LocalRow.evaluate(keys, row), row);
      if (last == null || comparator.compare(keyed, last) < 0) {
        memory.add(keyed.bytes());
        buffer.add(keyed);
      }
      if (kept > 0 && buffer.size() - kept >= Math.max(kept, EXCESS_ROWS_MIN)) {
        buffer.sort(comparator);
        List<Keyed> excess = buffer.subList((int) kept, buffer.size());
        memory.add(-excess.stream().mapToLong(Keyed::bytes).sum());
        excess.clear();
        last = buffer.get(buffer.size() - 1);
      }
    }
    buffer.sort(comparator);
    Iterator<Keyed> sorted = buffer.iterator();
    return () -> sorted.hasNext() ? sorted.next().row() : null;
  }

  @Override
  public String describe() {
    if (order.status().isSatisfied() || keys.length == 0) {
      return null;
    }
    return (limit == null ? "Sort" : "Top " + limit.rows().getAsLong())
        + " by "
        + run.sql(order.keys());
  }
}

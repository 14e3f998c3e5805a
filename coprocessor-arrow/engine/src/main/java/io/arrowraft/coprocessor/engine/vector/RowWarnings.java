package io.arrowraft.coprocessor.engine.vector;

import io.arrowraft.function.Warning;
import io.arrowraft.function.WarningLog;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * The warnings that computing one value has raised. Like errors, they accompany the value, and are
 * delivered only if an operator uses it: {@code IF(FALSE, 1 / 0, 2)} has none. Immutable.
 */
public sealed interface RowWarnings {
  /** One warning, and the log of its execution. */
  record Single(Warning warning, WarningLog log) implements RowWarnings {}

  /** The warnings of two operands. */
  record Both(RowWarnings earlier, RowWarnings later) implements RowWarnings {}

  /** Adds the warnings to their log, in the order in which they were raised. */
  default void deliver() {
    // A call with thousands of arguments creates a tree that is too deep for recursion.
    Deque<RowWarnings> pending = new ArrayDeque<>(List.of(this));
    while (!pending.isEmpty()) {
      RowWarnings next = pending.pop();
      if (next instanceof Both both) {
        pending.push(both.later());
        pending.push(both.earlier());
      } else if (next instanceof Single single) {
        single.log().add(single.warning());
      }
    }
  }
}

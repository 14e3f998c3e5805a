package io.arrowraft.sql.execute.local.runtime;

import java.util.Iterator;
import java.util.function.Supplier;

/** The rows of an open operator. */
@FunctionalInterface
public interface LocalCursor {
  LocalCursor EMPTY = () -> null;

  /** Returns the next row, or null on every call after the last row. */
  LocalRow next();

  static LocalCursor of(Iterable<LocalRow> rows) {
    Iterator<LocalRow> remaining = rows.iterator();
    return () -> remaining.hasNext() ? remaining.next() : null;
  }

  /**
   * Concatenates cursors.
   *
   * @param parts called when the previous cursor is exhausted; returns null after the last one
   */
  static LocalCursor concat(Supplier<LocalCursor> parts) {
    return new LocalCursor() {
      private LocalCursor current = EMPTY;

      @Override
      public LocalRow next() {
        while (current != null) {
          LocalRow row = current.next();
          if (row != null) {
            return row;
          }
          current = parts.get();
        }
        return null;
      }
    };
  }
}

package io.arrowraft.sql.execute.local.runtime;

import io.arrowraft.client.options.LockWaitPolicy;
import io.arrowraft.keys.Bytes;
import io.arrowraft.table.TableName;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** The stored rows from which a row of a locking read was computed. */
public sealed interface RowOrigin {
  /** A stored row as it was read, or with a null value, a unique key that no row had. */
  record Stored(TableName table, Bytes key, Bytes value, LockWaitPolicy waitPolicy)
      implements RowOrigin {}

  /** The origins of a joined or aggregated row. */
  record Both(RowOrigin first, RowOrigin second) implements RowOrigin {}

  /** Combines two origins, each of which may be null. */
  static RowOrigin both(RowOrigin first, RowOrigin second) {
    return first == null ? second : second == null ? first : new Both(first, second);
  }

  /** Lists the stored rows of an origin, which may be null. */
  static List<Stored> flatten(RowOrigin origin) {
    if (origin == null) {
      return List.of();
    }
    // The origin of an aggregate is as deep as its group is large, which rules out recursion.
    List<Stored> rows = new ArrayList<>(2);
    Deque<RowOrigin> pending = new ArrayDeque<>(4);
    pending.push(origin);
    while (!pending.isEmpty()) {
      RowOrigin next = pending.pop();
      if (next instanceof Both both) {
        pending.push(both.second());
        pending.push(both.first());
      } else {
        rows.add((Stored) next);
      }
    }
    return rows;
  }
}

package io.arrowraft.sql.parser.tree.query;

import java.util.List;
import java.util.stream.Stream;

/** The clauses that can follow any query, as in {@code ORDER BY id LIMIT 10 FOR UPDATE}. */
public record TrailingClauses(
    List<SortItem> orderBy, LimitClause limit, List<LockingClause> locks) {
  public TrailingClauses {
    orderBy = List.copyOf(orderBy);
    locks = List.copyOf(locks);
  }

  public static final TrailingClauses NONE =
      new TrailingClauses(List.of(), LimitClause.NONE, List.of());

  public boolean sortsOrLimits() {
    return !orderBy.isEmpty() || !limit.keepsAllRows();
  }

  /** Returns these clauses, followed by further locking clauses. */
  public TrailingClauses plusLocks(List<LockingClause> more) {
    return new TrailingClauses(
        orderBy, limit, Stream.concat(locks.stream(), more.stream()).toList());
  }
}

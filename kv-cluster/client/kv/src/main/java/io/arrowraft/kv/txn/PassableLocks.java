package io.arrowraft.kv.txn;

import io.arrowraft.proto.kvrpcpb.Context;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * The start timestamps of the transactions whose locks do not block a read at a given timestamp.
 * The read's requests carry them as TiKV's {@code resolved_locks} and {@code committed_locks}.
 *
 * @param resolved transactions that were rolled back or will commit after the read timestamp; their
 *     locks are ignored
 * @param committed transactions that committed at or before the read timestamp; values are read
 *     from their locks
 */
public record PassableLocks(Set<Long> resolved, Set<Long> committed) {
  public static final PassableLocks NONE = new PassableLocks(Set.of(), Set.of());

  public PassableLocks {
    resolved = Collections.unmodifiableSet(new TreeSet<>(resolved));
    committed = Collections.unmodifiableSet(new TreeSet<>(committed));
  }

  static PassableLocks ofResolved(long startTs) {
    return new PassableLocks(Set.of(startTs), Set.of());
  }

  static PassableLocks ofCommitted(long startTs) {
    return new PassableLocks(Set.of(), Set.of(startTs));
  }

  boolean contains(long startTs) {
    return resolved.contains(startTs) || committed.contains(startTs);
  }

  /**
   * Returns the union of these transactions and {@code others}, which must belong to the same read.
   */
  public PassableLocks and(PassableLocks others) {
    return new PassableLocks(union(resolved, others.resolved), union(committed, others.committed));
  }

  private static Set<Long> union(Set<Long> some, Set<Long> others) {
    Set<Long> all = new TreeSet<>(some);
    all.addAll(others);
    return all;
  }

  /** Returns the request context with these transactions added. */
  public Context addTo(Context context) {
    return resolved.isEmpty() && committed.isEmpty()
        ? context
        : context.toBuilder().addAllResolvedLocks(resolved).addAllCommittedLocks(committed).build();
  }
}

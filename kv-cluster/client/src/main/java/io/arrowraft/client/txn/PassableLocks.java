package io.arrowraft.client.txn;

import io.arrowraft.proto.kvrpcpb.Context;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * The transactions whose locks do not stop a read at one timestamp, by start timestamp. Its
 * requests carry them, as TiKV's {@code resolved_locks} and {@code committed_locks}.
 *
 * @param resolved rolled back, or committing after the read: their locks are ignored
 * @param committed committed at or before the read: the values of their locks are read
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

  /** These and others of the same read. */
  public PassableLocks and(PassableLocks others) {
    return new PassableLocks(union(resolved, others.resolved), union(committed, others.committed));
  }

  private static Set<Long> union(Set<Long> some, Set<Long> others) {
    Set<Long> all = new TreeSet<>(some);
    all.addAll(others);
    return all;
  }

  /** The context of a request that passes them. */
  public Context addTo(Context context) {
    return resolved.isEmpty() && committed.isEmpty()
        ? context
        : context.toBuilder().addAllResolvedLocks(resolved).addAllCommittedLocks(committed).build();
  }
}

package io.arrowraft.raft;

import io.arrowraft.runtime.TimeSource;

/**
 * A thread-safe view of the leader lease, which guarantees that this replica is the leader. To read
 * under the lease, check it, take a snapshot of the data, and check it again. The second check is
 * essential, because the process may have been paused in between.
 */
public final class LeaderLease {
  private record Grant(long term, long untilNanos) {}

  private static final Grant NONE = new Grant(0, 0);

  private final TimeSource time;
  private volatile Grant grant = NONE;
  private volatile boolean used;

  /** The commit index. Updated before any other replica can learn of it. */
  private volatile long committed;

  private volatile long applied;

  LeaderLease(TimeSource time) {
    this.time = time;
  }

  /**
   * Returns the term for which this replica holds a valid lease, or 0 if it holds none. A lease
   * requires that an entry of that term has been applied.
   */
  public long term() {
    Grant current = grant;
    if (!used) {
      used = true;
    }
    return current.term() != 0 && time.nanos() - current.untilNanos() < 0 ? current.term() : 0;
  }

  /**
   * Returns the term of the lease even if it has expired, or 0 if it was revoked. Unlike {@link
   * #term}, it does not keep the group from hibernating.
   */
  public long lastTerm() {
    return grant.term();
  }

  /** Returns the remaining lease time in nanoseconds, or 0 if there is no lease. */
  public long remainingNanos() {
    Grant current = grant;
    return current.term() == 0 ? 0 : Math.max(0, current.untilNanos() - time.nanos());
  }

  /**
   * Returns whether this leader has applied all committed entries. A linearizable read needs this
   * check, because a follower may apply an entry and expose it to readers before the leader does.
   */
  public boolean coversCommitted() {
    return committed <= applied;
  }

  /** Returns the commit index. */
  public long commitIndex() {
    return committed;
  }

  void committed(long index) {
    committed = index;
  }

  void applied(long index) {
    applied = index;
  }

  /** Returns whether the lease has been checked since the previous call, and resets the flag. */
  boolean takeUsed() {
    boolean was = used;
    if (was) {
      used = false;
    }
    return was;
  }

  void grant(long term, long untilNanos) {
    grant = new Grant(term, untilNanos);
  }

  void revoke() {
    grant = NONE;
  }
}

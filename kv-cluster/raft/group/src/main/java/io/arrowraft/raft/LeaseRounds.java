package io.arrowraft.raft;

import io.arrowraft.raft.core.RaftRole;
import io.arrowraft.raft.core.Ready;
import java.util.ArrayDeque;

/** Derives the leader lease from acknowledged heartbeat rounds. */
final class LeaseRounds {
  private static final int ROUNDS_MAX = 128;

  private record Sent(long round, long atNanos) {}

  private final LeaderLease lease;
  private final long durationNanos;
  private final ArrayDeque<Sent> sent = new ArrayDeque<>();
  private long term;
  private boolean confirmed;
  private long confirmedAtNanos;
  private boolean appliedInTerm;
  private boolean suspended;

  LeaseRounds(LeaderLease lease, long durationNanos) {
    this.lease = lease;
    this.durationNanos = durationNanos;
  }

  /**
   * Records the rounds started and acknowledged in a Ready, and renews or revokes the lease.
   *
   * @param nowNanos a time taken before any message of this Ready is sent
   */
  void onReady(Ready ready, long nowNanos) {
    if (ready.role() != RaftRole.LEADER || ready.term() != term) {
      reset(ready.term());
    }
    if (ready.role() != RaftRole.LEADER) {
      return;
    }
    if (ready.roundStarted() != 0) {
      sent.addLast(new Sent(ready.roundStarted(), nowNanos));
      if (sent.size() > ROUNDS_MAX) {
        sent.removeFirst();
      }
    }
    if (ready.leaseRound() == 0) {
      confirmed = false;
      lease.revoke();
      return;
    }
    while (!sent.isEmpty() && sent.peekFirst().round() <= ready.leaseRound()) {
      confirmedAtNanos = sent.removeFirst().atNanos();
      confirmed = true;
    }
    publish();
  }

  private void reset(long newTerm) {
    term = newTerm;
    sent.clear();
    confirmed = false;
    appliedInTerm = false;
    lease.revoke();
  }

  /**
   * Enables the lease once an entry of the current term is applied, at which point the state
   * machine contains all previously acknowledged writes.
   */
  void onAppliedInTerm(long appliedTerm) {
    if (appliedTerm == term && !appliedInTerm) {
      appliedInTerm = true;
      publish();
    }
  }

  boolean hasAppliedInTerm() {
    return appliedInTerm;
  }

  void suspend(boolean on) {
    suspended = on;
    if (on) {
      lease.revoke();
    } else {
      publish();
    }
  }

  /**
   * Revokes the lease and discards all rounds sent so far, because leadership may now move at any
   * time.
   */
  void invalidate() {
    sent.clear();
    confirmed = false;
    lease.revoke();
  }

  private void publish() {
    if (confirmed && appliedInTerm && !suspended && durationNanos > 0) {
      lease.grant(term, confirmedAtNanos + durationNanos);
    }
  }
}

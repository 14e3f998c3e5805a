package io.arrowraft.pd.replication;

import io.arrowraft.raft.core.RaftStatus;

/**
 * A point-in-time view of the Raft group from one member.
 *
 * @param self this member's id
 * @param status Raft status; includes replication progress only on the leader
 */
public record GroupView(long self, RaftStatus status) {
  /** Returns the leader's id, or 0 if it is unknown. */
  public long leader() {
    return status.leaderId();
  }

  public boolean leads() {
    return status.leaderId() == self;
  }

  /** Returns the last committed entry that a peer has acknowledged; 0 unless this is the leader. */
  public long acknowledgedBy(long peer) {
    return status.peers().stream()
        .filter(p -> p.peer() == peer)
        .mapToLong(p -> Math.min(p.match(), status.committed()))
        .max()
        .orElse(0);
  }

  /** Returns whether a peer was recently active and lags by at most {@code lag} entries. */
  public boolean hasCaughtUp(long peer, long lag) {
    return status.peers().stream()
        .anyMatch(p -> p.peer() == peer && p.active() && status.lastIndex() - p.match() <= lag);
  }
}

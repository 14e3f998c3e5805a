package io.arrowraft.raft.core;

import java.util.TreeMap;

/**
 * Transfers leadership to a chosen peer (Raft dissertation, section 3.10) and tracks when a
 * transfer makes the leader lease unsafe.
 */
final class LeaderTransfer {
  private final NodeState state;
  private final Replication replication;
  private long target;

  /**
   * Peers that may still act on a {@link Message.TimeoutNow}, mapped to the heartbeat round in that
   * message.
   */
  private final TreeMap<Long, Long> pendingTimeoutNow = new TreeMap<>();

  LeaderTransfer(NodeState state, Replication replication) {
    this.state = state;
    this.replication = replication;
  }

  long target() {
    return target;
  }

  /**
   * Returns whether the leader lease is unsafe because a transfer target may start an election.
   * Voters grant votes in such an election even while the lease is valid.
   */
  boolean endangersLease() {
    return target != 0 || !pendingTimeoutNow.isEmpty();
  }

  void reset() {
    target = 0;
    pendingTimeoutNow.clear();
  }

  TransferResult start(long peer) {
    if (!state.isLeader()) {
      return new TransferResult.NotLeader(state.leaderId);
    }
    if (peer == state.self() || !state.tracker.membership().voters().contains(peer)) {
      return new TransferResult.NotEligible(peer);
    }
    if (peer != target) {
      target = peer;
      state.electionElapsed = 0;
      if (!sendIfCaughtUp(peer)) {
        replication.send(peer, true);
      }
    }
    return new TransferResult.Started();
  }

  void onProgress(long peer) {
    if (peer == target) {
      sendIfCaughtUp(peer);
    }
  }

  private boolean sendIfCaughtUp(long peer) {
    if (state.tracker.peer(peer).match() != state.log.lastIndex()) {
      return false;
    }
    pendingTimeoutNow.put(peer, state.round);
    state.messages.add(new Message.TimeoutNow(state.self(), peer, state.term, state.round));
    return true;
  }

  /**
   * Records a heartbeat acknowledgement. A peer that has seen a newer heartbeat round ignores a
   * delayed {@code TimeoutNow}, so that peer can no longer start an election during the lease.
   */
  void onRoundAcknowledgedBy(long peer, long round) {
    Long sentInRound = pendingTimeoutNow.get(peer);
    if (sentInRound != null && round > sentInRound) {
      pendingTimeoutNow.remove(peer);
    }
  }

  void abort() {
    target = 0;
  }

  void onMembershipChanged() {
    if (target != 0 && !state.tracker.membership().voters().contains(target)) {
      abort();
    }
  }
}

package io.arrowraft.raft.core;

import io.arrowraft.raft.core.RaftStatus.PeerMode;

/**
 * Stops the timers of an idle Raft group, similar to quiescence in CockroachDB. Once all followers
 * have caught up, the leader notifies them and stops sending heartbeats, and the followers suspend
 * their election timers. Any activity wakes the affected replica, which then wakes the group: a
 * leader by sending a heartbeat, a follower by notifying its leader. While the group hibernates,
 * the caller must detect leader failure and report it through {@link #leaderLost}.
 *
 * <p>Safety does not depend on hibernation. A hibernating leader's lease expires as usual when its
 * last heartbeat round becomes too old, and a hibernating follower withholds its vote for at least
 * as long as an active one.
 */
final class Hibernation {
  private final NodeState state;
  private final Replication replication;
  private final ReadIndexTracker reads;
  private final LeaderTransfer transfer;

  Hibernation(
      NodeState state, Replication replication, ReadIndexTracker reads, LeaderTransfer transfer) {
    this.state = state;
    this.replication = replication;
    this.reads = reads;
    this.transfer = transfer;
  }

  /**
   * Starts hibernating if this node is the leader, no work is pending and all peers have caught up.
   * Returns whether hibernation started.
   */
  boolean begin() {
    if (state.hibernating || !state.isLeader() || !isIdle()) {
      return false;
    }
    for (long peer : state.tracker.peers().keySet()) {
      if (peer != state.self()) {
        state.messages.add(
            new Message.Hibernate(
                state.self(), peer, state.term, state.log.lastIndex(), state.round));
      }
    }
    state.commitUnsent = false;
    state.hibernating = true;
    return true;
  }

  private boolean isIdle() {
    long last = state.log.lastIndex();
    if (state.log.applied() != last
        || state.log.committed() != last
        || !state.hasCommittedInTerm()
        || state.tracker.membership().isJoint()
        || state.pendingMembershipIndex > last
        || transfer.target() != 0
        || reads.pending() > 0
        || reads.isRoundNeeded()
        || replication.hasUpdates()
        || !state.messages.isEmpty()
        || !state.messagesAfterPersist.isEmpty()) {
      return false;
    }
    for (var each : state.tracker.peers().entrySet()) {
      Progress progress = each.getValue();
      boolean lags = progress.match() != last || progress.mode() != PeerMode.REPLICATE;
      boolean inactive = !state.tracker.isActive(state.self(), each.getKey(), state.ticks);
      if (lags || inactive) {
        return false;
      }
    }
    return true;
  }

  /**
   * Handles the leader's request to hibernate. The follower stays awake if it has seen a newer
   * heartbeat round or its log ends at a different index.
   */
  void onHibernate(Message.Hibernate message) {
    if (message.round() < state.roundSeen || message.index() != state.log.lastIndex()) {
      return;
    }
    // Mark this round as seen, so that a delayed heartbeat does not wake this replica.
    state.roundSeen = message.round();
    state.log.commitTo(message.index());
    state.hibernating = true;
  }

  /** Wakes this replica if the message requires it. Called before the message is handled. */
  void onMessage(Message message) {
    if (state.hibernating && requiresWakeUp(message)) {
      wake(message.from() != state.leaderId);
    }
  }

  private boolean requiresWakeUp(Message message) {
    if (message.term() > state.term) {
      return true;
    }
    if (message.term() < state.term && !(message instanceof Message.PreVoteRequest)) {
      return false;
    }
    if (message instanceof Message.HeartbeatRequest heartbeat) {
      return heartbeat.round() > state.roundSeen;
    }
    if (message instanceof Message.HeartbeatResponse response) {
      return response.round() == 0;
    }
    if (message instanceof Message.AppendResponse response) {
      return response.rejected();
    }
    // These messages may arrive late and require no action, so they do not wake the replica.
    return !(message instanceof Message.Hibernate
        || message instanceof Message.PreVoteResponse
        || message instanceof Message.VoteResponse
        || message instanceof Message.ReadIndexResponse);
  }

  /** Wakes this replica to handle a request. */
  void wake() {
    wake(true);
  }

  private void wake(boolean notifyLeader) {
    if (!state.hibernating) {
      return;
    }
    state.hibernating = false;
    if (state.isLeader()) {
      // Give the hibernating followers a full election timeout to respond.
      state.electionElapsed = 0;
      replication.broadcastHeartbeat();
      reads.onRoundStarted();
    } else if (notifyLeader && state.leaderId != 0) {
      state.messages.add(
          new Message.HeartbeatResponse(state.self(), state.leaderId, state.term, 0));
    }
  }

  /**
   * Wakes this follower because the leader's store is unresponsive or has restarted.
   *
   * @param ticksSlept lower bound on the number of whole tick intervals since hibernation began;
   *     these ticks count toward the period in which this follower must not vote for another
   *     candidate
   */
  void leaderLost(long ticksSlept) {
    if (!state.hibernating || state.isLeader()) {
      return;
    }
    state.hibernating = false;
    state.electionElapsed =
        (int) Math.min(state.options.electionTicks(), state.electionElapsed + ticksSlept);
    // Randomize the timeout so that the followers do not all campaign at the same time.
    state.randomizeElectionTimeout();
  }
}

package io.arrowraft.raft.core;

/**
 * Validates, proposes and applies membership changes. Only one change can be pending at a time, and
 * it takes effect when it is applied.
 */
final class MembershipChanges {
  private final NodeState state;
  private final Replication replication;
  private final ReadIndexTracker reads;
  private final LeaderTransfer transfer;

  MembershipChanges(
      NodeState state, Replication replication, ReadIndexTracker reads, LeaderTransfer transfer) {
    this.state = state;
    this.replication = replication;
    this.reads = reads;
    this.transfer = transfer;
  }

  /** Returns the reason why the leader must not propose this change now, or null if it may. */
  ProposeResult.Rejection validate(MembershipChange change) {
    if (state.pendingMembershipIndex > state.log.applied()) {
      return new ProposeResult.MembershipChangePending(state.pendingMembershipIndex);
    }
    Membership current = state.tracker.membership();
    var problem = current.problemWith(change);
    if (problem.isPresent()) {
      return new ProposeResult.MembershipChangeInvalid(problem.get());
    }
    Membership after = current.after(change);
    if (!after.voters().contains(state.self())) {
      // Only the leader's log is certain to contain the change. If the leader left before the other
      // peers learned of the commit, they would still need its vote, and it would deny that vote
      // because its log is ahead of theirs.
      return new ProposeResult.MembershipChangeInvalid(
          "the leader cannot remove or demote itself; transfer leadership first");
    }
    return losesQuorum(current, after)
        ? new ProposeResult.MembershipChangeLosesQuorum(after)
        : null;
  }

  /**
   * Returns whether the new membership would lack an active quorum. Newly added peers are assumed
   * to be active; existing peers must have responded recently.
   */
  private boolean losesQuorum(Membership current, Membership after) {
    return !Quorum.isActive(
        after,
        peer -> !current.contains(peer) || state.tracker.isActive(state.self(), peer, state.ticks));
  }

  /** Switches to the new membership and returns whether the commit index advanced. */
  boolean apply(Membership changed) {
    state.tracker.adopt(changed, state.log.lastIndex(), state.ticks);
    if (!state.isLeader()) {
      return false;
    }
    // A lease must be backed by a quorum of the current membership. After two changes, the old
    // quorum might no longer intersect the new one.
    state.tracker.clearAckedRounds();
    reads.onMembershipChanged();
    transfer.onMembershipChanged();
    // Trigger a broadcast so that new peers are probed.
    state.commitToSend = true;
    boolean committed = replication.advanceCommit();
    transferIfNotVoter();
    return committed;
  }

  /**
   * Starts a leadership transfer if a change proposed by an earlier leader has removed or demoted
   * this leader. This node remains leader until a voter can take over, because it may be the only
   * replica with the current commit index.
   */
  void transferIfNotVoter() {
    Membership membership = state.tracker.membership();
    if (!state.isLeader() || transfer.target() != 0 || membership.voters().contains(state.self())) {
      return;
    }
    long successor = 0;
    long match = -1;
    for (long voter : membership.voters()) {
      long reached = state.tracker.peer(voter).match();
      if (reached > match && state.tracker.isActive(state.self(), voter, state.ticks)) {
        successor = voter;
        match = reached;
      }
    }
    if (successor != 0) {
      transfer.start(successor);
    }
  }

  /**
   * Proposes leaving the joint state if automatic leave is enabled and the entry that entered the
   * joint state has been applied.
   */
  void leaveJointIfDue() {
    if (state.isLeader()
        && state.tracker.membership().autoLeave()
        && state.tracker.membership().voters().contains(state.self())
        && state.pendingMembershipIndex <= state.log.applied()) {
      propose(MembershipChange.leaveJoint());
    }
  }

  Entry propose(MembershipChange change) {
    Entry entry = replication.append(EntryType.MEMBERSHIP, change.encode());
    state.pendingMembershipIndex = entry.index();
    return entry;
  }
}

package io.arrowraft.raft.core;

import java.util.ArrayDeque;

/**
 * Implements linearizable reads without a log entry (read index; Raft dissertation, section 6.4).
 * The leader records its commit index, then waits until a quorum acknowledges a heartbeat sent
 * after the read arrived.
 */
final class ReadIndexTracker {
  private record Waiting(long from, byte[] context) {}

  private record Confirming(long from, byte[] context, long index, long round) {}

  private final NodeState state;

  /**
   * Reads that wait for the first commit of this term. Until then, the commit index may not cover
   * all writes that an earlier leader acknowledged.
   */
  private final ArrayDeque<Waiting> waitingForCommit = new ArrayDeque<>();

  private final ArrayDeque<Confirming> confirming = new ArrayDeque<>();

  /**
   * Whether reads are waiting for a heartbeat round that has not been sent yet. One round confirms
   * all reads that arrive before the next Ready.
   */
  private boolean roundNeeded;

  ReadIndexTracker(NodeState state) {
    this.state = state;
  }

  void reset() {
    waitingForCommit.clear();
    confirming.clear();
    roundNeeded = false;
  }

  boolean isRoundNeeded() {
    return roundNeeded;
  }

  void onRoundStarted() {
    roundNeeded = false;
    onRoundAcknowledged();
  }

  int pending() {
    return waitingForCommit.size() + confirming.size();
  }

  boolean hasCapacity() {
    return pending() < state.options.pendingReadsMax();
  }

  void add(long from, byte[] context) {
    if (state.hasCommittedInTerm()) {
      confirm(from, context);
    } else {
      waitingForCommit.add(new Waiting(from, context));
    }
  }

  void onCommitted() {
    if (waitingForCommit.isEmpty() || !state.hasCommittedInTerm()) {
      return;
    }
    while (!waitingForCommit.isEmpty()) {
      Waiting read = waitingForCommit.removeFirst();
      confirm(read.from(), read.context());
    }
  }

  private void confirm(long from, byte[] context) {
    if (state.tracker.membership().isSoleVoter(state.self())) {
      release(from, context, state.log.committed());
      return;
    }
    confirming.add(new Confirming(from, context, state.log.committed(), state.round + 1));
    roundNeeded = true;
  }

  void onRoundAcknowledged() {
    long acknowledged = state.tracker.quorumRound(state.self(), state.round);
    while (!confirming.isEmpty() && confirming.peekFirst().round() <= acknowledged) {
      Confirming read = confirming.removeFirst();
      release(read.from(), read.context(), read.index());
    }
  }

  /**
   * Requests a new heartbeat round for the unconfirmed reads, because the acknowledgements so far
   * were counted against the old membership.
   */
  void onMembershipChanged() {
    if (!confirming.isEmpty()) {
      roundNeeded = true;
    }
  }

  private void release(long from, byte[] context, long index) {
    if (from == state.self()) {
      state.readStates.add(new ReadState(index, context));
    } else {
      // The follower can serve the read only after it learns that the index is committed.
      state.commitToSend |= state.commitUnsent;
      state.messages.add(
          new Message.ReadIndexResponse(state.self(), from, state.term, index, context));
    }
  }
}

package io.arrowraft.raft.core;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Collects pending work into a {@link Ready} and tracks the writes in flight. */
final class ReadyIssuer {
  private final NodeState state;
  private final Replication replication;
  private final ReadIndexTracker reads;
  private final LeaderTransfer transfer;
  private final ArrayDeque<Persisted> writes = new ArrayDeque<>();
  private HardState issuedHardState;
  private RaftRole issuedRole = RaftRole.FOLLOWER;
  private long issuedLeader;
  private long issuedRound;
  private long issuedLeaseRound;

  ReadyIssuer(
      NodeState state, Replication replication, ReadIndexTracker reads, LeaderTransfer transfer) {
    this.state = state;
    this.replication = replication;
    this.reads = reads;
    this.transfer = transfer;
    issuedHardState = state.hardState();
  }

  boolean hasReady() {
    return !state.messages.isEmpty()
        || !state.messagesAfterPersist.isEmpty()
        || !state.readStates.isEmpty()
        || reads.isRoundNeeded()
        || replication.hasUpdates()
        || state.role != issuedRole
        || state.leaderId != issuedLeader
        || state.log.hasUnissued()
        || !state.hardState().equals(issuedHardState)
        || state.log.hasCommittedToApply(state.options.applyingBytesMax())
        || leaseRound() != issuedLeaseRound;
  }

  private long leaseRound() {
    return state.isLeader() && !transfer.endangersLease()
        ? state.tracker.quorumRound(state.self(), state.round)
        : 0;
  }

  Ready ready() {
    if (reads.isRoundNeeded()) {
      replication.broadcastHeartbeat();
      reads.onRoundStarted();
    }
    if (replication.hasUpdates()) {
      replication.broadcastUpdates();
    }
    HardState hardState = state.hardState();
    boolean termOrVoteChanged = !hardState.hasSameTermAndVote(issuedHardState);
    Optional<HardState> changedHardState =
        hardState.equals(issuedHardState) ? Optional.empty() : Optional.of(hardState);
    Optional<RaftSnapshot> snapshot = Optional.ofNullable(state.log.issueSnapshot());
    List<Entry> entries = state.log.issueEntries();
    boolean mustSync = termOrVoteChanged || snapshot.isPresent() || !entries.isEmpty();

    List<Message> messages = new ArrayList<>(state.messages);
    List<Message> after = new ArrayList<>(state.messagesAfterPersist);
    if (!mustSync && writes.isEmpty()) {
      // The state that these messages report is already durable, so they can be sent immediately.
      messages.addAll(after);
      after.clear();
    }
    Optional<Persisted> persist = Optional.empty();
    if (mustSync || !after.isEmpty()) {
      persist =
          Optional.of(
              new Persisted(
                  state.term,
                  state.log.lastIndex(),
                  state.log.lastTerm(),
                  snapshot.map(RaftSnapshot::index).orElse(0L)));
      writes.addLast(persist.get());
    }
    List<Entry> committed =
        state.log.issueCommitted(
            state.options.committedBytesMax(), state.options.applyingBytesMax());
    releaseUncommitted(committed);
    long leaseRound = leaseRound();
    Ready ready =
        new Ready(
            state.role,
            state.leaderId,
            state.term,
            changedHardState,
            entries,
            snapshot,
            messages,
            after,
            persist,
            mustSync,
            committed,
            new ArrayList<>(state.readStates),
            state.round > issuedRound ? state.round : 0,
            leaseRound);
    issuedHardState = hardState;
    issuedRole = state.role;
    issuedLeader = state.leaderId;
    issuedRound = state.round;
    issuedLeaseRound = leaseRound;
    state.messages.clear();
    state.messagesAfterPersist.clear();
    state.readStates.clear();
    return ready;
  }

  private void releaseUncommitted(List<Entry> committed) {
    long bytes = 0;
    for (Entry entry : committed) {
      bytes += entry.data().length;
    }
    state.uncommittedBytes = Math.max(0, state.uncommittedBytes - bytes);
  }

  void onPersisted(Persisted write) {
    Persisted oldest = writes.pollFirst();
    if (!write.equals(oldest)) {
      throw new RaftInvariantViolation(
          "Writes must be acknowledged once and in order: got " + write + ", expected " + oldest);
    }
  }
}

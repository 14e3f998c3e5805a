package io.arrowraft.raft.core;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * One replica of a Raft group. Its inputs are messages, ticks, proposals and completion
 * notifications. After any input, call {@link #ready} and process the result for as long as {@link
 * #hasReady} returns true. Messages are routed by {@link MessageDispatch}, and each part of the
 * protocol is implemented in a separate class.
 */
public final class RaftNode {
  private final NodeState state;
  private final Replication replication;
  private final ReadIndexTracker reads;
  private final LeaderTransfer transfer;
  private final Elections elections;
  private final MessageDispatch messages;
  private final MembershipChanges membershipChanges;
  private final Hibernation hibernation;
  private final ReadyIssuer issuer;
  private final MessageValidator check;

  /**
   * Creates a node from its persisted state.
   *
   * @param storage the durable log and state; read by this constructor and during later calls to
   *     this node
   * @param random the source of randomized election timeouts
   */
  public RaftNode(RaftOptions options, RaftStorage storage, RandomGenerator random) {
    state = new NodeState(options, storage, random);
    replication = new Replication(state);
    reads = new ReadIndexTracker(state);
    transfer = new LeaderTransfer(state, replication);
    elections = new Elections(state, replication, reads, transfer);
    membershipChanges = new MembershipChanges(state, replication, reads, transfer);
    hibernation = new Hibernation(state, replication, reads, transfer);
    issuer = new ReadyIssuer(state, replication, reads, transfer);
    messages = new MessageDispatch(state, replication, reads, transfer, elections, hibernation);
    check = new MessageValidator(state);
  }

  /** Advances the logical clock by one tick. */
  public void tick() {
    if (state.hibernating) {
      return;
    }
    state.ticks++;
    state.electionElapsed++;
    if (state.isLeader()) {
      tickLeader();
    } else if (state.electionElapsed >= state.electionTimeout) {
      if (!elections.isPromotable()) {
        return;
      }
      if (!elections.campaign(false)) {
        // Delay the next attempt. Campaigning reads the log to check for an unapplied membership
        // change, which is too expensive to do on every tick.
        state.electionTimeout = state.electionElapsed + state.options.electionTicks();
      }
    }
  }

  private void tickLeader() {
    replication.scheduleCommitNotice();
    state.heartbeatElapsed++;
    if (state.electionElapsed >= state.options.electionTicks()) {
      state.electionElapsed = 0;
      if (!state.tracker.hasActiveQuorum(state.self(), state.ticks)) {
        elections.becomeFollower(state.term, 0);
        return;
      }
      transfer.abort();
      membershipChanges.transferIfNotVoter();
    }
    if (state.heartbeatElapsed >= state.options.heartbeatTicks()) {
      replication.broadcastHeartbeat();
      reads.onRoundStarted();
    }
  }

  /**
   * Handles a message from a peer.
   *
   * @throws IllegalArgumentException if the message is addressed to another peer
   * @throws InvalidRaftMessageException if the message is invalid; the node's state is unchanged
   */
  public void step(Message message) {
    if (message.to() != state.self()) {
      throw new IllegalArgumentException(
          "Peer " + state.self() + " received a message addressed to another peer: " + message);
    }
    check.check(message);
    hibernation.onMessage(message);
    if (elections.admit(message)) {
      messages.dispatch(message);
    }
  }

  /**
   * Appends data to the leader's log.
   *
   * @param data shared, not copied; must not be empty, because an empty entry marks the start of a
   *     term
   */
  public ProposeResult propose(byte[] data) {
    hibernation.wake();
    Objects.requireNonNull(data, "data");
    if (data.length == 0) {
      throw new IllegalArgumentException(
          "A proposal must not be empty, because an empty entry marks the start of a term");
    }
    ProposeResult.Rejection rejection = rejection(data.length);
    if (rejection != null) {
      return rejection;
    }
    Entry entry = replication.append(EntryType.NORMAL, data);
    return new ProposeResult.Accepted(entry.index(), entry.term());
  }

  /**
   * Proposes a membership change. It takes effect when the caller applies it with {@link
   * #applyMembershipChange}.
   */
  public ProposeResult proposeMembership(MembershipChange change) {
    hibernation.wake();
    ProposeResult.Rejection rejection = rejection(0);
    if (rejection == null) {
      rejection = membershipChanges.validate(change);
    }
    if (rejection != null) {
      return rejection;
    }
    Entry entry = membershipChanges.propose(change);
    return new ProposeResult.Accepted(entry.index(), entry.term());
  }

  /**
   * Notifies followers as soon as the entry at {@code index} is committed, even if {@link
   * RaftOptions#lazyCommitNotice} is enabled. Only the index from the most recent call is tracked.
   */
  public void announceCommit(long index) {
    state.announcedIndex = index;
    if (index <= state.log.committed()) {
      replication.scheduleCommitNotice();
    }
  }

  private ProposeResult.Rejection rejection(int bytes) {
    if (!state.isLeader()) {
      return new ProposeResult.NotLeader(state.leaderId);
    }
    if (transfer.target() != 0) {
      return new ProposeResult.Transferring(transfer.target());
    }
    return replication.hasCapacityFor(bytes)
        ? null
        : new ProposeResult.TooManyUncommitted(state.uncommittedBytes);
  }

  /**
   * Applies a committed membership change. Must be called for every membership entry that took
   * effect, in log order, and before {@link #onApplied} is called for its index.
   *
   * @return the new membership, which the caller must store with its applied state
   * @throws RaftInvariantViolation if the change is invalid for the current membership, since
   *     replicas would diverge
   */
  public Membership applyMembershipChange(MembershipChange change) {
    Membership current = state.tracker.membership();
    Optional<String> problem = current.problemWith(change);
    if (problem.isPresent()) {
      throw new RaftInvariantViolation(
          "A committed membership change is invalid: " + problem.get() + "; " + current);
    }
    Membership changed = current.after(change);
    if (membershipChanges.apply(changed)) {
      reads.onCommitted();
    }
    return changed;
  }

  /**
   * Starts an election without waiting for the election timeout.
   *
   * @return false if this node is already the leader, is not a voter, must first apply a membership
   *     change, or must withhold its vote because a leader's lease may still be valid (including a
   *     lease acknowledged before a restart)
   */
  public boolean campaign() {
    hibernation.wake();
    boolean mustWithholdVote = state.hasRecentLeaderContact() || state.inVotePause();
    boolean alone = state.tracker.membership().isSoleVoter(state.self());
    return (alone || !mustWithholdVote) && elections.campaign(false);
  }

  /**
   * Starts transferring leadership to the peer. The leader lease must not be used after this call.
   */
  public TransferResult transferLeader(long peer) {
    hibernation.wake();
    return transfer.start(peer);
  }

  /**
   * Requests a read index.
   *
   * @param context returned in the {@link ReadState}; must be unique to this attempt, because
   *     responses may be delayed or lost
   */
  public ReadIndexResult readIndex(byte[] context) {
    hibernation.wake();
    Objects.requireNonNull(context, "context");
    if (state.isLeader()) {
      if (!reads.hasCapacity()) {
        return new ReadIndexResult.TooManyPending(reads.pending());
      }
      reads.add(state.self(), context);
      return new ReadIndexResult.Started();
    }
    if (state.leaderId == 0) {
      return new ReadIndexResult.NoLeader();
    }
    state.messages.add(
        new Message.ReadIndexRequest(state.self(), state.leaderId, state.term, context));
    return new ReadIndexResult.Started();
  }

  /**
   * Hibernates the group if this node is the leader, no work is pending and all peers have caught
   * up. A hibernating node ignores ticks. Any request, or any message other than a late response,
   * wakes the node and then the whole group.
   *
   * @return whether hibernation started
   */
  public boolean hibernate() {
    return hibernation.begin();
  }

  /** Returns whether this node is hibernating and therefore ignores ticks. */
  public boolean isHibernating() {
    return state.hibernating;
  }

  /** Wakes the group if it is hibernating. */
  public void wake() {
    hibernation.wake();
  }

  /**
   * Wakes this follower from hibernation because its leader may have failed.
   *
   * @param ticksHibernated lower bound on the number of whole tick intervals since hibernation
   *     began
   */
  public void leaderLost(long ticksHibernated) {
    hibernation.leaderLost(ticksHibernated);
  }

  /**
   * Returns the number of ticks since this node was last in contact with its leader or started an
   * election. Only a non-voter reaches a large value, because it never campaigns and keeps
   * reporting its last known leader.
   */
  public int ticksSinceLeaderContact() {
    return state.isLeader() ? 0 : state.electionElapsed;
  }

  public boolean hasReady() {
    return issuer.hasReady();
  }

  /** Returns all pending work; see {@link Ready}. The result may be empty. */
  public Ready ready() {
    return issuer.ready();
  }

  /** Reports that the given write and all earlier writes are durable. */
  public void onPersisted(Persisted write) {
    issuer.onPersisted(write);
    if (write.snapshotIndex() != 0) {
      RaftSnapshot installed = state.log.snapshotInstalled(write.snapshotIndex());
      if (installed != null) {
        state.tracker.reset(installed.membership(), state.log.lastIndex(), state.ticks);
      }
    }
    if (write.term() != state.term) {
      // The write belongs to an earlier term. Only the current term's write, which is still in
      // flight, proves that the current log is durable.
      return;
    }
    state.log.persisted(write.lastIndex(), write.lastTerm());
    if (state.isLeader()) {
      if (replication.onOwnPersisted(write.lastIndex())) {
        reads.onCommitted();
      }
    } else if (state.vote == state.self()) {
      elections.onOwnVotePersisted();
    }
  }

  /**
   * Returns whether progress is blocked on this node's pending log writes. This is the case for a
   * candidate, for a follower with a pending snapshot, and for a leader that needs its own write to
   * commit or apply entries. In all other cases the caller may defer {@link #onPersisted} until the
   * next input, because no client waits for a follower to apply entries.
   */
  public boolean awaitsPersisted() {
    return switch (state.role) {
      case LEADER ->
          state.tracker.committedWithOwn(state.self(), state.log.lastIndex())
                  > state.log.committed()
              || state.log.hasCommittedToPersist();
      case FOLLOWER -> state.log.hasPendingSnapshot();
      case PRE_CANDIDATE, CANDIDATE -> true;
    };
  }

  /** Reports that the state machine has applied all entries up to {@code index}. */
  public void onApplied(long index) {
    state.log.appliedTo(index);
    membershipChanges.leaveJointIfDue();
  }

  /**
   * Reports that the storage has finished reading entries for a peer. See {@link
   * RaftStorage#fetch}.
   */
  public void onFetched(long peer) {
    if (state.isLeader()) {
      replication.onFetched(peer);
    }
  }

  /** Reports that messages to the peer are being lost. */
  public void reportUnreachable(long peer) {
    if (state.isLeader()) {
      hibernation.wake();
      replication.onUnreachable(peer);
    }
  }

  /**
   * Reports the outcome of sending a snapshot. Must be called for every snapshot message; otherwise
   * replication to the peer stalls indefinitely.
   */
  public void reportSnapshot(long peer, boolean delivered) {
    if (state.isLeader()) {
      replication.onSnapshotReport(peer, delivered);
    }
  }

  public long term() {
    return state.term;
  }

  public RaftRole role() {
    return state.role;
  }

  /** Returns the leader of the current term, or 0 if unknown. */
  public long leaderId() {
    return state.leaderId;
  }

  public long committed() {
    return state.log.committed();
  }

  public long applied() {
    return state.log.applied();
  }

  /**
   * Returns whether a snapshot has been accepted but not yet reported as durable through {@link
   * #onPersisted}.
   */
  public boolean awaitsSnapshot() {
    return state.log.hasPendingSnapshot();
  }

  public Membership membership() {
    return state.tracker.membership();
  }

  /**
   * Returns whether an entry of the current term is committed. A leader confirms no reads until
   * then.
   */
  public boolean hasCommittedInTerm() {
    return state.hasCommittedInTerm();
  }

  /**
   * Returns log entries up to the byte limit. The first entry is included regardless of its size.
   *
   * @param low inclusive; must not be compacted
   * @param high exclusive; at most one past the last entry
   */
  public List<Entry> entries(long low, long high, long bytesMax) {
    return low >= high ? List.of() : state.log.slice(low, high, bytesMax);
  }

  public RaftStatus status() {
    return new RaftStatus(
        state.self(),
        state.term,
        state.role,
        state.leaderId,
        state.log.committed(),
        state.log.applied(),
        state.log.firstIndex(),
        state.log.lastIndex(),
        state.tracker.membership(),
        transfer.target(),
        state.isLeader() ? state.tracker.status(state.self(), state.ticks) : List.of());
  }
}

package io.arrowraft.raft.core;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * State shared by the components of one node. The fields are package-private because the components
 * form a single state machine that is split by concern.
 */
final class NodeState {
  final RaftOptions options;
  final RaftStorage storage;
  final RaftLog log;
  final ProgressTracker tracker;
  private final RandomGenerator random;

  long term;
  long vote;
  RaftRole role = RaftRole.FOLLOWER;
  long leaderId;

  /** Ticks since the node started. */
  long ticks;

  /**
   * Ticks since this node last received a message from a leader, voted, or (as leader) checked its
   * quorum.
   */
  int electionElapsed;

  int heartbeatElapsed;
  int electionTimeout;

  /** The latest heartbeat round sent, or 0 if this node is not the leader. */
  long round;

  /** The latest heartbeat round received from the leader of this term. */
  long roundSeen;

  /** Whether timers are suspended until the next activity. */
  boolean hibernating;

  /**
   * The index of the latest entry that may be a membership change. No new membership change may be
   * proposed until it is applied.
   */
  long pendingMembershipIndex;

  long uncommittedBytes;

  /**
   * Whether there are new entries to replicate. They are sent with the next Ready, so that
   * concurrent proposals are batched into one message.
   */
  boolean entriesToSend;

  /** Whether the commit index must be sent to followers even if there are no new entries. */
  boolean commitToSend;

  /**
   * Whether the commit index has advanced since it was last sent to followers. Sending it may be
   * deferred.
   */
  boolean commitUnsent;

  /** A log index for which followers must be notified as soon as it is committed, or 0 if none. */
  long announcedIndex;

  final List<Message> messages = new ArrayList<>();
  final List<Message> messagesAfterPersist = new ArrayList<>();
  final List<ReadState> readStates = new ArrayList<>();

  NodeState(RaftOptions options, RaftStorage storage, RandomGenerator random) {
    this.options = options;
    this.storage = storage;
    this.random = random;
    InitialState initial = storage.initialState();
    log = new RaftLog(storage, initial.hardState().commit(), options.applied());
    RaftInvariantViolation.check(
        initial.membership().voters().isEmpty() || log.firstIndex() > 1,
        "the log of an initialized member must start after the bootstrap index",
        options.peerId(),
        log.firstIndex());
    // A replica created by a bootstrap or a split has a log but no hard state yet.
    term = Math.max(initial.hardState().term(), log.lastTerm());
    vote = term == initial.hardState().term() ? initial.hardState().vote() : 0;
    tracker = new ProgressTracker(options, initial.membership());
    tracker.reset(initial.membership(), log.lastIndex(), 0);
    randomizeElectionTimeout();
  }

  long self() {
    return options.peerId();
  }

  boolean isLeader() {
    return role == RaftRole.LEADER;
  }

  HardState hardState() {
    return new HardState(term, vote, log.committed());
  }

  void randomizeElectionTimeout() {
    electionTimeout = options.electionTicks() + random.nextInt(options.electionTicks());
  }

  void onLeaderContact() {
    electionElapsed = 0;
    if (electionTimeout >= 2 * options.electionTicks()) {
      randomizeElectionTimeout();
    }
  }

  boolean inVotePause() {
    return options.votePauseAfterStart() && ticks < options.electionTicks();
  }

  /**
   * Returns whether this node was recently in contact with a leader, and so must not vote for
   * another candidate.
   */
  boolean hasRecentLeaderContact() {
    return leaderId != 0 && electionElapsed < options.electionTicks();
  }

  boolean hasCommittedInTerm() {
    return log.term(log.committed()) == term;
  }

  Progress self(ProgressTracker of) {
    return of.peer(self());
  }
}

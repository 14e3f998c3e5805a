package io.arrowraft.raft.core;

import java.util.List;

/** Implements leader election: terms, votes and role transitions. */
final class Elections {
  private static final long SCAN_BYTES = 1 << 20;

  private final NodeState state;
  private final Replication replication;
  private final ReadIndexTracker reads;
  private final LeaderTransfer transfer;

  Elections(
      NodeState state, Replication replication, ReadIndexTracker reads, LeaderTransfer transfer) {
    this.state = state;
    this.replication = replication;
    this.reads = reads;
    this.transfer = transfer;
  }

  /**
   * Handles the term of an incoming message and returns whether the message should be processed
   * further.
   */
  boolean admit(Message message) {
    if (violatesLease(message)) {
      return false;
    }
    if (message.term() > state.term) {
      boolean changesNothing =
          message instanceof Message.PreVoteRequest
              || (message instanceof Message.PreVoteResponse response && response.granted());
      if (!changesNothing) {
        becomeFollower(message.term(), isFromLeader(message) ? message.from() : 0);
      }
      return true;
    }
    if (message.term() < state.term) {
      respondToStaleMessage(message);
      return false;
    }
    return true;
  }

  /**
   * Returns whether the message is a vote request that must be ignored to protect a leader lease.
   * Otherwise a node that lost contact with a live leader could win the votes of the replicas on
   * which that leader's lease depends.
   */
  private boolean violatesLease(Message message) {
    boolean requestsVote =
        message instanceof Message.PreVoteRequest
            || (message instanceof Message.VoteRequest request && !request.transfer());
    if (!requestsVote || message.term() < state.term) {
      return false;
    }
    return state.inVotePause() || (message.term() > state.term && state.hasRecentLeaderContact());
  }

  static boolean isFromLeader(Message message) {
    return message instanceof Message.AppendRequest
        || message instanceof Message.HeartbeatRequest
        || message instanceof Message.Hibernate
        || message instanceof Message.InstallSnapshot;
  }

  private void respondToStaleMessage(Message message) {
    if (isFromLeader(message)) {
      // Notify the stale leader of the newer term. Otherwise a node that rejoins with a higher term
      // would stay isolated forever, because other nodes ignore its vote requests while they have a
      // live leader.
      state.messagesAfterPersist.add(
          new Message.AppendResponse(state.self(), message.from(), state.term, 0, true, 0, 0));
    } else if (message instanceof Message.PreVoteRequest) {
      rejectPreVote(message.from());
    }
  }

  boolean isPromotable() {
    return state.tracker.membership().isVoter(state.self()) && !state.log.hasPendingSnapshot();
  }

  /** Starts an election if this node is eligible, and returns whether it did. */
  boolean campaign(boolean byTransfer) {
    if (state.isLeader() || !isPromotable() || hasUnappliedMembershipChange()) {
      return false;
    }
    if (byTransfer) {
      becomeCandidate(true);
    } else {
      becomePreCandidate();
    }
    return true;
  }

  /**
   * Returns whether a committed membership change is not yet applied. If so, this node must not
   * campaign, because it would count votes against an outdated membership.
   */
  private boolean hasUnappliedMembershipChange() {
    long next = state.log.applied() + 1;
    long end = state.log.committed() + 1;
    while (next < end) {
      List<Entry> page = state.log.slice(next, end, SCAN_BYTES);
      for (Entry entry : page) {
        if (entry.type() == EntryType.MEMBERSHIP) {
          return true;
        }
      }
      next += page.size();
    }
    return false;
  }

  private void becomePreCandidate() {
    state.role = RaftRole.PRE_CANDIDATE;
    state.leaderId = 0;
    state.electionElapsed = 0;
    state.randomizeElectionTimeout();
    state.tracker.clearVotes();
    for (long peer : state.tracker.membership().peers()) {
      if (peer != state.self() && state.tracker.membership().isVoter(peer)) {
        state.messages.add(
            new Message.PreVoteRequest(
                state.self(), peer, state.term + 1, state.log.lastIndex(), state.log.lastTerm()));
      }
    }
    // A pre-vote is not binding, so this node's own pre-vote need not be persisted.
    countPreVote(state.self(), true);
  }

  private void becomeCandidate(boolean byTransfer) {
    reset(state.term + 1);
    state.role = RaftRole.CANDIDATE;
    state.vote = state.self();
    for (long peer : state.tracker.membership().peers()) {
      if (peer != state.self() && state.tracker.membership().isVoter(peer)) {
        // Send only after persisting. Otherwise this node could crash, lose part of its log, and
        // still use a vote that was granted on the basis of that log.
        state.messagesAfterPersist.add(
            new Message.VoteRequest(
                state.self(),
                peer,
                state.term,
                state.log.lastIndex(),
                state.log.lastTerm(),
                byTransfer));
      }
    }
  }

  void becomeFollower(long term, long leaderId) {
    reset(term);
    state.role = RaftRole.FOLLOWER;
    state.leaderId = leaderId;
  }

  private void becomeLeader() {
    reset(state.term);
    state.role = RaftRole.LEADER;
    state.leaderId = state.self();
    // The log inherited from earlier leaders may contain an unapplied membership change at any
    // index.
    state.pendingMembershipIndex = state.log.lastIndex();
    replication.becomeLeader();
    // Send heartbeats first, so that the lease and the reads of this term wait for only one round
    // trip.
    replication.broadcastHeartbeat();
    replication.append(EntryType.NORMAL, new byte[0]);
  }

  private void reset(long term) {
    if (state.term != term) {
      RaftInvariantViolation.check(term > state.term, "the term decreased", term, state.term);
      state.term = term;
      state.vote = 0;
      state.roundSeen = 0;
    }
    state.leaderId = 0;
    state.hibernating = false;
    state.electionElapsed = 0;
    state.heartbeatElapsed = 0;
    state.round = 0;
    state.randomizeElectionTimeout();
    state.tracker.reset(state.tracker.membership(), state.log.lastIndex(), state.ticks);
    state.pendingMembershipIndex = 0;
    state.uncommittedBytes = 0;
    state.entriesToSend = false;
    state.commitToSend = false;
    state.commitUnsent = false;
    state.announcedIndex = 0;
    reads.reset();
    transfer.reset();
  }

  void onPreVoteRequest(Message.PreVoteRequest request) {
    boolean granted =
        request.term() > state.term
            && state.log.isUpToDate(request.lastIndex(), request.lastTerm())
            && !(recentlyStartedPreVote() && winsTieBreak(request));
    if (granted) {
      if (recentlyStartedPreVote()) {
        becomeFollower(state.term, 0);
      }
      state.messagesAfterPersist.add(
          new Message.PreVoteResponse(
              state.self(),
              request.from(),
              request.term(),
              true,
              state.log.committed(),
              commitTerm()));
    } else {
      rejectPreVote(request.from());
    }
  }

  /**
   * Returns whether this node started its own pre-vote less than one heartbeat interval ago. When
   * two nodes start pre-votes concurrently, one must yield. If each granted the other's request,
   * they would split the vote and leave the group leaderless for another election timeout. After
   * one heartbeat interval without success, a pre-candidate always yields.
   */
  private boolean recentlyStartedPreVote() {
    return state.role == RaftRole.PRE_CANDIDATE
        && state.electionElapsed < state.options.heartbeatTicks();
  }

  /**
   * Returns whether this node wins the tie-break: if the logs are equal, the larger peer ID has
   * priority.
   */
  private boolean winsTieBreak(Message.PreVoteRequest rival) {
    return rival.lastIndex() == state.log.lastIndex()
        && rival.lastTerm() == state.log.lastTerm()
        && state.self() > rival.from();
  }

  private void rejectPreVote(long candidate) {
    state.messagesAfterPersist.add(
        new Message.PreVoteResponse(
            state.self(), candidate, state.term, false, state.log.committed(), commitTerm()));
  }

  private long commitTerm() {
    return Math.max(0, state.log.term(state.log.committed()));
  }

  void onVoteRequest(Message.VoteRequest request) {
    boolean free = state.vote == request.from() || (state.vote == 0 && state.leaderId == 0);
    boolean granted = free && state.log.isUpToDate(request.lastIndex(), request.lastTerm());
    if (granted) {
      state.electionElapsed = 0;
      state.vote = request.from();
    }
    state.messagesAfterPersist.add(
        new Message.VoteResponse(
            state.self(),
            request.from(),
            state.term,
            granted,
            state.log.committed(),
            commitTerm()));
  }

  void onPreVoteResponse(Message.PreVoteResponse response) {
    boolean isForCurrentAttempt = !response.granted() || response.term() == state.term + 1;
    if (adoptCommitIndex(response.commit(), response.commitTerm())) {
      return;
    }
    if (state.role == RaftRole.PRE_CANDIDATE && isForCurrentAttempt) {
      countPreVote(response.from(), response.granted());
    }
  }

  private void countPreVote(long peer, boolean granted) {
    switch (state.tracker.vote(peer, granted)) {
      case WON -> becomeCandidate(false);
      case LOST -> becomeFollower(state.term, 0);
      case PENDING -> {}
    }
  }

  void onVoteResponse(Message.VoteResponse response) {
    if (adoptCommitIndex(response.commit(), response.commitTerm())) {
      return;
    }
    if (state.role == RaftRole.CANDIDATE) {
      countVote(response.from(), response.granted());
    }
  }

  /**
   * Advances the commit index to the one reported in a vote response, if the local log contains
   * that entry.
   *
   * <p>A peer that has applied its own removal cannot become leader, yet it may have the longest
   * log and reject every candidate. Only its vote responses can then tell the other peers that the
   * removal is committed and that its vote is no longer needed.
   *
   * @return true if this node abandoned its candidacy because it was campaigning with an outdated
   *     membership
   */
  private boolean adoptCommitIndex(long commit, long commitTerm) {
    if (state.isLeader()
        || commit <= state.log.committed()
        || !state.log.matches(commit, commitTerm)) {
      return false;
    }
    state.log.commitTo(commit);
    boolean candidate = state.role == RaftRole.PRE_CANDIDATE || state.role == RaftRole.CANDIDATE;
    if (!candidate || !hasUnappliedMembershipChange()) {
      return false;
    }
    becomeFollower(state.term, 0);
    return true;
  }

  /** Counts this node's own vote, which like any other vote counts only once it is durable. */
  void onOwnVotePersisted() {
    if (state.role == RaftRole.CANDIDATE) {
      countVote(state.self(), true);
    }
  }

  private void countVote(long peer, boolean granted) {
    switch (state.tracker.vote(peer, granted)) {
      case WON -> becomeLeader();
      case LOST -> becomeFollower(state.term, 0);
      case PENDING -> {}
    }
  }
}

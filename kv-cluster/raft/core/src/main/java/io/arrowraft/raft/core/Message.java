package io.arrowraft.raft.core;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * A message between two replicas of a Raft group. Every message carries a sender, a receiver and a
 * term.
 */
public sealed interface Message {
  long from();

  long to();

  long term();

  /**
   * Asks whether the receiver would vote for the sender in {@code term}, which is the sender's next
   * term. A pre-vote changes no replica's term or vote.
   */
  record PreVoteRequest(long from, long to, long term, long lastIndex, long lastTerm)
      implements Message {}

  /**
   * Response to a pre-vote request. A grant carries the requested term; a rejection carries the
   * responder's term.
   *
   * @param commit the voter's commit index, or 0 if not reported; lets the candidate learn that a
   *     peer whose vote it is waiting for has been removed
   * @param commitTerm the term of the entry at {@code commit}
   */
  record PreVoteResponse(
      long from, long to, long term, boolean granted, long commit, long commitTerm)
      implements Message {}

  /**
   * Requests a vote.
   *
   * @param transfer whether the previous leader initiated this election, in which case voters
   *     disregard its lease
   */
  record VoteRequest(long from, long to, long term, long lastIndex, long lastTerm, boolean transfer)
      implements Message {}

  /**
   * Response to a {@link VoteRequest}. The commit fields have the same meaning as in {@link
   * PreVoteResponse}.
   */
  record VoteResponse(long from, long to, long term, boolean granted, long commit, long commitTerm)
      implements Message {}

  /**
   * Replicates the entries that follow {@code previousIndex}. A probe carries no entries.
   *
   * @param commit the leader's commit index
   */
  record AppendRequest(
      long from,
      long to,
      long term,
      long previousIndex,
      long previousTerm,
      List<Entry> entries,
      long commit)
      implements Message {
    public AppendRequest {
      entries = List.copyOf(entries);
    }
  }

  /**
   * Response to an append request. If accepted, the follower's log is durable and matches the
   * leader's up to {@code index}. If rejected, {@code index} is the request's previous index, at
   * which the logs do not match.
   *
   * @param hintIndex on rejection, the highest index at which the logs may match
   * @param hintTerm the term of the follower's entry at {@code hintIndex}, or 0 if unknown
   */
  record AppendResponse(
      long from, long to, long term, long index, boolean rejected, long hintIndex, long hintTerm)
      implements Message {}

  /**
   * A heartbeat from the leader.
   *
   * @param commit the commit index, capped at the receiver's match index
   * @param round the sequence number of this heartbeat broadcast within the term, starting at 1
   */
  record HeartbeatRequest(long from, long to, long term, long commit, long round)
      implements Message {}

  /**
   * Acknowledges a heartbeat round, confirming that the sender had seen no newer leader when it
   * received the heartbeat. A replica that is waiting for its first snapshot responds with round 0,
   * which only signals liveness.
   */
  record HeartbeatResponse(long from, long to, long term, long round) implements Message {}

  /**
   * Announces that the leader is hibernating. All entries up to {@code index} are committed. The
   * receiver may hibernate too if its log ends at that index.
   *
   * @param round the leader's latest heartbeat round; a receiver that has seen a newer round stays
   *     awake
   */
  record Hibernate(long from, long to, long term, long index, long round) implements Message {}

  record InstallSnapshot(long from, long to, long term, RaftSnapshot snapshot) implements Message {
    public InstallSnapshot {
      Objects.requireNonNull(snapshot, "snapshot");
    }
  }

  /**
   * Instructs the receiver to start an election immediately.
   *
   * @param round the leader's latest heartbeat round; a receiver that has seen a newer round
   *     ignores the message, so that a delayed copy cannot violate a lease that the leader has
   *     since regained
   */
  record TimeoutNow(long from, long to, long term, long round) implements Message {}

  /** A follower's request for a read index. */
  record ReadIndexRequest(long from, long to, long term, byte[] context) implements Message {
    @Override
    public boolean equals(Object other) {
      return other instanceof ReadIndexRequest that
          && from == that.from
          && to == that.to
          && term == that.term
          && Arrays.equals(context, that.context);
    }

    @Override
    public int hashCode() {
      return Objects.hash(from, to, term, Arrays.hashCode(context));
    }
  }

  record ReadIndexResponse(long from, long to, long term, long index, byte[] context)
      implements Message {
    @Override
    public boolean equals(Object other) {
      return other instanceof ReadIndexResponse that
          && from == that.from
          && to == that.to
          && term == that.term
          && index == that.index
          && Arrays.equals(context, that.context);
    }

    @Override
    public int hashCode() {
      return Objects.hash(from, to, term, index, Arrays.hashCode(context));
    }
  }
}

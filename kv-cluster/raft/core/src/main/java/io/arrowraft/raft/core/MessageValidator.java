package io.arrowraft.raft.core;

import java.util.List;

/**
 * Validates incoming messages before they change any state. A message may come from a faulty
 * sender, or from a peer of another cluster at a reused address. Raft does not tolerate Byzantine
 * members, but no single message should be able to make a replica inconsistent or permanently stall
 * its group.
 */
final class MessageValidator {
  /**
   * The maximum distance by which a message's term may exceed the local term. Terms are durable and
   * never decrease, so a single message with a term close to overflow would prevent all future
   * elections.
   */
  private static final long TERMS_MISSED_MAX = 1L << 32;

  private final NodeState state;

  MessageValidator(NodeState state) {
    this.state = state;
  }

  /**
   * Validates a message against this node's state.
   *
   * @throws InvalidRaftMessageException if a correct peer cannot have sent the message
   */
  void check(Message message) {
    require(message.from() != state.self(), "Message from the receiving peer itself", message);
    require(message.term() >= 0, "Negative term", message);
    require(
        message.term() - state.term <= TERMS_MISSED_MAX,
        "Term too far ahead of the local term",
        message);
    if (message.term() < state.term) {
      return;
    }
    if (Elections.isFromLeader(message) && message.term() == state.term) {
      boolean other = state.leaderId != 0 && state.leaderId != message.from();
      require(!other, "Message from another leader in the same term", message);
    }
    if (message instanceof Message.HeartbeatRequest heartbeat) {
      require(
          heartbeat.commit() <= state.log.lastIndex(),
          "Commit index beyond the end of the log",
          message);
    } else if (message instanceof Message.AppendRequest append) {
      checkTerms(append);
    } else if (message instanceof Message.InstallSnapshot install) {
      require(
          install.snapshot().term() <= message.term(),
          "Snapshot term higher than the message term",
          message);
    } else if (state.isLeader() && message.term() == state.term) {
      checkResponse(message);
    }
  }

  /**
   * Checks that the entries are contiguous and that their terms never decrease or exceed the
   * leader's term.
   */
  private static void checkTerms(Message.AppendRequest append) {
    long term = append.previousTerm();
    List<Entry> entries = append.entries();
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      require(entry.term() >= term, "Entries with decreasing terms", append);
      require(
          entry.index() == append.previousIndex() + i + 1,
          "Entries with non-contiguous indexes",
          append);
      term = entry.term();
    }
    require(term <= append.term(), "Entry term higher than the message term", append);
  }

  /** Checks that a response does not acknowledge more than this leader has sent. */
  private void checkResponse(Message message) {
    if (message instanceof Message.AppendResponse response) {
      require(
          response.rejected()
              ? response.hintIndex() >= 0 && response.hintIndex() <= response.index()
              : response.index() <= state.log.lastIndex(),
          "Acknowledged index beyond the end of the log",
          message);
    } else if (message instanceof Message.HeartbeatResponse response) {
      require(
          response.round() <= state.round,
          "Response to a heartbeat round that has not been sent",
          message);
    }
  }

  private static void require(boolean condition, String problem, Message message) {
    if (!condition) {
      throw new InvalidRaftMessageException(
          problem
              + ": "
              + message.getClass().getSimpleName()
              + " from peer "
              + message.from()
              + ", term "
              + message.term());
    }
  }
}

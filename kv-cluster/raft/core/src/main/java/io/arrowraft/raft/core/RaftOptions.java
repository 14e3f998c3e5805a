package io.arrowraft.raft.core;

/**
 * Configuration of a Raft node.
 *
 * @param peerId this replica's ID; nonzero and never reused within the group. New IDs are positive,
 *     but negative IDs from a past overflow in a placement driver may still exist
 * @param electionTicks the election timeout, randomized up to twice this value. A follower also
 *     rejects other candidates for this long after a heartbeat. Because the first tick may come
 *     immediately, that guarantee lasts {@code electionTicks - 1} tick intervals
 * @param heartbeatTicks the heartbeat interval; less than {@code electionTicks}
 * @param messageBytesMax maximum size of the entries in one append request; a single larger entry
 *     is still sent
 * @param committedBytesMax maximum size of the committed entries in one Ready; a single larger
 *     entry is still returned
 * @param applyingBytesMax maximum size of the committed entries returned but not yet reported as
 *     applied
 * @param inflightMessagesMax maximum number of unacknowledged append requests per peer
 * @param inflightBytesMax maximum size of the unacknowledged entries per peer
 * @param uncommittedBytesMax maximum size of the uncommitted proposals in the leader's log
 * @param pendingReadsMax maximum number of reads waiting for confirmation
 * @param votePauseAfterStart whether to withhold votes for one election timeout after startup,
 *     because a lease may depend on a heartbeat that this replica acknowledged before it restarted.
 *     Disabled for a replica that has never run
 * @param lazyCommitNotice whether to send a new commit index with the next entries or on the next
 *     tick, instead of immediately in a separate message. This delays applying on followers, but
 *     halves the messages per replication round. The commit index is still sent immediately for
 *     membership changes, follower reads and {@link RaftNode#announceCommit}
 * @param applied the index that the state machine has durably applied
 */
public record RaftOptions(
    long peerId,
    int electionTicks,
    int heartbeatTicks,
    long messageBytesMax,
    long committedBytesMax,
    long applyingBytesMax,
    int inflightMessagesMax,
    long inflightBytesMax,
    long uncommittedBytesMax,
    int pendingReadsMax,
    boolean votePauseAfterStart,
    boolean lazyCommitNotice,
    long applied) {

  public RaftOptions {
    if (peerId == 0) {
      throw new IllegalArgumentException("peerId must not be 0");
    }
    if (heartbeatTicks <= 0 || electionTicks <= heartbeatTicks) {
      throw new IllegalArgumentException(
          "heartbeatTicks must be positive and less than electionTicks: "
              + heartbeatTicks
              + ", "
              + electionTicks);
    }
    if (messageBytesMax <= 0
        || committedBytesMax <= 0
        || applyingBytesMax <= 0
        || inflightMessagesMax <= 0
        || inflightBytesMax < messageBytesMax
        || uncommittedBytesMax <= 0
        || pendingReadsMax <= 0
        || applied < 0) {
      throw new IllegalArgumentException("A Raft limit is out of range for peer " + peerId);
    }
  }

  public static RaftOptions defaults(long peerId) {
    return new RaftOptions(
        peerId, 10, 2, 1 << 20, 4 << 20, 64 << 20, 256, 16 << 20, 64 << 20, 4096, false, false, 0);
  }

  public RaftOptions withTicks(int election, int heartbeat) {
    return new RaftOptions(
        peerId,
        election,
        heartbeat,
        messageBytesMax,
        committedBytesMax,
        applyingBytesMax,
        inflightMessagesMax,
        inflightBytesMax,
        uncommittedBytesMax,
        pendingReadsMax,
        votePauseAfterStart,
        lazyCommitNotice,
        applied);
  }

  public RaftOptions withApplied(long index) {
    return new RaftOptions(
        peerId,
        electionTicks,
        heartbeatTicks,
        messageBytesMax,
        committedBytesMax,
        applyingBytesMax,
        inflightMessagesMax,
        inflightBytesMax,
        uncommittedBytesMax,
        pendingReadsMax,
        votePauseAfterStart,
        lazyCommitNotice,
        index);
  }

  public RaftOptions withVotePauseAfterStart(boolean pause) {
    return new RaftOptions(
        peerId,
        electionTicks,
        heartbeatTicks,
        messageBytesMax,
        committedBytesMax,
        applyingBytesMax,
        inflightMessagesMax,
        inflightBytesMax,
        uncommittedBytesMax,
        pendingReadsMax,
        pause,
        lazyCommitNotice,
        applied);
  }

  public RaftOptions withPeerId(long id) {
    return new RaftOptions(
        id,
        electionTicks,
        heartbeatTicks,
        messageBytesMax,
        committedBytesMax,
        applyingBytesMax,
        inflightMessagesMax,
        inflightBytesMax,
        uncommittedBytesMax,
        pendingReadsMax,
        votePauseAfterStart,
        lazyCommitNotice,
        applied);
  }

  public RaftOptions withMessageBytes(long messageBytes, long committedBytes) {
    return new RaftOptions(
        peerId,
        electionTicks,
        heartbeatTicks,
        messageBytes,
        committedBytes,
        applyingBytesMax,
        inflightMessagesMax,
        Math.max(inflightBytesMax, messageBytes),
        uncommittedBytesMax,
        pendingReadsMax,
        votePauseAfterStart,
        lazyCommitNotice,
        applied);
  }

  public RaftOptions withLazyCommitNotice(boolean lazy) {
    return new RaftOptions(
        peerId,
        electionTicks,
        heartbeatTicks,
        messageBytesMax,
        committedBytesMax,
        applyingBytesMax,
        inflightMessagesMax,
        inflightBytesMax,
        uncommittedBytesMax,
        pendingReadsMax,
        votePauseAfterStart,
        lazy,
        applied);
  }
}

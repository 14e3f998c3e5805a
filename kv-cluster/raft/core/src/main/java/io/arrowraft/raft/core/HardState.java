package io.arrowraft.raft.core;

/**
 * The Raft state, other than the log, that a replica must persist across restarts.
 *
 * @param term the latest term seen
 * @param vote the peer voted for in that term, or 0 if none
 * @param commit the highest index known to be committed; may be stale after a restart
 */
public record HardState(long term, long vote, long commit) {
  public static final HardState INITIAL = new HardState(0, 0, 0);

  public HardState {
    if (term < 0 || commit < 0) {
      throw new IllegalArgumentException(
          "Term and commit index must not be negative: term="
              + term
              + ", vote="
              + vote
              + ", commit="
              + commit);
    }
  }

  boolean hasSameTermAndVote(HardState other) {
    return term == other.term && vote == other.vote;
  }
}

package io.arrowraft.raft.log;

import io.arrowraft.raft.core.HardState;
import io.arrowraft.raft.core.RaftStorage;
import java.util.Objects;

/**
 * The metadata that a log store keeps for a group in addition to its entries.
 *
 * @param truncatedIndex entries up to this index have been applied and compacted
 * @param truncatedTerm the term of the entry at {@code truncatedIndex}
 * @param lastIndex the index of the last entry; at least {@code truncatedIndex}. Entries stored
 *     above it are left over from a truncation and are ignored
 */
public record GroupLogState(
    HardState hardState, long truncatedIndex, long truncatedTerm, long lastIndex) {
  /** The log of a newly added peer, which is initialized by a snapshot. */
  public static final GroupLogState EMPTY = new GroupLogState(HardState.INITIAL, 0, 0, 0);

  /** The log of an initial member of a group. */
  public static final GroupLogState BOOTSTRAP =
      startingAt(RaftStorage.BOOTSTRAP_INDEX, RaftStorage.BOOTSTRAP_TERM);

  public GroupLogState {
    Objects.requireNonNull(hardState, "hardState");
    if (truncatedIndex < 0 || truncatedTerm < 0 || lastIndex < truncatedIndex) {
      throw new IllegalArgumentException(
          "Invalid log bounds: " + truncatedIndex + "/" + truncatedTerm + ".." + lastIndex);
    }
  }

  /** Returns the state of an empty log that follows the given entry. */
  public static GroupLogState startingAt(long index, long term) {
    return new GroupLogState(new HardState(term, 0, index), index, term, index);
  }
}

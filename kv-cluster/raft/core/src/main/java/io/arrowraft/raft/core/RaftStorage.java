package io.arrowraft.raft.core;

import java.util.List;
import java.util.Optional;

/**
 * The Raft core's read-only view of the durable log. The core reads only entries that have been
 * reported as durable, and keeps later entries in memory until {@link RaftNode#onPersisted} is
 * called. Appending entries at index {@code i} removes all existing entries at {@code i} and above.
 */
public interface RaftStorage {
  /**
   * The log index at which a group's initial members start; their logs are treated as compacted up
   * to this index. The log of a peer added later starts at 0, which forces the leader to send it a
   * snapshot. The new peer learns the membership from that snapshot.
   */
  long BOOTSTRAP_INDEX = 5;

  /** The term of the entry at {@link #BOOTSTRAP_INDEX}, which is the lowest term of any group. */
  long BOOTSTRAP_TERM = 5;

  InitialState initialState();

  /**
   * Returns the entries in {@code [low, high)}, limited to {@code bytesMax} but always including
   * the first one. The core requests only entries within {@code [firstIndex, lastIndex]}.
   */
  List<Entry> entries(long low, long high, long bytesMax);

  /**
   * Returns whether the entries from {@code low}, which are needed for a peer, can be read without
   * blocking on disk. If not, the storage starts reading them in the background, and the core's
   * driver must call {@link RaftNode#onFetched} when they are available. Until then the core sends
   * no entries to that peer.
   */
  default boolean fetch(long peer, long low, long bytesMax) {
    return true;
  }

  /**
   * Returns the term of an entry in {@code [firstIndex - 1, lastIndex]}. For {@code firstIndex - 1}
   * this is the term of the last compacted entry, or 0 if the log has never been compacted.
   */
  long term(long index);

  /** Returns the first retained index, which is 1 if the log has never been compacted. */
  long firstIndex();

  /** Returns the last retained index, or {@code firstIndex - 1} if the log is empty. */
  long lastIndex();

  /**
   * Returns a snapshot for {@code peer}, or empty if none is ready yet, in which case the core
   * retries later.
   *
   * @param indexMin the minimum snapshot index; the entries that follow an older snapshot are
   *     already compacted
   */
  Optional<RaftSnapshot> snapshot(long peer, long indexMin);
}

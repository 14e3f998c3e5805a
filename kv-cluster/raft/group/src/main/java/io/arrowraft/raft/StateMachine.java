package io.arrowraft.raft;

import io.arrowraft.keys.Bytes;
import io.arrowraft.raft.core.RaftSnapshot;
import io.arrowraft.raft.transport.SnapshotSource;
import java.util.List;
import java.util.Optional;

/**
 * The replicated state machine of a group, also called its owner. All methods are called on the
 * group's loop and must not block. They may call back into the group.
 *
 * @param <P> the type of object that the owner attaches to proposals to identify them when they
 *     commit
 */
public interface StateMachine<P> {
  /**
   * Applies committed entries. The owner must apply them in order, after all previously passed
   * entries, on any thread, and report progress with {@link RaftGroup#applied}. The entry that
   * starts a leader's term has empty data.
   *
   * <p>A membership entry that takes effect must be reported with {@link
   * RaftGroup#membershipApplied} before its index is reported as applied. The resulting membership
   * must be persisted in the same batch as the applied index.
   */
  void apply(List<CommittedEntry<P>> entries);

  /** Called when an accepted proposal will not be passed to {@link #apply}. */
  void dropped(P proposal, DropReason reason);

  /** Called when the role, the term or the known leader changes. */
  void roleChanged(GroupRole role);

  /**
   * Returns a snapshot for the peer. If none is ready, starts building one and returns empty; the
   * group retries later.
   *
   * @param indexMin the minimum acceptable snapshot index
   */
  Optional<RaftSnapshot> snapshot(long peer, long indexMin);

  /**
   * Opens the contents of a snapshot returned by {@link #snapshot}. If the snapshot has since been
   * released, reading from the source fails.
   */
  SnapshotSource open(RaftSnapshot snapshot);

  /**
   * Replaces the state with a fully received snapshot, after all entries previously passed to
   * {@link #apply}. Once started, the installation must be resumable after a restart.
   *
   * @param installed must be run once, on any thread, when the installation is durable
   */
  void install(RaftSnapshot snapshot, Runnable installed);

  /**
   * Called when the group enters or leaves hibernation. A hibernating group needs no ticks, but
   * must be notified of unresponsive stores through {@link RaftGroup#suspect}.
   */
  default void hibernationChanged(boolean hibernating) {}

  /**
   * Called on the leader before another replica serves a read. Records the read and returns the
   * conflict that blocks it, if any.
   *
   * @param payload the payload passed to {@link RaftGroup#readIndex(byte[],
   *     java.util.function.Consumer)}
   * @throws IllegalArgumentException if the payload is malformed; the request is dropped
   */
  default Optional<byte[]> blocksRead(byte[] payload) {
    return Optional.empty();
  }

  /**
   * Returns the store that hosts a peer, or 0 if unknown, in which case messages to the peer are
   * dropped.
   */
  long storeOf(long peer);

  /** Returns metadata to attach to each outgoing message, such as the region's epoch. */
  Bytes envelope();
}

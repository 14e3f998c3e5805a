package io.arrowraft.raft.transport;

import java.util.Optional;

/**
 * Receives Raft messages and snapshots from other stores. Called from any thread; must not block.
 */
public interface RaftReceiver {
  /** Handles a message. The implementation may drop it. */
  void receive(RaftEnvelope envelope);

  /**
   * Called before the contents of a snapshot arrive.
   *
   * @param envelope carries the snapshot's Raft message, which is passed to {@link #receive} after
   *     the contents
   * @return the sink for the contents, or empty to reject the snapshot
   */
  Optional<SnapshotSink> receiveSnapshot(RaftEnvelope envelope);
}

package io.arrowraft.raft.transport;

import java.util.List;
import java.util.function.Consumer;

/**
 * Sends Raft messages to other stores. Sending never blocks and is best-effort: messages that
 * overflow a queue or cannot be delivered are dropped, and the sending group is notified through
 * {@code RaftGroup.reportUnreachable}. Thread-safe.
 */
public interface PeerTransport {
  void send(RaftEnvelope envelope);

  /** Sends the messages in order, in as few batches as possible. */
  default void sendAll(List<RaftEnvelope> envelopes) {
    envelopes.forEach(this::send);
  }

  /**
   * Streams the contents of a snapshot. The envelope, which carries the snapshot's Raft message, is
   * delivered after the contents.
   *
   * @param source always closed by the transport
   * @param delivered called once, on any thread, with whether the whole snapshot was received
   */
  void sendSnapshot(RaftEnvelope envelope, SnapshotSource source, Consumer<Boolean> delivered);
}

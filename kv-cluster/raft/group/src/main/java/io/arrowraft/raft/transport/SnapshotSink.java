package io.arrowraft.raft.transport;

import java.util.concurrent.CompletionStage;

/**
 * Stores the contents of an incoming snapshot. A transfer ends with {@link #finish} or {@link
 * #abort}.
 */
public interface SnapshotSink {
  /** Stores a chunk. The next chunk is passed only after the returned stage completes. */
  CompletionStage<Void> write(byte[] piece);

  /**
   * Called when all chunks have arrived with valid checksums. The snapshot message is delivered
   * after the returned stage completes.
   */
  CompletionStage<Void> finish();

  /** Discards the received chunks because the transfer failed. */
  void abort();
}

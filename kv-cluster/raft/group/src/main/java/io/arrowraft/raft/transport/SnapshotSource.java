package io.arrowraft.raft.transport;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Reads the contents of a snapshot in chunks. Must be used by one caller at a time. */
public interface SnapshotSource extends AutoCloseable {
  /**
   * Returns the next chunk of at most 1 MiB, or empty at the end. Must not be called again until
   * the returned stage completes.
   */
  CompletionStage<Optional<byte[]>> next();

  /** Releases the snapshot's resources. Idempotent. */
  @Override
  void close();
}

package io.arrowraft.coprocessor.read;

import java.util.Optional;

/**
 * Reads the result of a plan batch by batch. Batches follow the key order of the requested ranges,
 * except for {@link IndexLookupReader}. Confined to one thread.
 */
public interface TableReader extends AutoCloseable {

  /**
   * Returns the next batch, or empty at the end of the result. Blocks while waiting for stores.
   * After a failure, only {@link #close()} may be called.
   */
  Optional<ReadBatch> next();

  ReadStatistics statistics();

  /** Cancels running streams and frees all buffers. Idempotent. */
  @Override
  void close();
}

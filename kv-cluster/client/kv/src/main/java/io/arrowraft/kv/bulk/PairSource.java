package io.arrowraft.kv.bulk;

import io.arrowraft.client.data.KeyValue;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;

/**
 * Supplies the key-value pairs of an import. Methods are called by one thread at a time. They may
 * do CPU-intensive work but must not block.
 */
public interface PairSource extends AutoCloseable {
  /** Returns a source of the pairs of an iterator. */
  static PairSource of(Iterator<KeyValue> pairs) {
    return () -> pairs.hasNext() ? pairs.next() : null;
  }

  /** Returns a future that completes when {@link #next} can be called. Called before each slice. */
  default CompletableFuture<Void> prepare() {
    return CompletableFuture.completedFuture(null);
  }

  /** Returns whether {@link #next} can be called without another call to {@link #prepare}. */
  default boolean isPrepared() {
    return true;
  }

  /** Returns the next pair, or null at the end of the input. */
  KeyValue next();

  /**
   * Returns whether a pair counts toward the number of imported pairs that the import reports.
   * Returns false for an auxiliary pair that accompanies another pair.
   */
  default boolean counts(KeyValue pair) {
    return true;
  }

  /**
   * Checks, after the last pair has been imported, that the imported data is still valid. The
   * future fails if it is not.
   */
  default CompletableFuture<Void> verify() {
    return CompletableFuture.completedFuture(null);
  }

  /** Releases the source's resources. Idempotent. */
  @Override
  default void close() {}
}

package io.arrowraft.storage.engine;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * A point-in-time view of an engine. Cheap to create, but must be closed because it pins old data
 * on disk.
 */
public interface EngineSnapshot extends EngineReader, AutoCloseable {
  /** Releases the snapshot; idempotent. Iterators opened from it stay usable until closed. */
  @Override
  void close();

  /**
   * Returns the number of the last write in this snapshot, or empty if the engine does not number
   * its writes. Two snapshots with the same number differ at most in ingested or discarded files.
   */
  default OptionalLong sequence() {
    return OptionalLong.empty();
  }

  /**
   * Returns a view of the same data for one short read on an event loop, or empty if the engine has
   * none. Its methods and iterators throw {@link WouldBlockException} unless the data is in memory
   * and the view has read only a little so far. The view is not thread-safe. Closing it also closes
   * its iterators.
   */
  default Optional<EngineSnapshot> nonBlocking() {
    return Optional.empty();
  }
}

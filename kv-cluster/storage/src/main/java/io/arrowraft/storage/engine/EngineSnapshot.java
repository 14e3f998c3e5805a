package io.arrowraft.storage.engine;

/**
 * A point-in-time view of an engine. Cheap to create, but must be closed because it pins old data
 * on disk.
 */
public interface EngineSnapshot extends EngineReader, AutoCloseable {
  /** Releases the snapshot; idempotent. Iterators opened from it stay usable until closed. */
  @Override
  void close();
}

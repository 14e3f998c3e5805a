package io.arrowraft.storage.engine;

import java.util.List;
import java.util.function.Consumer;

/**
 * An ordered key-value store with column families, atomic batches and snapshots. The package
 * documentation lists the guarantees of every implementation.
 */
public interface Engine extends EngineReader, AutoCloseable {

  /** Takes a snapshot of the current state. The caller must close it. */
  EngineSnapshot snapshot();

  /**
   * Applies a batch atomically, visible to readers when the call returns.
   *
   * @param sync whether the batch, and with it everything written before, is durable on return
   */
  void write(WriteBatch batch, boolean sync);

  /**
   * Makes everything written before this call durable.
   *
   * <p>After a write or sync fails with a disk error, all later ones fail too. The contents of the
   * disk are unknown at that point, so a successful retry would not prove durability.
   */
  void sync();

  /** Returns the staging area for files awaiting ingestion. */
  SortedFiles sortedFiles();

  /**
   * Ingests finished files, overwriting existing values of their keys. On return, their entries are
   * durable and visible to readers, and all earlier writes are durable too. Snapshots and iterators
   * opened earlier do not see the entries. A crash during the call leaves a prefix of the files
   * ingested. The files are not removed, so the call can be repeated with the same effect; {@link
   * SortedFiles#delete} removes them.
   *
   * @throws EngineException of kind CORRUPTION if a file is missing or unreadable; neither that
   *     file nor any later one is ingested
   */
  void ingest(List<SortedFiles.Name> files);

  /**
   * Discards data that background work found corrupt in an earlier run, so that compaction can
   * resume. Must be called before the data is used. Without this call, an affected engine serves
   * requests but is never compacted.
   *
   * @param onDiscard called with each affected key range before anything is removed. Before
   *     returning, it must durably mark the range as invalid, because any data in it may be missing
   *     or stale afterwards
   * @throws CorruptDataException if the corrupt data cannot be removed
   */
  default void discardCorruptData(Consumer<CorruptDataException.CorruptRange> onDiscard) {}

  /**
   * Estimates the bytes stored between {@code start} inclusive and {@code end} exclusive, memory
   * included; an empty end means to the end of the family. Old versions and deleted data may count.
   */
  long approximateSize(ColumnFamily family, byte[] start, byte[] end);

  /**
   * Returns the backlog of flushes and compactions. Cheap, but must not be called on an event loop.
   *
   * @throws EngineException if the engine is closed
   */
  EnginePressure pressure();

  /** Returns the memory used by this engine. */
  MemoryUsage memoryUsage();

  /**
   * Rejects new readers and writers, waits for open ones until the engine's close deadline, and
   * releases all resources. Idempotent.
   *
   * @throws EngineException of kind BUSY if readers are still open at the deadline; the engine is
   *     then released when the last reader closes
   */
  @Override
  void close();
}

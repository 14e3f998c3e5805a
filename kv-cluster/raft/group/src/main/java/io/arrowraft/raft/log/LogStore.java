package io.arrowraft.raft.log;

import io.arrowraft.raft.core.Entry;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Stores the Raft logs of all groups of a node. Writes are grouped into atomic batches with one
 * sync each, and reach the disk in {@link #submit} order. A failed write stops the node through its
 * fault handler; it is never reported to the groups, which must not proceed. Thread-safe.
 */
public interface LogStore {
  /** Queues a write. */
  void submit(LogWrite write);

  /**
   * Registers a hook that runs after each batch, on the same thread as the batch's {@link
   * LogWrite#durable} callbacks and after all of them. Called once, before the first write is
   * submitted.
   *
   * @return false if this store does not batch, so that each write completes individually
   */
  default boolean afterEachBatch(Runnable hook) {
    return false;
  }

  /**
   * Returns the stored state of a group, or empty if the group has never written or was destroyed.
   */
  Optional<GroupLogState> load(long groupId);

  /**
   * Returns the stored entries in {@code [low, high)}, limited to {@code bytesMax} but always
   * including the first one. Called only for entries that have been reported as durable.
   */
  List<Entry> entries(long groupId, long low, long high, long bytesMax);

  /**
   * Asynchronous variant of {@link #entries}. The default implementation reads synchronously.
   *
   * @param withPrevious whether to also return the term of the entry before {@code low}
   */
  default CompletableFuture<StoredEntries> fetch(
      long groupId, long low, long high, long bytesMax, boolean withPrevious) {
    long previousTerm = withPrevious ? entries(groupId, low - 1, low, 1).get(0).term() : 0;
    return CompletableFuture.completedFuture(
        new StoredEntries(previousTerm, entries(groupId, low, high, bytesMax)));
  }

  /** Returns the IDs of the groups that have stored state, in ascending order. */
  List<Long> groups();

  /**
   * Returns the memory limit shared by the log entry caches of all groups. By default it is
   * unlimited.
   */
  default LogCache cache() {
    return new LogCache(Long.MAX_VALUE);
  }

  /**
   * Returns the log store's write pressure, from 0 (no pressure) to 1 ({@link #submit} is being
   * throttled). May perform disk I/O.
   */
  default double writePressure() {
    return 0;
  }
}

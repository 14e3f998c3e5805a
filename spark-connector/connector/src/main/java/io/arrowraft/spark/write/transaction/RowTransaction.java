package io.arrowraft.spark.write.transaction;

import io.arrowraft.keys.Bytes;
import java.util.Set;

/**
 * Driver-side handle of the transaction of a write statement. Every write set must be completed, by
 * a task or by the driver, before the commit.
 */
public interface RowTransaction {
  /** Returns the sink for a statement that only inserts rows and reads no existing ones. */
  RowSink additions();

  /** Returns the sink for a statement that updates or deletes rows and may also insert. */
  RowSink changes();

  /** Like {@link #changes}, but the writers also report {@link TaskWriter#partitions}. */
  RowSink replacements();

  /**
   * Makes the transaction conflict with all others that overwrite one of the partitions.
   *
   * @param writeSet a write set that no task uses; this call completes it
   */
  void lockPartitions(int writeSet, Set<Bytes> partitions);

  /** Atomically makes all write sets visible. */
  void commit();

  /**
   * Rolls back the transaction after a failure. Idempotent. Cluster errors are suppressed so that
   * they do not mask the original failure; this is safe because an uncommitted transaction never
   * commits and its locks expire.
   */
  void rollback();
}

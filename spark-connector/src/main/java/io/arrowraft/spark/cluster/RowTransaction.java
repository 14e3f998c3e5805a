package io.arrowraft.spark.cluster;

import io.arrowraft.spark.write.RowSink;

/**
 * Transaction of one statement that writes to a table, as its driver sees it. Each of its shares
 * must be written, by a task or by the driver itself, before it commits.
 */
public interface RowTransaction {
  /** Where a statement writes that only adds rows: it looks at none that are there. */
  RowSink additions();

  /** Where a statement writes that changes or removes rows, and may add some as well. */
  RowSink changes();

  /** Makes the writes of all shares visible, all at once. */
  void commit();

  /**
   * Gives the transaction up after a failure. Idempotent, and does not fail for the cluster's sake,
   * which would hide that failure: what is not committed never will be, and its locks expire.
   */
  void rollback();
}

/**
 * The distributed transaction of a write statement, independent of the Spark interface that started
 * it.
 *
 * <p>Reading order:
 *
 * <ol>
 *   <li>{@code RowTransaction} is the handle on the driver; {@code DistributedRowTransaction}
 *       implements it.
 *   <li>{@code RowSink} is sent to the executors, where it opens a {@code TaskWriter} for each task
 *       attempt.
 *   <li>{@code TaskWriteSetWriter} prewrites the rows of a task in batches, and {@code InputDigest}
 *       checksums its input.
 *   <li>{@code StreamBatch} decides whether a micro-batch is written, skipped or rejected. {@code
 *       ApplicationWrite} does so for {@code txnAppId} and {@code txnVersion}.
 * </ol>
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>The driver begins and commits the transaction. Each task has its own write set. If a task
 *       is retried, exactly one complete attempt is committed.
 *   <li>A task buffers a limited number of rows. Its other rows are prewritten in the stores, where
 *       they are invisible until the commit.
 * </ol>
 *
 * <p>Threading: a writer is confined to its task's thread.
 */
package io.arrowraft.spark.write.transaction;

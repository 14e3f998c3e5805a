/**
 * Driver-side planning of batch and streaming change queries: timestamp intervals, tasks and
 * service safe points. The code that tasks run is in the {@code changes} package.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A commit is never split across micro-batches.
 *   <li>Tables and columns are identified by id. A logged batch can be replayed after a rename and
 *       after any change of columns.
 *   <li>If rows disappear without a change record, or a checkpoint belongs to another table or
 *       cluster, the stream fails before it logs a batch.
 * </ol>
 *
 * <p>Threading: a plan is confined to the thread of its query or stream.
 */
package io.arrowraft.spark.changelog;

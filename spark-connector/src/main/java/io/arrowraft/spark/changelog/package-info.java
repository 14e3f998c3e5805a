/**
 * The planning of queries and streams of changes, on the driver: intervals of timestamps, their
 * tasks and their claims. The tasks run the package {@code changes}.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>No commit is divided among micro-batches.
 *   <li>Tables and columns are identified by id. A logged batch can be replayed after a rename and
 *       after any change of columns.
 *   <li>If rows disappear without a change, or a checkpoint belongs to another table or cluster,
 *       the stream fails before it logs a batch.
 * </ol>
 *
 * <p>Threading: a plan belongs to the thread of its query or stream.
 */
package io.arrowraft.spark.changelog;

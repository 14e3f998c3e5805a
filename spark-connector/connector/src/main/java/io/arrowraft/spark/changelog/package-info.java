/**
 * Driver-side planning of batch and streaming change queries: timestamp intervals, tasks and
 * service safe points. The code that tasks run is in {@link io.arrowraft.spark.changelog.reader
 * changelog.reader}.
 *
 * <p>Reading order:
 *
 * <ol>
 *   <li>{@code TikvChangelog} is the table that Spark reads, and {@code ChangelogScanBuilder}
 *       builds its scan.
 *   <li>{@code ChangeBatch} reads a fixed interval, which {@code ChangePlan} divides into tasks.
 *   <li>{@code ChangelogMicroBatchStream} reads micro-batches. It uses {@code ChangeOffset}, {@code
 *       InitialOffset} and {@code BatchClock} for their boundaries, and {@code TableHistory} to
 *       follow a table across renames. {@code BatchLimits} applies rate limits.
 *   <li>{@code StreamedTable} uses the same stream for {@code readStream.table}.
 * </ol>
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A commit is never split across micro-batches. The existing rows of a table stream are split
 *       by key, and are all read at one timestamp.
 *   <li>Tables and columns are identified by id. A logged batch can be replayed after a rename and
 *       after any change of columns.
 *   <li>If rows disappear without a change record, or a checkpoint belongs to another table or
 *       cluster, the stream fails before it logs a batch.
 * </ol>
 *
 * <p>Threading: a plan is confined to the thread of its query or stream.
 */
package io.arrowraft.spark.changelog;

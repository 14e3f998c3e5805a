/**
 * Executes transactional requests on a store: the write scheduler and its latches, snapshot reads,
 * and the in-memory concurrency control between readers and writers.
 *
 * <p>The entry points are {@link io.arrowraft.server.txn.WriteScheduler} and {@link
 * io.arrowraft.server.txn.SnapshotReads}.
 *
 * <ol>
 *   <li>Commands with overlapping keys run one at a time, in arrival order. A command holds its
 *       latches from before its snapshot is taken until its write is applied or has definitely
 *       failed, even if the caller disconnects.
 *   <li>Commands that start together may share a snapshot and a log entry. They all hold their
 *       latches, so none could observe another's writes.
 *   <li>A write is proposed only in the term of the snapshot that it was evaluated on (correctness
 *       rule 51). Mutations that depend only on the region's range, not on a snapshot, may be
 *       proposed in any term, because the region's version is checked when they are applied.
 *   <li>{@link io.arrowraft.server.txn.MemoryLocks#maxTimestamp()} is at least as high as every
 *       read timestamp, and is raised before the read's snapshot is taken (rules 35 and 42).
 *   <li>An async or one-phase commit locks its keys in memory before it reads that maximum, and
 *       holds the locks until it is applied or has definitely failed. It is rejected until the
 *       leader of a new term has synchronised the maximum with the placement driver (rules 35 and
 *       36).
 *   <li>A two-phase lock records the sealed timestamp as its commit floor. Only a timestamp that
 *       the placement driver has issued is sealed (rule 32).
 *   <li>The number and size of pending commands are limited. A command above the limit is rejected
 *       with {@code ServerIsBusy} and has no effect.
 *   <li>A high-priority request ({@code Context.priority}) gets a worker before other waiting
 *       requests, and a high-priority write is not throttled for their benefit. The lowest priority
 *       still gets one turn in eight.
 *   <li>Every snapshot is closed by the step that used it, including on failure.
 * </ol>
 *
 * <p>Threading: each region's commands are scheduled on one of several loops. Commands and reads
 * that may block run on worker pools. {@code Latches} and {@code MemoryLocks} are shared by all.
 */
package io.arrowraft.server.txn;

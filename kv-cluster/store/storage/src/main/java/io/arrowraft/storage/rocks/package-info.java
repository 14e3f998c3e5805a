/**
 * The RocksDB implementation of the engine interface, and the data directory that contains it.
 *
 * <ol>
 *   <li>A native handle is released only after its last reader has finished, and no new reader is
 *       admitted afterwards. {@link io.arrowraft.storage.rocks.ReaderGate} counts the readers.
 *   <li>The SST format version is set explicitly, so that the RocksDB version bundled with Spark
 *       can read the files.
 *   <li>All instances in a process share one block cache and one write buffer budget.
 *   <li>A directory is used by one process at a time, and never by another cluster, node or format.
 *   <li>SST files that a compaction could not read are durably recorded before writes start
 *       failing, so that the next start can drop them. See {@link
 *       io.arrowraft.storage.rocks.CorruptSstTracker}.
 *   <li>Deleted data does not slow down reads and writes of nearby keys. A seek for one key is
 *       bounded to that key ({@link io.arrowraft.storage.rocks.MovableBound}), and the cost of a
 *       range deletion is independent of the range's current or past contents ({@link
 *       io.arrowraft.storage.rocks.RangeDeletions}).
 *   <li>A synced write is recorded in the {@link io.arrowraft.storage.rocks.HighWaterMark} after
 *       its sync and before it returns. An instance that does not reach its mark is not opened.
 * </ol>
 *
 * <p>Threading: everything except iterators is thread-safe. RocksDB runs its own background
 * threads. Reads and writes block the calling thread on disk I/O.
 */
package io.arrowraft.storage.rocks;

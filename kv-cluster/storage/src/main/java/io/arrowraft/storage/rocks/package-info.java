/**
 * The engine on disk: RocksDB behind the engine port, and the data directory it lives in.
 *
 * <ol>
 *   <li>A native handle is released only after the last reader that could touch it has left, and no
 *       reader enters after that: {@link io.arrowraft.storage.rocks.ReaderGate} counts them.
 *   <li>The table format version is explicit, so that the files stay readable by the RocksDB
 *       version that Spark brings.
 *   <li>All instances of a process share one block cache and one write-buffer budget.
 *   <li>A directory is used by one process at a time and never by another cluster, node or format.
 *   <li>Which tables a compaction could not read is durable before writes fail for it, so that the
 *       next start can do without them: {@link io.arrowraft.storage.rocks.UnreadableTables}.
 *   <li>What was deleted costs nothing to who reads or writes beside it: a search for one key ends
 *       with that key ({@link io.arrowraft.storage.rocks.MovableBound}), and to delete a range is
 *       the same work whatever is or was in it ({@link io.arrowraft.storage.rocks.RangeDeletions}).
 *   <li>A synced write is recorded in the {@link io.arrowraft.storage.rocks.HighWaterMark} after
 *       its sync and before it returns. An instance that does not reach its mark is not opened.
 * </ol>
 *
 * <p>Threading: everything but iterators may be used from any thread. RocksDB brings background
 * threads of its own; reads and writes block the calling thread on disk.
 */
package io.arrowraft.storage.rocks;

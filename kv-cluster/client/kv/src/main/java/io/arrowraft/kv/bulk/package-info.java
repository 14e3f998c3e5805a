/**
 * Bulk import: ingests sorted key-value pairs directly into the stores as SST files, bypassing
 * transactions and the Raft log. It is several times faster than transactions, but requires
 * exclusive use of the key range.
 *
 * <p>The caller's contract is the same as for TiKV's importers:
 *
 * <ol>
 *   <li>No other client may write to the range until the import finishes. The import ignores locks,
 *       so a concurrent transaction can lose its write or overwrite an imported row.
 *   <li>Until the import finishes, readers may see any subset of its data. All pairs have the same
 *       commit timestamp, obtained when the import begins, and become visible one file at a time. A
 *       reader with an earlier timestamp never sees any of them.
 *   <li>If an import fails, is cancelled or its process dies, the data imported so far remains.
 *       Either delete the range, or rerun the import with the same pairs ({@link
 *       io.arrowraft.kv.bulk.ImportOptions#resuming}), which writes them as newer versions on top
 *       of the existing ones.
 * </ol>
 *
 * <p>The import guarantees the following:
 *
 * <ol>
 *   <li>It checks that the table has no rows at the commit timestamp, resolving any locks that the
 *       check encounters. Keys must be unique: two adjacent equal keys fail the import.
 *   <li>The pairs for a region are streamed to its leader, which copies the finished files to the
 *       other stores, and then to any store that did not get a copy. The responses must be
 *       identical and must report the number of pairs sent; the leader then ingests the files. If
 *       the region changes or a response is lost, the pairs are regrouped and resent. This is
 *       idempotent, because the pairs and the timestamp are the same.
 *   <li>A service safe point keeps garbage collection below the commit timestamp until the import
 *       finishes. Stores reject versions at or below the safe point.
 *   <li>Memory use is limited to a few slices of pairs. Unsorted input is sorted first, in memory
 *       up to the configured limit and in temporary files beyond it.
 * </ol>
 *
 * <p>{@code StagedRange} supports imports by multiple processes that may fail and be retried. It is
 * implemented by {@code RunWriter}, {@code RunLog} and {@code RunAudit}.
 *
 * <p>Threading: rows are encoded and sorted on the encoder pool, one task per import at a time.
 * Routing and streams are confined to the client's event loop.
 */
package io.arrowraft.kv.bulk;

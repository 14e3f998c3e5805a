/**
 * The storage engine interface: an ordered key-value store with column families, atomic batches and
 * snapshots.
 *
 * <p>There are two implementations, {@code memory} for the simulator and tests and {@code rocks}
 * for production. The same contract test runs against both. Invariants:
 *
 * <ol>
 *   <li>A {@link io.arrowraft.storage.engine.WriteBatch} is applied atomically across column
 *       families, in the order of its operations.
 *   <li>Keys are ordered as unsigned bytes. An empty lower or upper bound means unbounded.
 *   <li>After {@code sync()} returns, everything written before the call survives a crash. Without
 *       a sync, a crash preserves a prefix of the batches: never a partial batch, and never a later
 *       batch without an earlier one.
 *   <li>A snapshot or iterator sees exactly the batches written before it was opened.
 *   <li>After a write or sync fails with a disk error, all later writes and syncs fail. Reads may
 *       continue.
 *   <li>When {@code ingest()} returns, the ingested files and all earlier writes are durable. A
 *       crash never preserves an ingested file without the batches that precede it. Until a file is
 *       deleted, it can be ingested again with the same effect.
 *   <li>{@code close()} rejects new readers and waits for open ones, so a reader never uses a
 *       closed native handle.
 * </ol>
 *
 * <p>Threading: engines and snapshots are thread-safe; an iterator must be used by one thread at a
 * time. An engine takes ownership of the byte arrays passed to it, and callers must not modify the
 * arrays it returns.
 */
package io.arrowraft.storage.engine;

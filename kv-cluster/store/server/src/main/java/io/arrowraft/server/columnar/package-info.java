/**
 * The columnar tier of a store. Column chunks are derived from the rows of the store's replicas,
 * kept up to date by change streams, and read instead of the rows. The entry point is {@link
 * io.arrowraft.server.columnar.ColumnarTier}; see decision record 0025 for the rationale.
 *
 * <ol>
 *   <li>The rows are the source of truth. The tier may fall back to them for any range.
 *   <li>A read first takes its snapshot and then updates the deltas to the snapshot's applied
 *       index.
 *   <li>A snapshot reads chunks only if its epoch version matches the one their stream has reached.
 *   <li>A manifest is used only if its index matches its stream's checkpoint.
 *   <li>A chunk file failure never stops the store or fails a query.
 *   <li>A region without chunks or builds has no stream, and the apply loop never waits for the
 *       tier.
 *   <li>Policies, imports and redirects determine only where and when chunks are built and read.
 * </ol>
 *
 * <p>The monitor of {@link io.arrowraft.server.columnar.FollowedRegions} guards all directories,
 * deltas and their streams. Plans acquire it once per chunk. The single background worker acquires
 * it to process a slice of a stream or a manifest. Scanning, building and loading columns run
 * without the lock.
 */
package io.arrowraft.server.columnar;

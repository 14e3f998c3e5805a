/**
 * The columnar tier of a store: column chunks that are derived from the rows of its replicas, kept
 * fresh by their change streams, and read in the place of the rows. Begin with {@link
 * io.arrowraft.server.columnar.ColumnarTier}; the reasons are in {@code docs/decisions/0007}.
 *
 * <ol>
 *   <li>The rows are the truth. For any range the tier may leave the answer to them.
 *   <li>A read takes its view first, and then feeds the deltas up to the view's entry.
 *   <li>Chunks are read only by views of the epoch version that their stream has reached.
 *   <li>A manifest is used only if its index is that of its stream's checkpoint.
 *   <li>No failure of a chunk file stops the store or fails a query.
 *   <li>A region without chunks and builds has no stream, and apply never waits for the tier.
 * </ol>
 *
 * <p>The monitor of {@link io.arrowraft.server.columnar.FollowedRegions} guards all directories,
 * deltas and their streams. Plans hold it once for a chunk, the one background worker for a slice
 * of a stream or a manifest. Scanning, building and loading columns happen outside of it.
 */
package io.arrowraft.server.columnar;

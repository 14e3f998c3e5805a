/**
 * Tracks the chunks of each region, selects the next chunks to build, and evicts chunks when space
 * is low.
 *
 * <ol>
 *   <li>The chunks of a directory do not overlap, and each is contained in one table and one
 *       region.
 *   <li>For a key that is not in its delta, a chunk matches the row store at every timestamp at or
 *       after its horizon and in every snapshot at or after its applied index.
 *   <li>Any chunk may be removed at any time. Ranges without a chunk are read from the row store.
 * </ol>
 *
 * <p>Classes are used by one thread at a time unless documented otherwise. Times are in nanoseconds
 * of the caller's clock.
 */
package io.arrowraft.coprocessor.columnar.directory;

/**
 * Tracks the changes in a chunk's key range since the chunk was built, and merges them with the
 * chunk during reads.
 *
 * <ol>
 *   <li>A key is never removed from a {@link io.arrowraft.coprocessor.columnar.delta.Delta}, and it
 *       hides the chunk's row at every timestamp.
 *   <li>A delta holds only the newest version of a key. Older versions are read from the row store.
 * </ol>
 *
 * <p>A delta or a scan is used by one thread at a time. An overlay is shared among readers.
 */
package io.arrowraft.coprocessor.columnar.delta;

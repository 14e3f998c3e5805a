/**
 * What has changed in a chunk's range since the chunk was built, and how a read lays that over it.
 *
 * <ol>
 *   <li>A key that is in a {@link io.arrowraft.coprocessor.columnar.delta.Delta} stays there, and
 *       hides the chunk's row at every timestamp.
 *   <li>Only the newest version of a key is held. The row store has the others.
 * </ol>
 *
 * <p>A delta and a scan are for one thread at a time; an overlay is shared among readers.
 */
package io.arrowraft.coprocessor.columnar.delta;

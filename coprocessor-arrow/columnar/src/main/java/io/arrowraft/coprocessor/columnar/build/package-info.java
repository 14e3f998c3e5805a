/**
 * Chunks and their columns, made of the newest version of each row.
 *
 * <ol>
 *   <li>No build needs an old version, so garbage collection has to wait for none.
 *   <li>Row {@code i} of every column belongs to key {@code i}, or that key is in the delta.
 * </ol>
 *
 * <p>A build is for one thread, and touches nothing that is shared.
 */
package io.arrowraft.coprocessor.columnar.build;

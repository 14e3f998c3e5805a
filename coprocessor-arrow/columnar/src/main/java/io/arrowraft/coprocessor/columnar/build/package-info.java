/**
 * Builds chunks and their columns from the newest version of each row.
 *
 * <ol>
 *   <li>A build never needs an old version, so it never holds back garbage collection.
 *   <li>Row {@code i} of every column belongs to key {@code i}, unless that key is in the delta.
 * </ol>
 *
 * <p>A build is single-threaded and accesses no shared state.
 */
package io.arrowraft.coprocessor.columnar.build;

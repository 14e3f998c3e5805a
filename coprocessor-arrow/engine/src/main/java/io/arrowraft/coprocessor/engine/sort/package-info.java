/**
 * Sorts buffered rows, for {@code ORDER BY}, top-N steps and windows. {@code SortedRows} is the
 * result. {@code SampleSort} divides the rows into one key range for each thread. {@code
 * RangeSorter} sorts a range by the 64-bit words of each {@code NormalizedKey} in turn, with {@code
 * RadixSort}.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>The sort is stable, so its result does not depend on the number of threads.
 *   <li>Normalized keys and {@code RowComparator} define the same order, which is Spark's.
 * </ol>
 *
 * <p>Threading: the calling thread allocates all memory. Tasks write disjoint ranges of shared
 * arrays.
 */
package io.arrowraft.coprocessor.engine.sort;

/**
 * The client side of coprocessor reads. Splits key ranges by region, runs a plan on the stores with
 * one stream per region, and returns Arrow batches.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>Every row in the ranges, as of the read timestamp, is processed exactly once, even if
 *       regions split, move or fail during the read. A batch is returned only after the store has
 *       confirmed which keys it and the preceding batches cover. Unconfirmed batches of a failed
 *       attempt are discarded and read again. An aggregation confirms its keys only at the end of
 *       the region, or when the store runs low on memory and sends its current groups, so a group
 *       may be returned once per confirmation.
 *   <li>A retry reads at the same timestamp.
 *   <li>The reader owns all buffers. A batch is valid until the next one is requested.
 *   <li>In-flight and buffered data are bounded. When the buffer limit is exceeded, batches are
 *       returned before they are confirmed, and a failure of that attempt then fails the read.
 * </ol>
 *
 * <p>Threading: a reader is confined to the thread that reads from it. Streams deliver results on
 * the client's threads through a bounded queue, which is the only shared state.
 */
package io.arrowraft.coprocessor.read;

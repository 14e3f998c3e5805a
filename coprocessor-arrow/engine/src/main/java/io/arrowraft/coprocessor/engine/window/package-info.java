/**
 * Window functions. The SQL server computes a {@code WindowDefinition} over all its rows with
 * {@code WindowReader}. The stores run only {@code PartitionTopNOperator}, which drops the rows
 * whose rank the query rejects.
 *
 * <p>The rows are sorted by partition and order. Each {@code AnalyticCall} then has an {@code
 * AnalyticColumn}, which computes its results in one pass of a {@code PartitionCursor}. The
 * accumulators of the aggregation are not used, because a frame needs a result for each row, and
 * must also remove rows.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>The start and the end of a frame never move backwards, not even between partitions.
 *   <li>The work for a row does not depend on the size of its frame, except for a sliding sum of
 *       doubles.
 * </ol>
 *
 * <p>Threading: the calling thread allocates all memory. Each task computes whole partitions, and
 * writes only the array elements at their positions.
 */
package io.arrowraft.coprocessor.engine.window;

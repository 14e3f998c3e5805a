/**
 * Table statistics, their stored format, and selectivity estimation. {@link
 * io.arrowraft.spark.planner.statistics.analyze statistics.analyze} collects the statistics.
 *
 * <p>Reading order:
 *
 * <ol>
 *   <li>{@code TableStatistics} contains a {@code ColumnDistribution}, with a {@code
 *       ValueHistogram}, for each analyzed column.
 *   <li>{@code Selectivity} estimates the fraction of rows that pass a filter.
 *   <li>{@code StatisticsCodec} encodes the statistics for storage in the cluster.
 * </ol>
 *
 * <p>Invariant: statistics affect a query's plan, never its result.
 *
 * <p>Threading: all classes are immutable.
 */
@NullMarked
package io.arrowraft.spark.planner.statistics;

import org.jspecify.annotations.NullMarked;

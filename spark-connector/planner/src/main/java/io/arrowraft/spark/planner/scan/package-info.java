/**
 * Scan planning, from Spark's pushdown calls to statistics and tasks. It uses {@link
 * io.arrowraft.spark.planner.pushdown pushdown} to translate expressions, {@link
 * io.arrowraft.spark.planner.access access} to choose indexes, and {@link
 * io.arrowraft.spark.planner.columnar columnar} to read batches in tasks.
 *
 * <p>Reading order:
 *
 * <ol>
 *   <li>{@code TikvScanBuilder} collects the pushed operations in a {@code ScanSpec}.
 *   <li>{@code TikvScan} reports statistics, ordering and partitioning to Spark ({@code
 *       TikvStatistics}, {@code KeyOrder}, {@code KeyGroups}). Optimizer rules use it through
 *       {@code ScanRewrite}, {@code JoinSide} and {@code ChunkHeaderAggregates}.
 *   <li>{@code RuntimeFilteredBatch} adds join keys when the query runs ({@code JoinFilter}, {@code
 *       JoinKeySource}).
 *   <li>{@code TikvBatch} locates the regions and groups them into tasks ({@code TaskSizes}).
 * </ol>
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>Two scans are equal only if they read the same rows, and they stay equal during execution.
 *   <li>A runtime filter preserves the ordering and partitioning that were reported to Spark.
 *   <li>A read on the driver ({@code DriverRead}) is limited in size, and the query's result does
 *       not depend on it.
 * </ol>
 *
 * <p>Threading: a builder is confined to the thread that plans its query; scans are thread-safe.
 */
@NullMarked
package io.arrowraft.spark.planner.scan;

import org.jspecify.annotations.NullMarked;

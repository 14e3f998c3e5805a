/**
 * Runs joins, aggregations and sorts over scans in the vectorized engine, partly in the stores and
 * partly in the process that planned them: the Spark driver or the SQL server.
 *
 * <p>Reading order:
 *
 * <ol>
 *   <li>A {@code Pipeline} is a source and the steps that its rows pass through. The build side of
 *       a join is another pipeline. {@code PipelineScan} is its leaf in a Catalyst plan.
 *   <li>{@code PipelineExecution} computes the build sides, smallest first, and passes their keys
 *       to the scans that have not started ({@code KeyFilters}). It then runs the steps in the
 *       stores if that saves more rows than it sends ({@code PipelineCosts}), and otherwise on
 *       {@code Workers}.
 *   <li>{@code PipelineEstimate} predicts these decisions, for routing and for {@code EXPLAIN}.
 *   <li>{@code PipelineHost} is the process. {@code DriverExecution} is that of Spark.
 * </ol>
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>The result does not depend on where a step runs or on which key filters are applied.
 *   <li>Every scan reads at its own timestamp, which is that of the query unless it time travels.
 *   <li>All buffered rows, hash tables and groups are reserved from the host before allocation.
 * </ol>
 *
 * <p>Threading: plans are immutable. A run is confined to the thread of its query, and waits for
 * its workers before it returns.
 */
@NullMarked
package io.arrowraft.spark.planner.pipeline;

import org.jspecify.annotations.NullMarked;

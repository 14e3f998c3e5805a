/**
 * Plans Catalyst joins, aggregations and sorts over the connector's scans as {@linkplain
 * io.arrowraft.spark.planner.pipeline pipelines} of the vectorized engine.
 *
 * <p>Reading order:
 *
 * <ol>
 *   <li>{@code PipelinePlanner} translates a plan from its leaves up. {@code PlannedRows} is the
 *       result for one node.
 *   <li>{@code InnerJoins} orders adjacent inner joins, {@code HashJoins} creates one join, and
 *       {@code KeyClass} estimates its size. {@code Aggregations} translates an aggregation.
 *   <li>{@code StoreJoinRule} chooses the joins to push down in Spark, and {@code PushedJoinExec}
 *       runs them. The SQL server vectorizes every operator that it can.
 * </ol>
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A join whose condition can fail keeps its inputs, so reordering causes no new error.
 *   <li>Planning reads no rows.
 *   <li>The plan that replaces an abandoned join is optimized without {@code StoreJoinRule}.
 * </ol>
 *
 * <p>Threading: a planner serves one plan, on the thread that optimizes it.
 */
package io.arrowraft.spark.planner.join;

/**
 * Chooses where a query runs, and runs analytical queries in the coprocessors or on Spark.
 *
 * <p>Reading order:
 *
 * <ol>
 *   <li>{@code QueryRouter} is the entry point. {@code RouteSelector} chooses the route, within the
 *       restrictions of {@code PlanSources}. {@code MemoryFallback} corrects a wrong choice.
 *   <li>{@code CoprocessorRoute} pushes operators down ({@code PushedPlan}), and reads the scans as
 *       rows ({@code ScanRows}) or as Arrow batches ({@code ScanBatches}). {@code PipelineRows}
 *       reads its vectorized joins, aggregations and sorts. {@code TransactionWrites} gives the
 *       scans the uncommitted rows.
 *   <li>{@link io.arrowraft.sql.execute.route.spark} has the Spark route.
 *   <li>{@link io.arrowraft.sql.execute.route.analytical} binds, admits and cancels the work of
 *       both routes.
 * </ol>
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>All routes read at the statement's timestamp and return the same rows, except for the
 *       rounding of floating-point sums and for orders that SQL leaves undefined.
 *   <li>A query that locks rows runs locally. A query on a table that its transaction has written
 *       never runs on Spark. The local and the coprocessor route overlay the same buffered writes,
 *       which are all that the transaction has written: the stores have only its locks.
 *   <li>Spark receives plans that the server has analyzed. It parses a user's text only for an
 *       administrator, and only if a setting allows it.
 *   <li>A statement that waits for its client has no slot in the queue, and occupies no thread
 *       other than its own.
 * </ol>
 *
 * <p>Threading: the router is shared. A query and its result are confined to the statement's
 * thread. Vectorized pipelines also use the shared workers of the coprocessor route, but only while
 * the statement computes.
 */
package io.arrowraft.sql.execute.route;

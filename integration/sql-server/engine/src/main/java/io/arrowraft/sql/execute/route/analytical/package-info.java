/**
 * Classes shared by the coprocessor route and the Spark route: the admission queue ({@code
 * AnalyticsQueue}), a statement's place in it ({@code AnalyticalRun}), and the binding of a cached
 * plan to one execution ({@code PlanBinder}).
 *
 * <p>Threading: the queue is thread-safe. The other classes belong to one statement.
 */
package io.arrowraft.sql.execute.route.analytical;

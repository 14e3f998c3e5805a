/**
 * Rewrites a logical plan to an equivalent one that is faster to run.
 *
 * <p>{@code CatalystSetup} applies the few rules of {@code BlockOptimizer} to a simple query, such
 * as {@code SELECT a FROM t WHERE id = 1}, and Catalyst's rules ({@code FixedPointOptimizer}) to
 * any other. Before that, {@code ExistsLimits} and {@code CorrelatedLimits} rewrite the subqueries
 * that Catalyst would plan badly.
 *
 * <p>Invariant: no rule depends on the value of a parameter, so the result can be cached. The
 * executors choose access paths and join orders.
 *
 * <p>Threading: all entry points are thread-safe.
 */
package io.arrowraft.sql.optimize;

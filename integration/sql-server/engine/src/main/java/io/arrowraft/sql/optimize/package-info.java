/**
 * Turns a statement into an optimized Catalyst plan, and caches the plan for all sessions.
 *
 * <p>{@link io.arrowraft.sql.optimize.SqlPlanner} takes the values out of a statement and looks up
 * the remaining template in {@code PlanCache}. On a miss, the dialect's {@link
 * io.arrowraft.sql.optimize.StatementPlanner} resolves it, and {@link
 * io.arrowraft.sql.optimize.Planning} optimizes it, with the few rules of {@code BlockOptimizer} if
 * it is simple.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A parameter never changes a result. If Catalyst requires a constant, or derives a type from
 *       a value, the parameter is <em>pinned</em>: it is planned as a literal, and its value
 *       becomes part of the cache key.
 *   <li>A cached plan contains nothing of a session except its key: namespace, dialect, modes,
 *       collation and time zone. The time, the user and variables are parameters.
 *   <li>Every execution validates the schemas and views of its plan, and checks the privileges.
 *   <li>A statement without tables does not contact the cluster.
 * </ol>
 *
 * <p>Planning runs on the statement's thread. Plans are immutable, but some of their expressions
 * have state, so an executor evaluates copies.
 */
package io.arrowraft.sql.optimize;

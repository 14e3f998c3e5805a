/**
 * Finds the plan of a query or DML in the cache that all sessions share, or builds it.
 *
 * <p>{@code SqlPlanner} takes the values out of a statement and looks up the remaining template in
 * {@code PlanCache}. On a miss, the {@code StatementPlanner} of the session's dialect parses, binds
 * and optimizes it.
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
 * <p>Threading: the cache is thread-safe. Planning runs on the statement's thread.
 */
package io.arrowraft.sql.prepare;

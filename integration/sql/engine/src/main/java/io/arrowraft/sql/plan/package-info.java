/**
 * Turns a statement into an optimized Catalyst plan, and caches the plan for all sessions.
 *
 * <p>{@link io.arrowraft.sql.plan.SqlPlanner} takes the values out of a statement and looks up the
 * remaining template in {@code PlanCache}. On a miss, {@link io.arrowraft.sql.plan.Planning} runs:
 *
 * <ol>
 *   <li>{@code SyntaxRewrites} and {@code LockingClauses} on the tokens, and {@code TokenParser};
 *   <li>{@code QueryRewrites} and the dialect on the parsed plan;
 *   <li>the analyzer, with {@code QueryAnalysis} for tables and views, {@code GroupingRules} and
 *       {@code CharComparisons};
 *   <li>{@code CorrelatedLimits} and the optimizer.
 * </ol>
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A parameter never changes a result. If Catalyst requires a constant, or derives a type from
 *       a value, the parameter is <em>pinned</em>: it is planned as a literal, and its value
 *       becomes part of the cache key.
 *   <li>A cached plan contains nothing of a session except its key: namespace, dialect and time
 *       zone. The time, the user and variables are parameters.
 *   <li>Every execution validates the schemas and views of its plan, and checks the privileges.
 *   <li>A statement without tables does not contact the cluster.
 * </ol>
 *
 * <p>Planning runs on the statement's thread. Plans are immutable, but some of their expressions
 * have state, so an executor evaluates copies.
 */
package io.arrowraft.sql.plan;

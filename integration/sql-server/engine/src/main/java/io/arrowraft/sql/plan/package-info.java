/**
 * The plans that binding and optimization produce, and that the executors run.
 *
 * <p>A {@code PlannedStatement} is a {@code QueryPlan}, a {@code SessionQuery} or a {@code
 * WritePlan}. It has a {@code ParameterSlot} for each value that can differ between executions,
 * such as the 7 of {@code WHERE id = 7}. A {@code BoundStatement} adds the values of one execution.
 *
 * <p>Threading: sessions share plans. Plans are immutable, but some of their expressions have
 * state, so an executor evaluates copies.
 */
package io.arrowraft.sql.plan;

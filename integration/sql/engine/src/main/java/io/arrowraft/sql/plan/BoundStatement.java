package io.arrowraft.sql.plan;

/**
 * A plan and the values of its parameters for one execution.
 *
 * @param parameters by slot, in Catalyst's representation
 */
public record BoundStatement(PlannedStatement plan, Object[] parameters) {}

package io.arrowraft.sql.plan;

import java.util.List;

/**
 * A plan and the values of its parameters for one execution.
 *
 * @param parameters by slot, in Catalyst's representation
 * @param moreRows the second and later rows of {@code INSERT ... VALUES}, each as the same
 *     statement with only that row. Rows whose values have the same types share a plan instance
 */
public record BoundStatement(
    PlannedStatement plan, Object[] parameters, List<BoundStatement> moreRows) {
  public BoundStatement(PlannedStatement plan, Object[] parameters) {
    this(plan, parameters, List.of());
  }
}

package io.arrowraft.sql.plan;

import static io.arrowraft.spark.planner.catalyst.Trees.everywhere;

import io.arrowraft.sql.expression.correlation.Placeholder;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.types.DataType;

/**
 * A parameter of a plan: an element of {@link BoundStatement#parameters}. It is constant during an
 * execution, but Catalyst cannot fold it. An executor replaces it before evaluating an expression.
 */
public final class ParameterSlot extends Placeholder {
  private final int slot;
  private final DataType type;
  private final boolean nullable;

  public ParameterSlot(int slot, DataType type, boolean nullable) {
    this.slot = slot;
    this.type = type;
    this.nullable = nullable;
  }

  /** Returns the index of the value. */
  public int slot() {
    return slot;
  }

  /** Replaces the parameters of an expression, except in its subqueries, with literals. */
  public static Expression bind(Expression expression, Object[] parameters) {
    return expression.transformUp(everywhere(part -> literal(part, parameters)));
  }

  /** Replaces all parameters of a plan with literals. */
  public static LogicalPlan bind(LogicalPlan plan, Object[] parameters) {
    return PlanTrees.transformExpressions(plan, part -> literal(part, parameters));
  }

  private static Expression literal(Expression expression, Object[] parameters) {
    return expression instanceof ParameterSlot parameter
        ? new Literal(parameters[parameter.slot], parameter.type)
        : expression;
  }

  @Override
  protected List<Object> fields() {
    return List.of(slot, type);
  }

  @Override
  public DataType dataType() {
    return type;
  }

  @Override
  public boolean nullable() {
    return nullable;
  }

  @Override
  public String sql() {
    return "?";
  }

  @Override
  public String toString() {
    return "?" + slot;
  }
}

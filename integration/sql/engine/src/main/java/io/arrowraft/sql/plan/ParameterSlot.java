package io.arrowraft.sql.plan;

import static io.arrowraft.spark.shared.catalyst.Trees.everywhere;
import static io.arrowraft.spark.shared.catalyst.Trees.seq;

import java.util.List;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.Unevaluable;
import org.apache.spark.sql.catalyst.expressions.codegen.CodegenContext;
import org.apache.spark.sql.catalyst.expressions.codegen.ExprCode;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.types.DataType;
import scala.collection.immutable.IndexedSeq;
import scala.collection.immutable.Seq;

/**
 * A parameter of a plan: an element of {@link BoundStatement#parameters}. It is constant during an
 * execution, but Catalyst cannot fold it. An executor replaces it before evaluating an expression.
 *
 * <p>Java cannot extend {@code LeafExpression}, so this class implements its methods.
 */
public final class ParameterSlot extends Expression implements Unevaluable {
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
  public DataType dataType() {
    return type;
  }

  @Override
  public boolean nullable() {
    return nullable;
  }

  @Override
  public boolean foldable() {
    return false;
  }

  @Override
  public Object eval(InternalRow input) {
    throw new IllegalStateException("Parameter " + slot + " is not bound");
  }

  @Override
  public ExprCode doGenCode(CodegenContext context, ExprCode code) {
    throw new IllegalStateException("Parameter " + slot + " is not bound");
  }

  @Override
  public Seq<Expression> children() {
    return seq(List.of());
  }

  @Override
  public Expression withNewChildrenInternal(IndexedSeq<Expression> children) {
    return this;
  }

  @Override
  public int productArity() {
    return 3;
  }

  @Override
  public Object productElement(int index) {
    return List.of(slot, type, nullable).get(index);
  }

  @Override
  public boolean canEqual(Object other) {
    return other instanceof ParameterSlot;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof ParameterSlot that && slot == that.slot && type.equals(that.type);
  }

  @Override
  public int hashCode() {
    return slot;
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

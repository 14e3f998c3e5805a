package io.arrowraft.sql.expression.limit;

import static io.arrowraft.spark.planner.catalyst.Trees.seq;

import io.arrowraft.spark.planner.catalyst.TransparentWrapper;
import java.io.Serializable;
import java.util.List;
import java.util.function.Supplier;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.codegen.CodegenContext;
import org.apache.spark.sql.catalyst.expressions.codegen.CodegenFallback;
import org.apache.spark.sql.catalyst.expressions.codegen.ExprCode;
import org.apache.spark.sql.types.DataType;
import scala.collection.immutable.IndexedSeq;
import scala.collection.immutable.Seq;

/** Evaluates another expression within a {@link ValueBudget}, and is displayed as that one. */
public abstract class LimitedExpression extends Expression
    implements TransparentWrapper, Serializable {
  private static final long serialVersionUID = 1;

  @SuppressWarnings("serial") // Spark's expressions are serializable.
  private final Expression inner;

  /** Null if the expression uses the budget of its thread. */
  private transient Supplier<ValueBudget> budgets;

  private transient ValueBudget.Share share;

  LimitedExpression(Expression inner) {
    this.inner = inner;
  }

  @Override
  public final Expression inner() {
    return inner;
  }

  /** Makes this instance and its later copies use the budgets of an executor. */
  public final void bindTo(Supplier<ValueBudget> source) {
    budgets = source;
  }

  /** Begins an evaluation. */
  final ValueBudget.Share begin() {
    ValueBudget budget = budgets == null ? ValueBudget.current() : budgets.get();
    if (share == null || share.budget() != budget) {
      share = budget.newShare(prettyName());
    }
    share.begin();
    return share;
  }

  abstract LimitedExpression with(IndexedSeq<Expression> children);

  @Override
  public final Expression withNewChildrenInternal(IndexedSeq<Expression> children) {
    LimitedExpression copy = with(children);
    copy.budgets = budgets;
    return copy;
  }

  @Override
  public Seq<Expression> children() {
    return seq(List.of(inner));
  }

  @Override
  public final DataType dataType() {
    return inner.dataType();
  }

  @Override
  public final boolean nullable() {
    return inner.nullable();
  }

  @Override
  public boolean foldable() {
    return inner.foldable();
  }

  @Override
  public final boolean deterministic() {
    return inner.deterministic();
  }

  @Override
  public final boolean throwable() {
    return inner.throwable();
  }

  @Override
  public final boolean stateful() {
    return true;
  }

  @Override
  public final int productArity() {
    return 1;
  }

  @Override
  public final Object productElement(int index) {
    return inner;
  }

  @Override
  public final boolean canEqual(Object other) {
    return getClass().isInstance(other);
  }

  @Override
  public final boolean equals(Object other) {
    return other instanceof LimitedExpression that && canEqual(that) && inner.equals(that.inner);
  }

  @Override
  public final int hashCode() {
    return inner.hashCode();
  }

  @Override
  public final String prettyName() {
    return inner.prettyName();
  }

  @Override
  public final String sql() {
    return inner.sql();
  }

  @Override
  public final String toString() {
    return inner.toString();
  }

  /**
   * An expression without generated code. Spark then runs its operator outside a generated stage.
   */
  public abstract static class Interpreted extends LimitedExpression implements CodegenFallback {
    private static final long serialVersionUID = 1;

    Interpreted(Expression inner) {
      super(inner);
    }

    @Override
    public final ExprCode doGenCode(CodegenContext context, ExprCode code) {
      return CodegenFallback.super.doGenCode(context, code);
    }
  }
}

package io.arrowraft.sql.plan;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.expression.collation.CollationReceiver;
import io.arrowraft.sql.expression.correlation.Placeholder;
import io.arrowraft.sql.session.StatementContext;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.types.DataType;
import scala.collection.immutable.IndexedSeq;
import scala.collection.immutable.Seq;

/**
 * A call that changes the session, or reads what the same statement changes. Only the local
 * executor can evaluate it. It is not deterministic, so Catalyst neither folds nor moves it.
 */
public final class SessionCall extends Placeholder implements CollationReceiver {
  /** The function. Sessions share it with the plan, so it must have no state. */
  public interface Body {
    /** Arguments and result are in Catalyst's representation. */
    Object apply(StatementContext context, Object[] arguments);

    /** See {@link CollationReceiver}. Most functions ignore the collation. */
    default Body withOperandCollation(String collation) {
      return this;
    }
  }

  /**
   * The name of a filter condition whose whole input must be computed before its first row is
   * returned.
   */
  public static final String MATERIALIZE = "materialize";

  private final String name;
  private final DataType type;
  private final Body body;
  private final List<Expression> arguments;

  public SessionCall(String name, DataType type, Body body, List<Expression> arguments) {
    this.name = name;
    this.type = type;
    this.body = body;
    this.arguments = List.copyOf(arguments);
  }

  public static boolean occursIn(Expression value) {
    return value.exists(SessionCall.class::isInstance);
  }

  /** Returns whether an operator is a filter on {@link #MATERIALIZE}. */
  public static boolean materializes(LogicalPlan node) {
    return node instanceof Filter filter
        && filter
            .condition()
            .exists(part -> part instanceof SessionCall call && call.name.equals(MATERIALIZE));
  }

  public Body body() {
    return body;
  }

  @Override
  public Expression withOperandCollation(String collation) {
    return new SessionCall(name, type, body.withOperandCollation(collation), arguments);
  }

  @Override
  protected List<Object> fields() {
    return List.of(name, type, body, children());
  }

  @Override
  public Seq<Expression> children() {
    return Trees.seq(arguments);
  }

  @Override
  public Expression withNewChildrenInternal(IndexedSeq<Expression> children) {
    return new SessionCall(name, type, body, Trees.list(children));
  }

  @Override
  public boolean deterministic() {
    return false;
  }

  @Override
  public DataType dataType() {
    return type;
  }

  @Override
  public boolean nullable() {
    return true;
  }

  @Override
  public String prettyName() {
    return name;
  }
}

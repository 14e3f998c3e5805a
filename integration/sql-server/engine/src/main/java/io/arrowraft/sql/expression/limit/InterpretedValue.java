package io.arrowraft.sql.expression.limit;

import io.arrowraft.sql.error.SqlException;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.HigherOrderFunction;
import org.apache.spark.sql.catalyst.expressions.TryEval;
import scala.collection.immutable.IndexedSeq;

/**
 * Charges a value whose evaluation it must control: a higher-order function, whose elements are
 * charged one by one, the body of its lambda function, or a {@code try_} function.
 */
public final class InterpretedValue extends LimitedExpression.Interpreted {
  private static final long serialVersionUID = 1;

  private final boolean element;

  /**
   * @param element whether the child is the body of a lambda function whose results are collected
   */
  InterpretedValue(Expression child, boolean element) {
    super(child);
    this.element = element;
  }

  @Override
  public Object eval(InternalRow input) {
    ValueBudget.Share share = begin();
    if (element) {
      Object value = inner().eval(input);
      share.budget().collect(value);
      return value;
    }
    return share.hold(
        inner() instanceof HigherOrderFunction
            ? share.budget().collecting(() -> inner().eval(input))
            : inner() instanceof TryEval attempt
                ? orNull(attempt.child(), input)
                : inner().eval(input));
  }

  /** Spark's {@code try_} functions would also turn an exceeded limit into NULL. */
  private static Object orNull(Expression value, InternalRow input) {
    try {
      return value.eval(input);
    } catch (SqlException ofServer) {
      throw ofServer;
    } catch (Exception invalidInput) {
      return null;
    }
  }

  /** A constant element is computed once, but collected many times. */
  @Override
  public boolean foldable() {
    return !element && super.foldable();
  }

  @Override
  LimitedExpression with(IndexedSeq<Expression> children) {
    return new InterpretedValue(children.head(), element);
  }
}

package io.arrowraft.sql.dialect;

import static io.arrowraft.spark.extensions.catalyst.Trees.everywhere;
import static io.arrowraft.spark.extensions.catalyst.Trees.list;
import static io.arrowraft.spark.extensions.catalyst.Trees.seq;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.BinaryPad;
import org.apache.spark.sql.catalyst.expressions.BoundReference;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.ILike;
import org.apache.spark.sql.catalyst.expressions.Like;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.RLike;
import org.apache.spark.sql.catalyst.expressions.RegExpCount;
import org.apache.spark.sql.catalyst.expressions.RegExpSubStr;
import org.apache.spark.sql.catalyst.expressions.RuntimeReplaceable;
import org.apache.spark.sql.catalyst.expressions.codegen.CodegenContext;
import org.apache.spark.sql.catalyst.expressions.codegen.CodegenFallback;
import org.apache.spark.sql.catalyst.expressions.codegen.ExprCode;
import org.apache.spark.sql.types.DataType;
import scala.collection.immutable.IndexedSeq;
import scala.collection.immutable.Seq;

/**
 * A call of one of Spark's functions whose arguments are checked first, because small ones can make
 * it fill the heap or run for years. A cancellation cannot interrupt a function, and the optimizer
 * evaluates constant calls before any memory is reserved.
 */
public final class BoundedCall extends Expression implements CodegenFallback, Serializable {
  private static final long serialVersionUID = 1;

  @SuppressWarnings("serial") // Spark's functions are serializable.
  private final Expression call;

  /** The call, reading its arguments from a row. Created by the first evaluation. */
  private transient Expression onArguments;

  private transient Expression[] arguments;
  private transient BoundedPattern pattern;

  private BoundedCall(Expression call) {
    this.call = call;
  }

  /** Returns a resolved expression with limits, or unchanged if its own cost is harmless. */
  public static Expression of(Expression node) {
    if (node instanceof RegExpCount
        || node instanceof RegExpSubStr
        || node instanceof ILike
        || node instanceof BinaryPad) {
      return ((RuntimeReplaceable) node).replacement().transformUp(everywhere(BoundedCall::of));
    }
    return BoundedPattern.isNeededBy(node) || ResultSizes.mayBeLarge(node)
        ? new BoundedCall(node)
        : node;
  }

  @Override
  public Object eval(InternalRow input) {
    if (onArguments == null) {
      prepare();
    }
    Object[] values = new Object[arguments.length];
    for (int i = 0; i < values.length; i++) {
      values[i] = arguments[i].eval(input);
      if (values[i] == null && call.nullIntolerant()) {
        return null;
      }
    }
    if (pattern == null) {
      ResultSizes.check(call, values);
    } else if (call instanceof Like || call instanceof RLike) {
      return pattern.matches(values);
    } else {
      pattern.check(values);
    }
    return onArguments.eval(new GenericInternalRow(values));
  }

  private synchronized void prepare() {
    arguments = list(call.children()).toArray(Expression[]::new);
    pattern = BoundedPattern.isUsedBy(call) ? new BoundedPattern(call) : null;
    List<Expression> inputs = new ArrayList<>();
    for (Expression each : arguments) {
      inputs.add(
          each instanceof Literal
              ? each
              : new BoundReference(inputs.size(), each.dataType(), true));
    }
    onArguments = call.withNewChildrenInternal(seq(inputs).toIndexedSeq());
  }

  @Override
  public ExprCode doGenCode(CodegenContext context, ExprCode code) {
    return CodegenFallback.super.doGenCode(context, code);
  }

  @Override
  public DataType dataType() {
    return call.dataType();
  }

  @Override
  public boolean nullable() {
    return call.nullable();
  }

  @Override
  public boolean nullIntolerant() {
    return call.nullIntolerant();
  }

  @Override
  public boolean foldable() {
    return call.foldable();
  }

  @Override
  public boolean stateful() {
    return true;
  }

  @Override
  public Seq<Expression> children() {
    return call.children();
  }

  @Override
  public Expression withNewChildrenInternal(IndexedSeq<Expression> children) {
    return new BoundedCall(call.withNewChildrenInternal(children));
  }

  @Override
  public int productArity() {
    return 1;
  }

  @Override
  public Object productElement(int index) {
    return call;
  }

  @Override
  public boolean canEqual(Object other) {
    return other instanceof BoundedCall;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof BoundedCall that && call.equals(that.call);
  }

  @Override
  public int hashCode() {
    return call.hashCode();
  }

  @Override
  public String prettyName() {
    return call.prettyName();
  }

  @Override
  public String sql() {
    return call.sql();
  }

  @Override
  public String toString() {
    return call.toString();
  }
}

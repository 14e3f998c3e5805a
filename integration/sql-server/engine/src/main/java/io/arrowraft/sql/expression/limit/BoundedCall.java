package io.arrowraft.sql.expression.limit;

import static io.arrowraft.spark.planner.catalyst.Trees.list;
import static io.arrowraft.spark.planner.catalyst.Trees.seq;

import io.arrowraft.spark.planner.catalyst.BoxedCode;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.BoundReference;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.codegen.CodegenContext;
import org.apache.spark.sql.catalyst.expressions.codegen.ExprCode;
import org.apache.spark.sql.catalyst.trees.CurrentOrigin;
import scala.collection.immutable.IndexedSeq;
import scala.collection.immutable.Seq;

/**
 * A call that evaluates its arguments, and charges an estimate of its result before it builds that.
 * Its children are the arguments, so no rule of the optimizer can evaluate the call without it.
 */
public final class BoundedCall extends LimitedExpression {
  private static final long serialVersionUID = 1;

  private transient Expression[] arguments;
  private transient boolean matchesPattern;
  private transient boolean mayBeLong;
  private transient double growth;

  /** The call, reading its arguments from a row. */
  private transient Expression onArguments;

  public BoundedCall(Expression call) {
    super(call);
  }

  private void prepare() {
    if (arguments == null) {
      matchesPattern = PatternFunctions.implement(inner());
      mayBeLong = CallDurations.mayBeLong(inner());
      growth = ResultSizes.growth(inner());
      arguments = list(children()).toArray(Expression[]::new);
    }
  }

  @Override
  public Object eval(InternalRow input) {
    prepare();
    Object[] values = new Object[arguments.length];
    for (int i = 0; i < values.length; i++) {
      values[i] = arguments[i].eval(input);
      if (values[i] == null && (matchesPattern || nullIntolerant())) {
        return null;
      }
    }
    return call(values);
  }

  /** Generates the code of the arguments, so that the operator stays in its generated stage. */
  @Override
  public ExprCode doGenCode(CodegenContext context, ExprCode result) {
    prepare();
    return BoxedCode.ofCall(this, i -> matchesPattern || nullIntolerant(), context, result);
  }

  /** Calls the function. Generated code also uses this method. */
  public Object call(Object[] values) {
    prepare();
    ValueBudget.Share share = begin();
    if (mayBeLong) {
      CallDurations.check(inner(), values);
    }
    share.set(growth * share.budget().sizeOf(values) + ResultSizes.repeated(inner(), values));
    if (!matchesPattern) {
      return share.hold(onArguments(values).eval(new GenericInternalRow(values)));
    }
    if (share.patterns == null) {
      share.patterns = new PatternFunctions(inner(), share);
    }
    return share.hold(share.patterns.evaluate(values));
  }

  private Expression onArguments(Object[] values) {
    if (onArguments == null) {
      List<Expression> inputs = new ArrayList<>();
      for (int i = 0; i < values.length; i++) {
        // Some functions evaluate a constant argument without a row.
        inputs.add(
            arguments[i].foldable()
                ? new Literal(values[i], arguments[i].dataType())
                : new BoundReference(i, arguments[i].dataType(), true));
      }
      onArguments = inner().withNewChildrenInternal(seq(inputs).toIndexedSeq());
    }
    return onArguments;
  }

  @Override
  public boolean nullIntolerant() {
    return inner().nullIntolerant();
  }

  @Override
  public Seq<Expression> children() {
    return inner().children();
  }

  @Override
  LimitedExpression with(IndexedSeq<Expression> children) {
    Expression copy =
        CurrentOrigin.withOrigin(inner().origin(), () -> inner().withNewChildrenInternal(children));
    copy.copyTagsFrom(inner());
    return new BoundedCall(copy);
  }
}

package io.arrowraft.sql.expression.limit;

import io.arrowraft.spark.planner.catalyst.BoxedCode;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.codegen.CodegenContext;
import org.apache.spark.sql.catalyst.expressions.codegen.ExprCode;
import scala.collection.immutable.IndexedSeq;

/**
 * Charges the value of its child after it is computed. That suffices for a child that selects or
 * groups existing values.
 */
public final class MeteredValue extends LimitedExpression {
  private static final long serialVersionUID = 1;

  private final int copies;

  /**
   * @param copies how many copies of the value its consumer can create
   */
  MeteredValue(Expression child, int copies) {
    super(child);
    this.copies = copies;
  }

  @Override
  public Object eval(InternalRow input) {
    return hold(inner().eval(input));
  }

  @Override
  public ExprCode doGenCode(CodegenContext context, ExprCode result) {
    ExprCode child = inner().genCode(context);
    String meter = context.addReferenceObj("meter", this, null);
    return BoxedCode.ofObject(
        this,
        child.code().toString(),
        "%s.hold(%s ? null : (Object) %s)".formatted(meter, child.isNull(), child.value()),
        context,
        result);
  }

  /** Charges and returns a value. Generated code also uses this method. */
  public Object hold(Object value) {
    ValueBudget.Share share = begin();
    share.set((double) copies * share.budget().sizeOf(value));
    return value;
  }

  @Override
  LimitedExpression with(IndexedSeq<Expression> children) {
    return new MeteredValue(children.head(), copies);
  }
}

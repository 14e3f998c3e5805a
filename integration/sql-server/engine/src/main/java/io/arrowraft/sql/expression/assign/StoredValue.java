package io.arrowraft.sql.expression.assign;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.types.CatalystValues;
import java.util.List;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.codegen.CodegenContext;
import org.apache.spark.sql.catalyst.expressions.codegen.ExprCode;
import org.apache.spark.sql.types.DataType;
import scala.collection.immutable.IndexedSeq;
import scala.collection.immutable.Seq;

/**
 * The value that a column gets from an operand, as {@code b} reads it in {@code SET a = 1.5, b =
 * a}. It reports no adjustments, because the writer converts the same operand.
 */
public final class StoredValue extends Expression {
  private final Expression operand;
  private final ColumnConversion conversion;

  /** Public for Catalyst, which copies nodes by reflection. */
  public StoredValue(Expression operand, ColumnConversion conversion) {
    this.operand = operand;
    this.conversion = conversion;
  }

  @Override
  public Object eval(InternalRow row) {
    return CatalystValues.converter(dataType())
        .apply(
            conversion.apply(
                operand.eval(row), operand.dataType(), (error, warning, message) -> {}));
  }

  @Override
  public DataType dataType() {
    return conversion.type();
  }

  @Override
  public ExprCode doGenCode(CodegenContext context, ExprCode code) {
    throw new UnsupportedOperationException("Assignments run in the local executor");
  }

  @Override
  public Seq<Expression> children() {
    return Trees.seq(List.of(operand));
  }

  @Override
  public boolean nullable() {
    return true;
  }

  @Override
  public Expression withNewChildrenInternal(IndexedSeq<Expression> children) {
    return new StoredValue(children.head(), conversion);
  }

  @Override
  public int productArity() {
    return 2;
  }

  @Override
  public Object productElement(int position) {
    return position == 0 ? operand : conversion;
  }

  @Override
  public boolean canEqual(Object other) {
    return other instanceof StoredValue;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof StoredValue that
        && operand.equals(that.operand)
        && conversion.equals(that.conversion);
  }

  @Override
  public int hashCode() {
    return operand.hashCode();
  }
}

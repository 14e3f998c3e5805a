package io.arrowraft.sql.execute.local.runtime;

import io.arrowraft.spark.planner.catalyst.Trees;
import java.util.List;
import java.util.function.Function;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.codegen.CodegenContext;
import org.apache.spark.sql.catalyst.expressions.codegen.ExprCode;
import org.apache.spark.sql.types.DataType;
import scala.collection.immutable.IndexedSeq;
import scala.collection.immutable.Seq;

/** A Catalyst expression that Java code evaluates. It is equal only to itself. */
public final class CallbackExpression extends Expression {
  private final DataType type;
  private final Function<InternalRow, Object> evaluation;

  public CallbackExpression(DataType type, Function<InternalRow, Object> evaluation) {
    this.type = type;
    this.evaluation = evaluation;
  }

  @Override
  public Object eval(InternalRow row) {
    return evaluation.apply(row);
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
  public ExprCode doGenCode(CodegenContext context, ExprCode code) {
    throw new UnsupportedOperationException("The local executor interprets its expressions");
  }

  @Override
  public Seq<Expression> children() {
    return Trees.seq(List.of());
  }

  @Override
  public Expression withNewChildrenInternal(IndexedSeq<Expression> children) {
    return this;
  }

  @Override
  public int productArity() {
    return 2;
  }

  @Override
  public Object productElement(int position) {
    return position == 0 ? type : evaluation;
  }

  @Override
  public boolean canEqual(Object other) {
    return other instanceof CallbackExpression;
  }
}

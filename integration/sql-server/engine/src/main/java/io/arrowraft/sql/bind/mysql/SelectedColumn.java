package io.arrowraft.sql.bind.mysql;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.parser.tree.query.Expr;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;

/** A bound entry of a select list. */
final class SelectedColumn {
  private final Expr written;
  private final String label;
  private Expression value;

  /** The column that holds the value; null unless {@link #computeOnce} was called. */
  private Attribute computed;

  SelectedColumn(Expr written, String label, Expression value) {
    this.written = written;
    this.label = label;
    this.value = value;
  }

  Expr written() {
    return written;
  }

  String label() {
    return label;
  }

  Expression value() {
    return value;
  }

  /** Replaces the value with its equivalent over the output of another operator. */
  void rewrite(UnaryOperator<Expression> rewriter) {
    value = rewriter.apply(value);
  }

  /** Computes the value below {@code HAVING}, so that all its uses read the same column. */
  void computeOnce() {
    if (computed == null) {
      computed = Trees.attribute(label, value.dataType(), /* nullable= */ true);
    }
  }

  /** Returns the definition of the column that {@link #computeOnce} has requested. */
  Optional<Alias> definition() {
    return Optional.ofNullable(computed).map(column -> Projection.define(column, value));
  }

  /** Returns the value for {@code HAVING} and the operators above it. */
  Expression result() {
    return computed == null ? value : computed;
  }
}

package io.arrowraft.sql.parser.tree.query;

import java.util.List;

/** A comparison of two values or rows, such as {@code a < 1} or {@code (a, b) = (1, 2)}. */
public record ComparisonPredicate(ComparisonOperator operator, Expr left, Expr right)
    implements Expr {
  @Override
  public List<Expr> children() {
    return List.of(left, right);
  }

  @Override
  public <R> R accept(ExprVisitor<R> visitor) {
    return visitor.visitComparison(this);
  }
}

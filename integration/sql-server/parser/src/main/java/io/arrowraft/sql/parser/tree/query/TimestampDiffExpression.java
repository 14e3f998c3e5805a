package io.arrowraft.sql.parser.tree.query;

import java.util.List;

/** {@code TIMESTAMPDIFF(unit, start, end)}. */
public record TimestampDiffExpression(IntervalUnit unit, Expr start, Expr end) implements Expr {
  @Override
  public List<Expr> children() {
    return List.of(start, end);
  }

  @Override
  public <R> R accept(ExprVisitor<R> visitor) {
    return visitor.visitTimestampDiff(this);
  }
}

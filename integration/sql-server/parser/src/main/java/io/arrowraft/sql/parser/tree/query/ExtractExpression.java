package io.arrowraft.sql.parser.tree.query;

import java.util.List;

/** {@code EXTRACT(unit FROM value)}. */
public record ExtractExpression(IntervalUnit unit, Expr value) implements Expr {
  @Override
  public List<Expr> children() {
    return List.of(value);
  }

  @Override
  public <R> R accept(ExprVisitor<R> visitor) {
    return visitor.visitExtract(this);
  }
}

package io.arrowraft.sql.parser.tree.query;

import java.util.List;

/** {@code value BETWEEN min AND max}. */
public record BetweenPredicate(Expr value, Expr min, Expr max) implements Expr {
  @Override
  public List<Expr> children() {
    return List.of(value, min, max);
  }

  @Override
  public <R> R accept(ExprVisitor<R> visitor) {
    return visitor.visitBetween(this);
  }
}

package io.arrowraft.sql.parser.tree.query;

import java.util.List;

/** {@code value IS TRUE} or {@code value IS FALSE}, which is never NULL. */
public record TruthPredicate(Expr value, boolean expected) implements Expr {
  @Override
  public List<Expr> children() {
    return List.of(value);
  }

  @Override
  public <R> R accept(ExprVisitor<R> visitor) {
    return visitor.visitTruth(this);
  }
}

package io.arrowraft.sql.parser.tree.query;

import java.util.List;

/** {@code value IS NULL}, {@code value IS UNKNOWN} or {@code ISNULL(value)}. */
public record IsNullPredicate(Expr value) implements Expr {
  @Override
  public List<Expr> children() {
    return List.of(value);
  }

  @Override
  public <R> R accept(ExprVisitor<R> visitor) {
    return visitor.visitIsNull(this);
  }
}

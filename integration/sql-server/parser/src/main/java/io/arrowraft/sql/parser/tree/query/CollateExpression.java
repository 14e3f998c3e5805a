package io.arrowraft.sql.parser.tree.query;

import java.util.List;

/** {@code value COLLATE collation}. */
public record CollateExpression(Expr value, String collation) implements Expr {
  @Override
  public List<Expr> children() {
    return List.of(value);
  }

  @Override
  public <R> R accept(ExprVisitor<R> visitor) {
    return visitor.visitCollate(this);
  }
}

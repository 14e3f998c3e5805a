package io.arrowraft.sql.parser.tree.query;

import java.util.List;

/** {@code DEFAULT(column)}. */
public record DefaultOfColumn(Expr.Name column) implements Expr {
  @Override
  public List<Expr> children() {
    return List.of(column);
  }

  @Override
  public <R> R accept(ExprVisitor<R> visitor) {
    return visitor.visitDefaultOfColumn(this);
  }
}

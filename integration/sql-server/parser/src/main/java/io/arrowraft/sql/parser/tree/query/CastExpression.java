package io.arrowraft.sql.parser.tree.query;

import java.util.List;

/**
 * {@code CAST(value AS type)}, {@code CONVERT(value, type)}, {@code CONVERT(value USING utf8mb4)}
 * or {@code BINARY value}.
 */
public record CastExpression(Expr value, CastType type) implements Expr {
  @Override
  public List<Expr> children() {
    return List.of(value);
  }

  @Override
  public <R> R accept(ExprVisitor<R> visitor) {
    return visitor.visitCast(this);
  }
}

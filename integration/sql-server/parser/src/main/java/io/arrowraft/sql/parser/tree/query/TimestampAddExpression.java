package io.arrowraft.sql.parser.tree.query;

import java.util.List;

/** {@code TIMESTAMPADD(unit, amount, start)}. */
public record TimestampAddExpression(IntervalUnit unit, Expr amount, Expr start) implements Expr {
  @Override
  public List<Expr> children() {
    return List.of(amount, start);
  }

  @Override
  public <R> R accept(ExprVisitor<R> visitor) {
    return visitor.visitTimestampAdd(this);
  }
}

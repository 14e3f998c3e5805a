package io.arrowraft.sql.parser.tree.query;

import java.util.List;

/** {@code INTERVAL 3 DAY} or {@code INTERVAL '1:30' HOUR_MINUTE}. */
public record IntervalExpression(Expr amount, IntervalUnit unit) implements Expr {
  @Override
  public List<Expr> children() {
    return List.of(amount);
  }

  @Override
  public <R> R accept(ExprVisitor<R> visitor) {
    return visitor.visitInterval(this);
  }
}

package io.arrowraft.sql.parser.tree.query;

import java.util.List;

/** {@code VALUES(column)} in {@code ON DUPLICATE KEY UPDATE}: the value that was to be inserted. */
public record ProposedValue(Expr.Name column) implements Expr {
  @Override
  public List<Expr> children() {
    return List.of(column);
  }

  @Override
  public <R> R accept(ExprVisitor<R> visitor) {
    return visitor.visitProposedValue(this);
  }
}

package io.arrowraft.sql.parser.tree.query;

import java.util.List;

/** {@code left XOR right}. */
public record XorExpression(Expr left, Expr right) implements Expr {
  @Override
  public List<Expr> children() {
    return List.of(left, right);
  }

  @Override
  public <R> R accept(ExprVisitor<R> visitor) {
    return visitor.visitXor(this);
  }
}

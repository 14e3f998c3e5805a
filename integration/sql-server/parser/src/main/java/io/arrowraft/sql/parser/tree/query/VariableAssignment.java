package io.arrowraft.sql.parser.tree.query;

import java.util.List;

/** An assignment within an expression, such as {@code @n := @n + 1}. */
public record VariableAssignment(Expr.Variable variable, Expr value) implements Expr {
  @Override
  public List<Expr> children() {
    return List.of(value);
  }

  @Override
  public <R> R accept(ExprVisitor<R> visitor) {
    return visitor.visitVariableAssignment(this);
  }
}

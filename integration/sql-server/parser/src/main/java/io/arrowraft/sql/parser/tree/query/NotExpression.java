package io.arrowraft.sql.parser.tree.query;

import java.util.List;

/**
 * {@code NOT operand} or {@code !operand}. A negated predicate has the same form: {@code a NOT IN
 * (1, 2)} is {@code NOT (a IN (1, 2))}.
 */
public record NotExpression(Expr operand) implements Expr {
  @Override
  public List<Expr> children() {
    return List.of(operand);
  }

  @Override
  public <R> R accept(ExprVisitor<R> visitor) {
    return visitor.visitNot(this);
  }
}

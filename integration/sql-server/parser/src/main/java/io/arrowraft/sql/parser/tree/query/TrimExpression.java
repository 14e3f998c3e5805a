package io.arrowraft.sql.parser.tree.query;

import java.util.List;

/**
 * {@code TRIM(LEADING '0' FROM code)}. The short form {@code TRIM(code)} is an ordinary call.
 *
 * @param removed a space if none is given
 */
public record TrimExpression(Side side, Expr removed, Expr value) implements Expr {
  /** The ends of the string that are trimmed. */
  public enum Side {
    BOTH,
    LEADING,
    TRAILING
  }

  @Override
  public List<Expr> children() {
    return List.of(removed, value);
  }

  @Override
  public <R> R accept(ExprVisitor<R> visitor) {
    return visitor.visitTrim(this);
  }
}

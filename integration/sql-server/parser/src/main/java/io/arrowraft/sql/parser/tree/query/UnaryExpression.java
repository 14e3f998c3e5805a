package io.arrowraft.sql.parser.tree.query;

import java.util.List;

/** {@code -operand} or {@code ~operand}. A unary plus has no node. */
public record UnaryExpression(Operator operator, Expr operand) implements Expr {
  /** The prefix. */
  public enum Operator {
    NEGATE("-"),
    BIT_NOT("~");

    private final String symbol;

    Operator(String symbol) {
      this.symbol = symbol;
    }

    public String symbol() {
      return symbol;
    }
  }

  @Override
  public List<Expr> children() {
    return List.of(operand);
  }

  @Override
  public <R> R accept(ExprVisitor<R> visitor) {
    return visitor.visitUnary(this);
  }
}

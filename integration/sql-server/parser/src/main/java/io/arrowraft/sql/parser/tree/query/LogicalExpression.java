package io.arrowraft.sql.parser.tree.query;

import java.util.List;

/** A chain such as {@code a AND b AND c}. It is a list, so that a long chain is not a deep tree. */
public record LogicalExpression(Operator operator, List<Expr> operands) implements Expr {
  public LogicalExpression {
    operands = List.copyOf(operands);
  }

  /** The operator between all operands. */
  public enum Operator {
    AND,
    OR
  }

  @Override
  public List<Expr> children() {
    return operands;
  }

  @Override
  public <R> R accept(ExprVisitor<R> visitor) {
    return visitor.visitLogical(this);
  }
}

package io.arrowraft.sql.parser.tree.query;

import java.util.List;

/**
 * An arithmetic or bit operator with two operands, such as {@code price * 2} or {@code flags & 4}.
 */
public record ArithmeticExpression(ArithmeticOperator operator, Expr left, Expr right)
    implements Expr {
  @Override
  public List<Expr> children() {
    return List.of(left, right);
  }

  @Override
  public <R> R accept(ExprVisitor<R> visitor) {
    return visitor.visitArithmetic(this);
  }
}

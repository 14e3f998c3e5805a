package io.arrowraft.sql.parser.tree.query;

import java.util.List;

/** {@code function OVER window}, such as {@code RANK() OVER (ORDER BY score)}. */
public record WindowCall(FunctionCall function, WindowSpecification window) implements Expr {
  @Override
  public List<Expr> children() {
    return List.of(function);
  }

  @Override
  public <R> R accept(ExprVisitor<R> visitor) {
    return visitor.visitWindowCall(this);
  }
}

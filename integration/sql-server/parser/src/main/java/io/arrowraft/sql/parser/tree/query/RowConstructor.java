package io.arrowraft.sql.parser.tree.query;

import java.util.List;

/** {@code (a, b)} or {@code ROW(a, b)}. */
public record RowConstructor(List<Expr> values) implements Expr {
  public RowConstructor {
    values = List.copyOf(values);
  }

  @Override
  public List<Expr> children() {
    return values;
  }

  @Override
  public <R> R accept(ExprVisitor<R> visitor) {
    return visitor.visitRow(this);
  }
}

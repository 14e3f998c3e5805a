package io.arrowraft.sql.parser.tree.query;

import java.util.List;

/**
 * A comparison with the rows of a query, such as {@code a > ALL (SELECT b FROM t)}. {@code IN
 * (query)} is {@code = ANY (query)}.
 */
public record QuantifiedComparison(
    Expr value, ComparisonOperator operator, Quantifier quantifier, Query query) implements Expr {
  /** For how many rows the comparison must be true. {@code SOME} is {@link #ANY}. */
  public enum Quantifier {
    ANY,
    ALL
  }

  public boolean isAll() {
    return quantifier == Quantifier.ALL;
  }

  @Override
  public List<Expr> children() {
    return List.of(value);
  }

  @Override
  public <R> R accept(ExprVisitor<R> visitor) {
    return visitor.visitQuantifiedComparison(this);
  }
}

package io.arrowraft.sql.parser.tree.query;

import java.util.List;
import java.util.stream.Stream;

/** {@code value IN (candidate, ...)}. */
public record InListPredicate(Expr value, List<Expr> candidates) implements Expr {
  public InListPredicate {
    candidates = List.copyOf(candidates);
  }

  @Override
  public List<Expr> children() {
    return Stream.concat(Stream.of(value), candidates.stream()).toList();
  }

  @Override
  public <R> R accept(ExprVisitor<R> visitor) {
    return visitor.visitInList(this);
  }
}

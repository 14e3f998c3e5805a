package io.arrowraft.sql.parser.tree.query;

import java.util.List;
import java.util.stream.Stream;

/**
 * {@code CASE WHEN size < 10 THEN 'small' ELSE 'large' END}.
 *
 * @param otherwise the literal NULL without {@code ELSE}
 */
public record SearchedCaseExpression(List<WhenClause> whenClauses, Expr otherwise) implements Expr {
  public SearchedCaseExpression {
    whenClauses = List.copyOf(whenClauses);
  }

  @Override
  public List<Expr> children() {
    return Stream.concat(whenClauses.stream().flatMap(WhenClause::parts), Stream.of(otherwise))
        .toList();
  }

  @Override
  public <R> R accept(ExprVisitor<R> visitor) {
    return visitor.visitSearchedCase(this);
  }
}

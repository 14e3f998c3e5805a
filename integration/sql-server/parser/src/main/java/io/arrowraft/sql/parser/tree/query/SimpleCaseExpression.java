package io.arrowraft.sql.parser.tree.query;

import java.util.List;
import java.util.stream.Stream;

/**
 * {@code CASE size WHEN 1 THEN 'small' ELSE 'large' END}.
 *
 * @param otherwise the literal NULL without {@code ELSE}
 */
public record SimpleCaseExpression(Expr operand, List<WhenClause> whenClauses, Expr otherwise)
    implements Expr {
  public SimpleCaseExpression {
    whenClauses = List.copyOf(whenClauses);
  }

  @Override
  public List<Expr> children() {
    return Stream.concat(
            Stream.of(operand, otherwise), whenClauses.stream().flatMap(WhenClause::parts))
        .toList();
  }

  @Override
  public <R> R accept(ExprVisitor<R> visitor) {
    return visitor.visitSimpleCase(this);
  }
}

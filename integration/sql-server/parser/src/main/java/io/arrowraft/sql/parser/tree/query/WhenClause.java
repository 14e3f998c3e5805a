package io.arrowraft.sql.parser.tree.query;

import java.util.stream.Stream;

/**
 * {@code WHEN operand THEN result}.
 *
 * @param operand a condition in a {@link SearchedCaseExpression}, and the value to compare with in
 *     a {@link SimpleCaseExpression}
 */
public record WhenClause(Expr operand, Expr result) {
  Stream<Expr> parts() {
    return Stream.of(operand, result);
  }
}

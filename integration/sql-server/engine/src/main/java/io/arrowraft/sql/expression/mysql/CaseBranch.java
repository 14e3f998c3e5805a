package io.arrowraft.sql.expression.mysql;

import java.util.List;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.Expression;

/** A bound {@code WHEN condition THEN result}. The condition can have any type. */
public record CaseBranch(Expression condition, Expression result) {
  /** Returns all conditions and results of a {@code CASE}. */
  public static List<Expression> operands(List<CaseBranch> branches, Expression otherwise) {
    return Stream.concat(
            branches.stream().map(CaseBranch::condition), results(branches, otherwise).stream())
        .toList();
  }

  /** Returns the values that a {@code CASE} can have, in their order. */
  static List<Expression> results(List<CaseBranch> branches, Expression otherwise) {
    return Stream.concat(branches.stream().map(CaseBranch::result), Stream.of(otherwise)).toList();
  }
}

package io.arrowraft.sql.parser.tree.query;

import java.util.List;
import java.util.stream.Stream;

/** {@code MATCH (title, body) AGAINST ('raft' IN BOOLEAN MODE)}. The search mode is not kept. */
public record FullTextMatch(List<Expr> columns, Expr search) implements Expr {
  public FullTextMatch {
    columns = List.copyOf(columns);
  }

  @Override
  public List<Expr> children() {
    return Stream.concat(columns.stream(), Stream.of(search)).toList();
  }

  @Override
  public <R> R accept(ExprVisitor<R> visitor) {
    return visitor.visitFullTextMatch(this);
  }
}

package io.arrowraft.sql.parser.tree.query;

/** A query that returns one value or one row, such as {@code (SELECT MAX(id) FROM t)}. */
public record SubqueryValue(Query query) implements Expr {
  @Override
  public <R> R accept(ExprVisitor<R> visitor) {
    return visitor.visitSubquery(this);
  }
}

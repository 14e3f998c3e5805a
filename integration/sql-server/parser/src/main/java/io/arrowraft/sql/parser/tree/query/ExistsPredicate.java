package io.arrowraft.sql.parser.tree.query;

/** {@code EXISTS (query)}. */
public record ExistsPredicate(Query query) implements Expr {
  @Override
  public <R> R accept(ExprVisitor<R> visitor) {
    return visitor.visitExists(this);
  }
}

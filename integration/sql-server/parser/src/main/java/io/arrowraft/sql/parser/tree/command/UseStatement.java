package io.arrowraft.sql.parser.tree.command;

/** {@code USE shop}. */
public record UseStatement(String database) implements CommandStatement {
  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.visitUse(this);
  }
}

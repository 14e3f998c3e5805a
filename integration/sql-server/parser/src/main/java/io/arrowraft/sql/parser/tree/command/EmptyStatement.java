package io.arrowraft.sql.parser.tree.command;

/** A statement that consists only of comments. */
public record EmptyStatement() implements CommandStatement {
  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.visitEmpty(this);
  }
}

package io.arrowraft.sql.parser.tree.command;

/** {@code PREPARE find FROM 'SELECT ...'}. */
public record PrepareStatement(String name, Source source) implements CommandStatement {
  /** Where the text of the prepared statement comes from. */
  public sealed interface Source {
    /** A string. It is secret because it can be a statement such as {@code CREATE USER}. */
    record Literal(SecretString sql) implements Source {}

    /** A user variable, in lower case and with its prefix, as in {@code FROM @sql}. */
    record Variable(String name) implements Source {}
  }

  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.visitPrepare(this);
  }
}

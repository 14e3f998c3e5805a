package io.arrowraft.sql.parser.tree.ddl;

/** {@code DROP DATABASE IF EXISTS shop}. */
public record DropDatabase(String name, boolean ifExists, Behavior behavior)
    implements DdlStatement {
  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.visitDropDatabase(this);
  }

  /** The behaviour for a database that has tables. */
  public enum Behavior {
    /** Drops the tables too. This is MySQL's default. */
    CASCADE,
    /** Fails. */
    RESTRICT
  }
}

package io.arrowraft.sql.parser.tree.ddl;

import java.util.List;

/** {@code CREATE DATABASE IF NOT EXISTS shop CHARACTER SET utf8mb4}. */
public record CreateDatabase(CreateMode mode, String name, List<SchemaOption> options)
    implements DdlStatement {
  public CreateDatabase {
    options = List.copyOf(options);
  }

  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.visitCreateDatabase(this);
  }
}

package io.arrowraft.sql.parser.tree.ddl;

import java.util.List;
import java.util.Optional;

/**
 * {@code ALTER DATABASE shop COLLATE utf8mb4_bin}, or {@code COMMENT ON DATABASE shop IS 'text'}.
 *
 * @param name empty for the session's current database
 */
public record AlterDatabase(Optional<String> name, List<SchemaOption> options)
    implements DdlStatement {
  public AlterDatabase {
    options = List.copyOf(options);
  }

  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.visitAlterDatabase(this);
  }
}

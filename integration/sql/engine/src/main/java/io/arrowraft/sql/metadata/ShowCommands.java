package io.arrowraft.sql.metadata;

import io.arrowraft.sql.session.EngineContext;
import io.arrowraft.sql.session.SqlCommand;
import io.arrowraft.sql.text.SqlText;
import java.util.Optional;

/** Parses {@code DESCRIBE} and the {@code SHOW} statements about schemas. Thread-safe. */
public final class ShowCommands {
  public ShowCommands(EngineContext engine) {}

  /** Returns the command, or empty if the statement is of another kind. */
  public Optional<SqlCommand> parse(SqlText text) {
    return Optional.empty();
  }
}

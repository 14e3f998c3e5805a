package io.arrowraft.sql.ddl;

import io.arrowraft.sql.plan.SqlPlanner;
import io.arrowraft.sql.route.QueryRouter;
import io.arrowraft.sql.session.EngineContext;
import io.arrowraft.sql.session.SqlCommand;
import io.arrowraft.sql.text.SqlText;
import java.util.Optional;

/** Parses the statements that change schemas. Thread-safe. */
public final class DdlCommands {
  public DdlCommands(EngineContext engine, SqlPlanner planner, QueryRouter queries) {}

  /** Returns the command, or empty if the statement is of another kind. */
  public Optional<SqlCommand> parse(SqlText text) {
    return Optional.empty();
  }
}

package io.arrowraft.sql.catalog;

import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.session.StatementContext;
import java.util.Optional;

/**
 * Tables that the server computes, such as those of {@code information_schema}. A statement that
 * reads one is planned at each execution, with the rows as constants. Thread-safe.
 */
@FunctionalInterface
public interface SystemTables {
  /**
   * Returns the columns of a table and the rows that the session's user may see, or empty if this
   * is not a system table. The names are as the client wrote them, in any case.
   */
  Optional<QueryResult> read(String namespace, String table, StatementContext context);
}

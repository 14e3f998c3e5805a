package io.arrowraft.sql.session;

import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.table.TableName;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Removes stored values and keys from the errors and warnings of one statement, unless the user may
 * read them. Once the statement has handled rows of a table without the SELECT privilege, every
 * message is replaced, except for the kinds that are known to have no values.
 */
public final class ErrorRedaction {
  private static final Set<SqlError> WITHOUT_VALUES =
      EnumSet.of(
          SqlError.STATEMENT_TIMEOUT,
          SqlError.LOCK_WAIT_TIMEOUT,
          SqlError.INTERRUPTED,
          SqlError.SESSION_CLOSED,
          SqlError.MEMORY_LIMIT,
          SqlError.TRANSACTION_TOO_LARGE,
          SqlError.NO_DEFAULT,
          SqlError.CASCADE_TOO_DEEP);

  /** The client describes these with the keys of locks and regions, which can be of any table. */
  private static final Set<SqlError> OF_THE_CLUSTER =
      EnumSet.of(
          SqlError.DEADLOCK,
          SqlError.LOCK_NOT_AVAILABLE,
          SqlError.COMMIT_OUTCOME_UNKNOWN,
          SqlError.CLUSTER_UNAVAILABLE);

  private final SqlUser user;
  private final Set<TableName> tables = new LinkedHashSet<>();

  ErrorRedaction(SqlUser user) {
    this.user = user;
  }

  /** Records that later messages may contain values or keys of a table's rows. */
  public void onRowsOf(TableName table) {
    tables.add(table);
  }

  /** Returns the error as the user may see it. */
  public SqlException apply(SqlException error) {
    if (OF_THE_CLUSTER.contains(error.error())) {
      return error.getCause() instanceof ArrowraftException client
              && client.code() != ErrorCode.SCHEMA_CHANGED
              && error.getMessage().contains(client.getMessage())
              && !canSelect(null, null)
          ? error.error().exception("%s (%s). %s", summary(error), client.code(), client.remedy())
          : error;
    }
    for (TableName table : tables) {
      if (!WITHOUT_VALUES.contains(error.error()) && !canSelect(table.namespace(), table.name())) {
        return error
            .error()
            .exception(
                "%s. The details require the SELECT privilege on table %s.", summary(error), table);
      }
    }
    return error;
  }

  private boolean canSelect(String namespace, String table) {
    try {
      return user.has(Privilege.SELECT, namespace, table);
    } catch (SqlException grantsUnavailable) {
      // The statement's own error matters more, and is still reported.
      return false;
    }
  }

  private static String summary(SqlException error) {
    return error
        .summary()
        .orElse(
            switch (error.error()) {
              case DEADLOCK -> "The transaction was rolled back";
              case LOCK_NOT_AVAILABLE -> "Could not acquire a lock without waiting";
              case COMMIT_OUTCOME_UNKNOWN -> "The outcome of the commit is unknown";
              case CLUSTER_UNAVAILABLE -> "The cluster is unavailable or overloaded";
              case DUPLICATE_KEY -> "Two rows have the same unique key";
              case CHECK_VIOLATED -> "A row violates a CHECK constraint";
              case NULL_NOT_ALLOWED -> "A row violates a NOT NULL constraint";
              case OUT_OF_RANGE, VALUE_TOO_LONG, INVALID_VALUE, DATA_TRUNCATED ->
                  "A value does not fit its column";
              default -> "The statement failed";
            });
  }
}

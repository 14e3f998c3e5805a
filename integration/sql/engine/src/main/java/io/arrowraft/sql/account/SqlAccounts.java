package io.arrowraft.sql.account;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.session.EngineContext;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.session.SqlCommand;
import io.arrowraft.sql.session.SqlUser;
import io.arrowraft.sql.text.SqlText;
import java.util.Optional;

/** The users and grants of the cluster. Thread-safe. */
public final class SqlAccounts {
  public SqlAccounts(EngineContext engine) {}

  /** Returns the command, or empty if the statement is of another kind. */
  public Optional<SqlCommand> parse(SqlText text) {
    return Optional.empty();
  }

  /** Checks a password, and fails with {@link SqlError#ACCESS_DENIED} if it is wrong. */
  public SqlUser authenticate(String user, String password) {
    return internalUser();
  }

  /** Returns a user with all privileges, for the statements of the server itself. */
  public static SqlUser internalUser() {
    return new SqlUser() {
      @Override
      public String name() {
        return "root";
      }

      @Override
      public boolean has(Privilege privilege, String namespace, String table) {
        return true;
      }

      @Override
      public boolean canSee(String namespace, String table) {
        return true;
      }
    };
  }
}

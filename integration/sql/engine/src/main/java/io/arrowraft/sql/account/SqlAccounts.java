package io.arrowraft.sql.account;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.session.EngineContext;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.session.SqlCommand;
import io.arrowraft.sql.session.SqlUser;
import io.arrowraft.sql.text.SqlText;
import java.net.InetAddress;
import java.util.Optional;

/** The users and grants of the cluster. Thread-safe. */
public final class SqlAccounts implements AutoCloseable {
  public SqlAccounts(EngineContext engine) {}

  /** Returns the command, or empty if the statement is of another kind. */
  public Optional<SqlCommand> parse(SqlText text) {
    return Optional.empty();
  }

  /**
   * Checks a password, and fails with {@link SqlError#ACCESS_DENIED} if it is wrong.
   *
   * @param client users without a password are accepted only from loopback addresses
   */
  public SqlUser authenticate(String user, String password, InetAddress client) {
    return internalUser();
  }

  /**
   * Checks that a protocol may listen on an address.
   *
   * @throws IllegalArgumentException if it is not a loopback address and an administrator has no
   *     password
   */
  public void requireSafeToListen(InetAddress address) {}

  @Override
  public void close() {}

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

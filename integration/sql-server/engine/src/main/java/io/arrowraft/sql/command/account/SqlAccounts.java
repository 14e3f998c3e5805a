package io.arrowraft.sql.command.account;

import io.arrowraft.catalog.user.UserAccount;
import io.arrowraft.config.Configuration;
import io.arrowraft.runtime.security.AuditLog;
import io.arrowraft.runtime.threads.SystemTime;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.tree.command.AccountStatement;
import io.arrowraft.sql.session.EngineContext;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.session.SqlCommand;
import io.arrowraft.sql.session.SqlUser;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The users and grants of the cluster. Thread-safe. */
public final class SqlAccounts implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SqlAccounts.class);

  private final AccountCache cache;
  private final Authenticator authenticator;
  private final AccountCommands commands;
  private final AuditLog audit = new AuditLog(SystemTime.INSTANCE);

  /** Reads the users, and applies the setting {@code root-password-file}. */
  public SqlAccounts(EngineContext engine) {
    this(engine, System::nanoTime);
  }

  SqlAccounts(EngineContext engine, LongSupplier nanoTime) {
    Configuration settings = engine.settings();
    Optional<String> rootPassword = readPassword(settings.get(SqlSettings.ROOT_PASSWORD_FILE));
    this.cache = new AccountCache(engine, nanoTime);
    this.authenticator = new Authenticator(cache, settings.get(SqlSettings.PASSWORD_ITERATIONS));
    this.commands = new AccountCommands(cache, authenticator);
    try {
      rootPassword.ifPresent(this::initializeRoot);
    } catch (RuntimeException failure) {
      cache.close();
      throw failure;
    }
  }

  private static Optional<String> readPassword(String file) {
    if (file.isEmpty()) {
      return Optional.empty();
    }
    try {
      String password = Files.readString(Path.of(file)).lines().findFirst().orElse("");
      if (password.isEmpty()) {
        throw new IllegalArgumentException(
            "%s: the first line of %s is empty. Put the password there."
                .formatted(SqlSettings.ROOT_PASSWORD_FILE, file));
      }
      return Optional.of(password);
    } catch (IOException unreadable) {
      throw new IllegalArgumentException(
          "%s: cannot read %s: %s".formatted(SqlSettings.ROOT_PASSWORD_FILE, file, unreadable),
          unreadable);
    }
  }

  private void initializeRoot(String password) {
    UserAccount known = cache.users().get(AccountCache.ROOT);
    if (known == null || known.password().isPresent()) {
      return;
    }
    Optional<UserAccount.PasswordHash> hash = authenticator.hash(password);
    cache.change(
        users ->
            users.computeIfPresent(
                AccountCache.ROOT,
                (name, root) -> root.password().isEmpty() ? root.withPassword(hash) : root));
    LOG.info("Set the password of root from the password file");
    audit.record(
        new AuditLog.Actor("", ""),
        "set the password of root from the password file",
        AuditLog.Outcome.SUCCEEDED,
        "");
  }

  /**
   * Returns the command for a statement, or fails if the server cannot enforce one of its clauses.
   */
  public SqlCommand command(AccountStatement statement) {
    return statement.accept(new AccountValidator(commands));
  }

  /**
   * Checks a password, and fails with {@link SqlError#ACCESS_DENIED} if it is wrong.
   *
   * @param client users without a password are accepted only from loopback addresses
   */
  public SqlUser authenticate(String user, String password, InetAddress client) {
    Optional<UserAccount> account = authenticator.byPassword(user, password, client);
    if (account.isEmpty()) {
      audit.record(
          new AuditLog.Actor(user, client.getHostAddress()),
          "login",
          AuditLog.Outcome.DENIED,
          "Unknown user or wrong password.");
      throw SqlError.ACCESS_DENIED.exception(
          "Access denied for user '%s'@'%s' (using password: %s).",
          user, client.getHostAddress(), password.isEmpty() ? "NO" : "YES");
    }
    return new AuthenticatedUser(cache, account.get());
  }

  /**
   * Checks the scramble of {@code caching_sha2_password}. Returns empty if it is wrong, or if
   * {@link #authenticate} has not yet accepted the user's current password on this server.
   */
  public Optional<SqlUser> authenticateByScramble(String user, byte[] nonce, byte[] scramble) {
    return authenticator
        .byScramble(user, nonce, scramble)
        .map(account -> new AuthenticatedUser(cache, account));
  }

  /**
   * Checks that a protocol may listen on an address.
   *
   * @throws IllegalArgumentException if it is not a loopback address and an administrator has no
   *     password
   */
  public void requireSafeToListen(InetAddress address) {
    if (address.isLoopbackAddress()) {
      return;
    }
    for (UserAccount user : cache.users().values()) {
      if (AuthenticatedUser.isAdministrator(user) && user.password().isEmpty()) {
        throw new IllegalArgumentException(
            ("Cannot listen on %s, because the administrator '%s' has no password. Start the server"
                    + " on 127.0.0.1 and run ALTER USER '%2$s' IDENTIFIED BY '...', or, for root,"
                    + " put the password in a file and name it in the setting %s.")
                .formatted(address.getHostAddress(), user.name(), SqlSettings.ROOT_PASSWORD_FILE));
      }
    }
  }

  /**
   * Returns why the server cannot use the cluster, if it cannot. Refreshing the users needs what a
   * schema lease needs: a timestamp and a read of the catalog.
   */
  public Optional<String> clusterProblem() {
    return cache.clusterProblem();
  }

  /** Returns the server's audit log. */
  public AuditLog audit() {
    return audit;
  }

  /** Returns a user with all privileges, for the statements of the server itself. */
  public static SqlUser internalUser() {
    return new SqlUser() {
      @Override
      public String name() {
        return AccountCache.ROOT;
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

  @Override
  public void close() {
    audit.close();
    cache.close();
  }
}

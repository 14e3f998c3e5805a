package io.arrowraft.sql.mysql;

import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.config.Configuration;
import io.arrowraft.sql.SqlEngine;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

/**
 * A MySQL server on the cluster of {@link SqlFixture}. Most tests use the {@link #shared} one, each
 * in its own namespace. The user {@code root} has no password.
 */
public final class MySqlFixture implements AutoCloseable {
  public static final String HOST = "127.0.0.1";

  private static final AtomicInteger USERS = new AtomicInteger();
  private static final MySqlFixture SHARED = new MySqlFixture(SqlFixture.engine());

  private final SqlEngine engine;
  private final MySqlServer server;

  private MySqlFixture(SqlEngine engine) {
    this.engine = engine;
    this.server = MySqlServer.start(engine);
  }

  /** Returns the server that all tests of a JVM share. Do not close it. */
  public static MySqlFixture shared() {
    return SHARED;
  }

  /** Starts another engine and server with changed settings. */
  public static MySqlFixture start(UnaryOperator<Configuration> settings) {
    SqlEngine engine =
        SqlEngine.start(settings.apply(SqlFixture.settings()), new SimpleMeterRegistry());
    try {
      return new MySqlFixture(engine);
    } catch (RuntimeException failure) {
      engine.close();
      throw failure;
    }
  }

  public int port() {
    return server.port();
  }

  MySqlServer server() {
    return server;
  }

  SqlEngine engine() {
    return engine;
  }

  /**
   * Returns a JDBC URL.
   *
   * @param options such as {@code useServerPrepStmts=true}
   */
  public String url(String namespace, String... options) {
    return "jdbc:mysql://%s:%d/%s?%s".formatted(HOST, port(), namespace, String.join("&", options));
  }

  /** Connects as root to a new namespace. */
  public Connection connect(String... options) throws SQLException {
    return connectTo(SqlFixture.newNamespace(), options);
  }

  public Connection connectTo(String namespace, String... options) throws SQLException {
    return DriverManager.getConnection(url(namespace, options), "root", "");
  }

  /** Creates a user with all privileges in a namespace, and returns its name. */
  public String newUser(String namespace, String password) {
    String user = "app" + USERS.incrementAndGet();
    try (TestSession root = SqlFixture.session(engine, Dialect.MYSQL, namespace)) {
      root.run(
          "CREATE USER %s IDENTIFIED BY '%s'".formatted(user, password),
          "GRANT ALL ON %s.* TO %s".formatted(namespace, user));
    }
    return user;
  }

  public static void run(Connection connection, String... statements) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      for (String sql : statements) {
        statement.execute(sql);
      }
    }
  }

  /** Returns the rows of a query, each in the form {@code 1|Ann|null}. */
  public static List<String> rows(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      return rows(statement.executeQuery(sql));
    }
  }

  public static List<String> rows(ResultSet result) throws SQLException {
    List<String> rows = new ArrayList<>();
    while (result.next()) {
      StringJoiner row = new StringJoiner("|");
      for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
        row.add(result.getString(i));
      }
      rows.add(row.toString());
    }
    return rows;
  }

  /** Waits until all connections have ended, and asserts that they have released everything. */
  void assertNothingIsLeaked() throws Exception {
    await("all connections have ended").until(() -> server.connectionCount() == 0);
    assertThat(server.reservedBytes()).isZero();
    assertThat(engine.context().meters().get("arrowraft_sql_sessions").gauge().value()).isZero();
  }

  @Override
  public void close() {
    server.close();
    engine.close();
  }
}

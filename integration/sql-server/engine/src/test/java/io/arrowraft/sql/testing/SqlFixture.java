package io.arrowraft.sql.testing;

import io.arrowraft.client.Database;
import io.arrowraft.config.Configuration;
import io.arrowraft.embedded.EmbeddedCluster;
import io.arrowraft.embedded.EmbeddedOptions;
import io.arrowraft.sql.SqlEngine;
import io.arrowraft.sql.command.account.SqlAccounts;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.parser.text.Dialect;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** One embedded cluster and one engine, which all tests of a JVM share. */
public final class SqlFixture {
  private static final AtomicInteger NAMESPACES = new AtomicInteger();
  private static final EmbeddedCluster CLUSTER = startCluster();
  private static final Database DATABASE = CLUSTER.connect();
  private static final SqlEngine ENGINE = SqlEngine.start(settings(), new SimpleMeterRegistry());

  private SqlFixture() {}

  private static EmbeddedCluster startCluster() {
    try {
      Path parent = Files.createDirectories(Path.of("target", "clusters"));
      Path directory = Files.createTempDirectory(parent, "sql");
      return EmbeddedCluster.start(EmbeddedOptions.defaults(directory).withStores(1));
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  public static EmbeddedCluster cluster() {
    return CLUSTER;
  }

  /** Returns a Java client, which is not the engine's client. */
  public static Database database() {
    return DATABASE;
  }

  public static SqlEngine engine() {
    return ENGINE;
  }

  /** Returns the settings of the shared engine, with free ports. */
  public static Configuration settings() {
    return SqlSettings.fixed()
        .with(SqlSettings.PD_ENDPOINTS, List.of(CLUSTER.pdAddress()))
        .with(SqlSettings.HANDSHAKE_TIMEOUT, Duration.ofMinutes(1))
        .with(SqlSettings.PASSWORD_ITERATIONS, 1_000)
        .with(SqlSettings.CLIENT_SHARDS, 2)
        .with(SqlSettings.BINLOG_WRITER, false)
        .with(SqlSettings.WARM_UP_TIME, Duration.ZERO)
        .with(SqlSettings.MYSQL_PORT, 0)
        .with(SqlSettings.FLIGHT_PORT, 0);
  }

  /** Creates an empty namespace and returns its name. */
  public static String newNamespace() {
    String name = "db" + NAMESPACES.incrementAndGet();
    var client = ENGINE.context().client();
    client.await(client.tables().namespaces().create(name));
    return name;
  }

  /** Opens a session with MySQL's dialect in a new namespace. */
  public static TestSession session() {
    return session(ENGINE, Dialect.MYSQL, newNamespace());
  }

  public static TestSession session(SqlEngine engine, Dialect dialect, String namespace) {
    TestSession session =
        new TestSession(engine, engine.open(SqlAccounts.internalUser(), dialect, "test", () -> {}));
    session.session().use(namespace);
    return session;
  }
}

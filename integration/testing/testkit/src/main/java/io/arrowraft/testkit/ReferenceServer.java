package io.arrowraft.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A MySQL or MariaDB server in a temporary directory. All tests of a JVM share it, and it stops
 * when the JVM exits.
 */
public final class ReferenceServer {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
  private static @Nullable ReferenceServer mysql;
  private static @Nullable ReferenceServer mysqlReplica;

  private final int port;
  private final String collation;
  private final Path home;
  private final List<String> server;
  private volatile RunningProgram process;

  private ReferenceServer(List<String> installer, List<String> server, String collation)
      throws IOException, InterruptedException {
    this.collation = collation;
    this.server = server;
    home =
        Files.createTempDirectory(
                Files.createDirectories(Path.of("target", "clusters")), "reference")
            .toAbsolutePath();
    port = FreePorts.one();
    withDataDirectory(installer).run().success();
    process = startServer();
    Runtime.getRuntime().addShutdownHook(new Thread(this::kill));
  }

  /** Starts the server with its data, after {@link #kill}. */
  public void restart() {
    process = startServer();
  }

  private RunningProgram startServer() {
    return withDataDirectory(server)
        .start(
            "--user=" + System.getProperty("user.name"),
            "--bind-address=127.0.0.1",
            "--port=" + port,
            // The path of a socket is limited to about 100 characters.
            "--socket=server.sock",
            "--default-time-zone=+00:00",
            "--character-set-server=utf8mb4",
            "--collation-server=" + collation)
        .awaitLine(line -> line.contains("ready for connections"), START_TIMEOUT);
  }

  private Program withDataDirectory(List<String> command) {
    // The servers accept --no-defaults only as the first option.
    return Program.of(command.get(0), "--no-defaults")
        .withArguments(command.subList(1, command.size()))
        .withArguments("--datadir=" + dataDirectory(), "--innodb-flush-log-at-trx-commit=0")
        .withTimeout(START_TIMEOUT);
  }

  /** Returns MySQL with its default settings, or skips the test if it is not installed. */
  public static synchronized ReferenceServer mysql() throws IOException, InterruptedException {
    if (mysql == null) {

      String server = mysqlProgram("mysqld");
      mysql =
          new ReferenceServer(
              List.of(server, "--initialize-insecure"),
              List.of(server, "--mysqlx=0", "--skip-log-bin"),
              "utf8mb4_0900_ai_ci");
    }
    return mysql;
  }

  /** Like {@link #mysql}, but with the settings that a replica of a source with GTIDs needs. */
  public static synchronized ReferenceServer mysqlReplica()
      throws IOException, InterruptedException {
    if (mysqlReplica == null) {
      String server = mysqlProgram("mysqld");
      mysqlReplica =
          new ReferenceServer(
              List.of(server, "--initialize-insecure"),
              List.of(
                  server,
                  "--mysqlx=0",
                  "--sync-binlog=0",
                  "--gtid-mode=ON",
                  "--enforce-gtid-consistency=ON"),
              "utf8mb4_0900_ai_ci");
    }
    return mysqlReplica;
  }

  /** Returns the path of one of MySQL's programs. MariaDB installs others with the same names. */
  public static String mysqlProgram(String name) {
    return Prerequisites.executable("ibd2sdi").resolveSibling(name).toString();
  }

  /** Starts a MySQL server with a binlog, which no other test uses. */
  public static ReferenceServer newMySql(String... options)
      throws IOException, InterruptedException {
    String server = mysqlProgram("mysqld");
    return new ReferenceServer(
        List.of(server, "--initialize-insecure"),
        Stream.concat(Stream.of(server, "--mysqlx=0", "--performance-schema=0"), Stream.of(options))
            .toList(),
        "utf8mb4_0900_ai_ci");
  }

  /** Starts a MariaDB server with users and a binlog of rows, which no other test uses. */
  public static ReferenceServer newMariaDb() throws IOException, InterruptedException {
    return new ReferenceServer(
        List.of(
            Prerequisites.executable("mariadb-install-db").toString(),
            "--skip-test-db",
            "--auth-root-authentication-method=normal",
            "--innodb-log-file-size=16M",
            "--debug-no-sync"),
        List.of(
            Prerequisites.executable("mariadbd").toString(),
            "--log-bin=binlog",
            "--binlog-format=ROW",
            "--innodb-log-file-size=16M",
            "--debug-no-sync"),
        "utf8mb4_general_ci");
  }

  /** Kills a server that no other test uses. */
  public void kill() {
    process.kill();
  }

  public Path dataDirectory() {
    return home.resolve("data");
  }

  public int port() {
    return port;
  }

  /** Connects to a database, and creates it if it does not exist. */
  public Connection connect(String database) throws SQLException {
    Connection connection =
        DriverManager.getConnection(
            "jdbc:mysql://127.0.0.1:%d/%s?user=root&sslMode=DISABLED&createDatabaseIfNotExist=true&tinyInt1isBit=false"
                .formatted(port, database));
    try (Statement statement = connection.createStatement()) {
      statement.execute("SET NAMES utf8mb4 COLLATE " + collation);
    }
    return connection;
  }
}

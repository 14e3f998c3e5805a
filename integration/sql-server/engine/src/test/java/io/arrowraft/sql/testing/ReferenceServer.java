package io.arrowraft.sql.testing;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A MySQL or MariaDB server in a temporary directory. All tests of a JVM share it, and it stops
 * when the JVM exits.
 */
public final class ReferenceServer {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
  private static final String SQL_MODE =
      "STRICT_TRANS_TABLES,NO_ZERO_IN_DATE,NO_ZERO_DATE,ERROR_FOR_DIVISION_BY_ZERO,"
          + "TIME_ROUND_FRACTIONAL";

  private static ReferenceServer mariaDb;
  private static ReferenceServer mysql;
  private static ReferenceServer mysqlReplica;

  private final int port;
  private final String collation;
  private final Path home;
  private final List<String> server;
  private volatile Process process;

  private ReferenceServer(List<String> installer, List<String> server, String collation)
      throws IOException, InterruptedException {
    this.collation = collation;
    this.server = server;
    home =
        Files.createTempDirectory(
                Files.createDirectories(Path.of("target", "clusters")), "reference")
            .toAbsolutePath();
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = socket.getLocalPort();
    }
    Process install = start(home, installer);
    if (!install.waitFor(START_TIMEOUT.toSeconds(), TimeUnit.SECONDS) || install.exitValue() != 0) {
      install.destroyForcibly();
      throw new IOException(
          "The server was not installed: " + Files.readString(home.resolve("log")));
    }
    Runtime.getRuntime().addShutdownHook(new Thread(() -> process.destroyForcibly()));
    restart();
  }

  /** Starts the server with its data, after {@link #kill}. */
  public void restart() throws IOException, InterruptedException {
    process =
        start(
            home,
            server,
            "--user=" + System.getProperty("user.name"),
            "--bind-address=127.0.0.1",
            "--port=" + port,
            // The path of a socket is limited to about 100 characters.
            "--socket=server.sock",
            "--default-time-zone=+00:00",
            "--character-set-server=utf8mb4",
            "--collation-server=" + collation);

    long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
    while (!Files.readString(home.resolve("log")).contains("ready for connections")) {
      if (process.waitFor(50, TimeUnit.MILLISECONDS) || System.nanoTime() - deadline > 0) {
        throw new IOException("The server did not start: " + Files.readString(home.resolve("log")));
      }
    }
  }

  private static Process start(Path home, List<String> program, String... options)
      throws IOException {
    List<String> command = new ArrayList<>(program);
    command.add(1, "--no-defaults");
    command.add("--datadir=" + home.resolve("data"));
    command.add("--innodb-flush-log-at-trx-commit=0");
    command.addAll(List.of(options));
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(home.resolve("log").toFile())
        .start();
  }

  /**
   * Returns MariaDB, configured to be as close to MySQL 8.4 as it can be, or skips the test if it
   * is not installed.
   */
  public static synchronized ReferenceServer mariaDb() throws IOException, InterruptedException {
    if (mariaDb == null) {
      mariaDb =
          new ReferenceServer(
              List.of(
                  program("mariadb-install-db").toString(),
                  "--skip-test-db",
                  "--innodb-log-file-size=4M",
                  "--debug-no-sync"),
              List.of(
                  program("mariadbd").toString(),
                  "--skip-grant-tables",
                  "--innodb-log-file-size=4M",
                  "--debug-no-sync",
                  "--sql-mode=" + SQL_MODE),
              "utf8mb4_uca1400_nopad_ai_ci");
    }
    return mariaDb;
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
    return program("ibd2sdi").resolveSibling(name).toString();
  }

  private static Path program(String name) {
    Optional<Path> found =
        Stream.of((System.getenv("PATH") + ":/usr/sbin").split(":", -1))
            .map(directory -> Path.of(directory, name))
            .filter(Files::isExecutable)
            .findFirst();
    if (found.isEmpty() && !Boolean.parseBoolean(System.getenv("ARROWRAFT_REQUIRE_CLIENTS"))) {
      String notice = name + " is not installed, so results are not compared with that server's";
      org.slf4j.LoggerFactory.getLogger(ReferenceServer.class).warn(notice);
      assumeTrue(false, notice);
    }
    return found.orElseThrow(() -> new AssertionError(name + " is not installed"));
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
            program("mariadb-install-db").toString(),
            "--skip-test-db",
            "--auth-root-authentication-method=normal",
            "--innodb-log-file-size=16M",
            "--debug-no-sync"),
        List.of(
            program("mariadbd").toString(),
            "--log-bin=binlog",
            "--binlog-format=ROW",
            "--innodb-log-file-size=16M",
            "--debug-no-sync"),
        "utf8mb4_general_ci");
  }

  /** Kills a server that no other test uses. */
  public void kill() throws InterruptedException {
    if (!process.destroyForcibly().waitFor(START_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
      throw new AssertionError("The server did not exit");
    }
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

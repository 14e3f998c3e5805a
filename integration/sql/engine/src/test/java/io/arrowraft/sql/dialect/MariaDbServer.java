package io.arrowraft.sql.dialect;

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
 * A MariaDB server in a temporary directory, configured to be as close to MySQL 8.4 as it can be.
 * All tests of a JVM share it, and it stops when the JVM exits.
 */
final class MariaDbServer {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
  private static final String SQL_MODE =
      "STRICT_TRANS_TABLES,NO_ZERO_IN_DATE,NO_ZERO_DATE,ERROR_FOR_DIVISION_BY_ZERO,"
          + "TIME_ROUND_FRACTIONAL";

  private static MariaDbServer shared;

  private final int port;

  private MariaDbServer(Path installer, Path server) throws IOException, InterruptedException {
    Path home =
        Files.createTempDirectory(Files.createDirectories(Path.of("target", "clusters")), "mariadb")
            .toAbsolutePath();
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = socket.getLocalPort();
    }
    Process install = start(home, installer, "--skip-test-db");
    if (!install.waitFor(START_TIMEOUT.toSeconds(), TimeUnit.SECONDS) || install.exitValue() != 0) {
      install.destroyForcibly();
      throw new IOException("MariaDB was not installed: " + Files.readString(home.resolve("log")));
    }
    Process process =
        start(
            home,
            server,
            "--user=" + System.getProperty("user.name"),
            "--bind-address=127.0.0.1",
            "--port=" + port,
            // The path of a socket is limited to about 100 characters.
            "--socket=mariadb.sock",
            "--skip-grant-tables",
            "--default-time-zone=+00:00",
            "--character-set-server=utf8mb4",
            "--collation-server=utf8mb4_nopad_bin",
            "--sql-mode=" + SQL_MODE);
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
    long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
    while (!Files.readString(home.resolve("log")).contains("ready for connections")) {
      if (process.waitFor(50, TimeUnit.MILLISECONDS) || System.nanoTime() - deadline > 0) {
        throw new IOException("MariaDB did not start: " + Files.readString(home.resolve("log")));
      }
    }
  }

  private static Process start(Path home, Path program, String... options) throws IOException {
    List<String> command = new ArrayList<>(List.of(program.toString(), "--no-defaults"));
    command.add("--datadir=" + home.resolve("data"));
    command.add("--innodb-log-file-size=4M");
    command.add("--innodb-flush-log-at-trx-commit=0");
    command.add("--debug-no-sync");
    command.addAll(List.of(options));
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(home.resolve("log").toFile())
        .start();
  }

  /** Returns the server, or skips the test if MariaDB is not installed. */
  static synchronized MariaDbServer shared() throws IOException, InterruptedException {
    if (shared == null) {
      shared = new MariaDbServer(program("mariadb-install-db"), program("mariadbd"));
    }
    return shared;
  }

  private static Path program(String name) {
    Optional<Path> found =
        Stream.of((System.getenv("PATH") + ":/usr/sbin").split(":", -1))
            .map(directory -> Path.of(directory, name))
            .filter(Files::isExecutable)
            .findFirst();
    if (found.isEmpty() && !Boolean.parseBoolean(System.getenv("ARROWRAFT_REQUIRE_CLIENTS"))) {
      String notice = name + " is not installed, so results are not compared with MariaDB's";
      org.slf4j.LoggerFactory.getLogger(MariaDbServer.class).warn(notice);
      assumeTrue(false, notice);
    }
    return found.orElseThrow(() -> new AssertionError(name + " is not installed"));
  }

  /** Connects to a database, and creates it if it does not exist. */
  Connection connect(String database) throws SQLException {
    Connection connection =
        DriverManager.getConnection(
            "jdbc:mysql://127.0.0.1:%d/%s?user=root&sslMode=DISABLED&createDatabaseIfNotExist=true&tinyInt1isBit=false"
                .formatted(port, database));
    try (Statement statement = connection.createStatement()) {
      statement.execute("SET NAMES utf8mb4 COLLATE utf8mb4_nopad_bin");
    }
    return connection;
  }
}

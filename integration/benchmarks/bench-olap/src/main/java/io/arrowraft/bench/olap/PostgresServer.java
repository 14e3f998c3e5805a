package io.arrowraft.bench.olap;

import io.arrowraft.tpch.TpchTables;
import io.trino.tpch.TpchTable;
import java.io.File;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.execution.datasources.v2.jdbc.JDBCTableCatalog;
import org.postgresql.PGConnection;
import org.postgresql.copy.PGCopyOutputStream;

/**
 * A single PostgreSQL server without replicas, with primary keys, statistics and 2 GB of shared
 * buffers.
 */
final class PostgresServer implements AutoCloseable {
  private static final Path DEBIAN_VERSIONS = Path.of("/usr/lib/postgresql");
  private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(5);
  private static final String USER = "postgres";

  /** PostgreSQL does not run as root, so its commands are then run as another user. */
  private static final boolean IS_ROOT = "root".equals(System.getProperty("user.name"));

  private final Path programs;
  private final Path directory;
  private final int port;

  PostgresServer(Path programs, Path directory, int port) {
    this.programs = programs;
    this.directory = directory;
    this.port = port;
  }

  /** Returns the directory of the PostgreSQL binaries, if they are installed. */
  static Optional<Path> programs() throws IOException {
    List<Path> places = new ArrayList<>();
    Arrays.stream(System.getenv("PATH").split(File.pathSeparator))
        .map(Path::of)
        .forEach(places::add);
    if (Files.isDirectory(DEBIAN_VERSIONS)) {
      try (Stream<Path> versions = Files.list(DEBIAN_VERSIONS)) {
        versions
            .sorted(Comparator.reverseOrder())
            .forEach(version -> places.add(version.resolve("bin")));
      }
    }
    return places.stream().filter(place -> Files.isExecutable(place.resolve("initdb"))).findFirst();
  }

  void start() throws IOException, InterruptedException {
    if (!Files.exists(directory.resolve("PG_VERSION"))) {
      Files.createDirectories(directory);
      if (IS_ROOT) {
        Files.setOwner(
            directory,
            directory.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(USER));
      }
      run(
          "initdb",
          "--username=" + USER,
          "--auth=trust",
          "--no-sync",
          "--locale=C",
          "--encoding=UTF8");
    }
    // Use restart, which also replaces a server left behind by a killed run.
    run(
        "pg_ctl",
        "restart",
        "--log=server.log",
        "-o",
        "-h 127.0.0.1 -p "
            + port
            + " -k '' -c shared_buffers=2GB -c work_mem=64MB"
            + " -c wal_level=minimal -c max_wal_senders=0");
  }

  void load(double scale) throws SQLException, IOException {
    try (Connection connection = DriverManager.getConnection(url());
        Statement statement = connection.createStatement()) {
      connection.setAutoCommit(false);
      for (TpchTable<?> table : TpchTables.all()) {
        String name = TpchTables.name(table);
        statement.execute("DROP TABLE IF EXISTS " + name);
        statement.execute(
            "CREATE TABLE %s (%s)".formatted(name, TpchTables.columnsInSql(table, "TEXT")));
        copy(connection.unwrap(PGConnection.class), name, TpchTables.rows(table, scale).iterator());
        String key = String.join(", ", TpchTables.primaryKey(table));
        if (!key.isEmpty()) {
          statement.execute("ALTER TABLE %s ADD PRIMARY KEY (%s)".formatted(name, key));
        }
        connection.commit();
      }
      connection.setAutoCommit(true);
      statement.execute("VACUUM ANALYZE");
    }
  }

  /** Replaces the rows of a table with those of the same table in another database. */
  void replaceRows(String table, Connection source) throws SQLException, IOException {
    List<Object[]> rows = new ArrayList<>();
    try (Statement query = source.createStatement();
        ResultSet result = query.executeQuery("SELECT * FROM " + table)) {
      while (result.next()) {
        Object[] row = new Object[result.getMetaData().getColumnCount()];
        for (int i = 0; i < row.length; i++) {
          String value = result.getString(i + 1);
          row[i] = value == null ? null : value.replace("\\", "\\\\");
        }
        rows.add(row);
      }
    }
    try (Connection connection = DriverManager.getConnection(url());
        Statement statement = connection.createStatement()) {
      connection.setAutoCommit(false);
      statement.execute("TRUNCATE " + table);
      copy(connection.unwrap(PGConnection.class), table, rows.iterator());
      statement.execute("ANALYZE " + table);
      connection.commit();
    }
  }

  /**
   * Loads rows with COPY. The strings must contain no tabs or line breaks, and their backslashes
   * must be escaped.
   */
  private static void copy(PGConnection connection, String table, Iterator<Object[]> rows)
      throws SQLException, IOException {
    try (Writer lines =
        new OutputStreamWriter(
            new PGCopyOutputStream(connection, "COPY " + table + " FROM STDIN (FREEZE)"),
            StandardCharsets.UTF_8)) {
      while (rows.hasNext()) {
        lines.write(
            Arrays.stream(rows.next())
                .map(value -> Objects.toString(value, "\\N"))
                .collect(Collectors.joining("\t", "", "\n")));
      }
    }
  }

  /**
   * Reads a table in {@code parts} ranges of its first column. Uses Spark's JDBC catalog, which
   * pushes down filters, aggregates and top-N, whereas {@code format("jdbc")} pushes down only
   * filters.
   */
  Dataset<Row> read(SparkSession session, TpchTable<?> table, int parts) {
    String name = catalog(session) + "." + TpchTables.name(table);
    String first = table.getColumns().get(0).getColumnName();
    long last = session.sql("SELECT max(%s) FROM %s".formatted(first, name)).head().getLong(0);
    return session
        .read()
        .option("partitionColumn", first)
        .option("lowerBound", 0)
        .option("upperBound", last)
        .option("numPartitions", parts)
        .table(name);
  }

  /** Adds this server to a session as a JDBC catalog, and returns the namespace of its tables. */
  String catalog(SparkSession session) {
    session.conf().set("spark.sql.catalog.pg", JDBCTableCatalog.class.getName());
    session.conf().set("spark.sql.catalog.pg.url", url());
    session.conf().set("spark.sql.catalog.pg.fetchsize", 10_000);
    session.conf().set("spark.sql.catalog.pg.preferTimestampNTZ", true);
    return "pg.public";
  }

  String url() {
    return "jdbc:postgresql://127.0.0.1:"
        + port
        + "/postgres?user="
        + USER
        + "&socketTimeout="
        + SqlTarget.QUERY_TIMEOUT.toSeconds();
  }

  private void run(String program, String... arguments) throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(IS_ROOT ? List.of("runuser", "-u", USER, "--") : List.of());
    command.addAll(List.of(programs.resolve(program).toString(), "-D", directory.toString()));
    command.addAll(List.of(arguments));
    Path log = directory.resolveSibling(program + ".log");
    Process process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    if (!process.waitFor(COMMAND_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
        || process.exitValue() != 0) {
      process.destroyForcibly();
      throw new IOException(
          "%s failed. To skip PostgreSQL, omit postgres from --systems. Output: %s"
              .formatted(command, Files.readString(log)));
    }
  }

  @Override
  public void close() throws IOException, InterruptedException {
    if (Files.exists(directory.resolve("postmaster.pid"))) {
      run("pg_ctl", "stop", "--mode=fast");
    }
  }
}

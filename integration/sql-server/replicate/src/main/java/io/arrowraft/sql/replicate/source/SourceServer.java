package io.arrowraft.sql.replicate.source;

import io.arrowraft.sql.catalog.metadata.SqlQuoting;
import io.arrowraft.sql.replicate.source.SourceAddress.SslMode;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import org.mariadb.jdbc.Driver;

/** One SQL connection to the source. Its time zone is UTC, and its {@code sql_mode} is empty. */
public final class SourceServer implements AutoCloseable {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration RESPONSE_TIMEOUT = Duration.ofMinutes(2);
  private static final int FETCHED_ROWS = 64;
  private static final int FIRST_EVENT_OFFSET = 4;

  /** Receives the current row of a result. */
  public interface RowAction {
    void accept(ResultSet row) throws SQLException;
  }

  private final SourceAddress address;
  private final Connection connection;
  private final String version;

  public SourceServer(SourceAddress address) {
    this.address = address;
    try {
      this.connection = connect(address);
      this.version = connection.getMetaData().getDatabaseProductVersion();
    } catch (SQLException failure) {
      throw new SourceException(
          "Cannot connect to " + address + ": " + failure.getMessage(), failure);
    }
  }

  private static Connection connect(SourceAddress address) throws SQLException {
    try {
      return connect(address, address.sslMode());
    } catch (SQLException failure) {
      // The driver has no such mode, and no error code for a server without TLS.
      if (address.sslMode() == SslMode.PREFERRED
          && String.valueOf(failure.getMessage()).contains("ssl not enabled")) {
        return connect(address, SslMode.DISABLED);
      }
      throw failure;
    }
  }

  private static Connection connect(SourceAddress address, SslMode mode) throws SQLException {
    Properties options = new Properties();
    options.setProperty("user", address.user());
    options.setProperty("password", address.password());
    options.setProperty(
        "sslMode",
        switch (mode) {
          case DISABLED -> "disable";
          case PREFERRED, REQUIRED -> "trust";
          case VERIFY_CA -> "verify-ca";
          case VERIFY_IDENTITY -> "verify-full";
        });
    address.certificates().ifPresent(file -> options.setProperty("serverSslCert", file.toString()));
    options.setProperty("allowPublicKeyRetrieval", "true");
    options.setProperty("allowLocalInfile", "false");
    options.setProperty("tinyInt1isBit", "false");
    options.setProperty("connectTimeout", Long.toString(CONNECT_TIMEOUT.toMillis()));
    options.setProperty("socketTimeout", Long.toString(RESPONSE_TIMEOUT.toMillis()));
    options.setProperty(
        "initSql",
        "SET time_zone = '+00:00', sql_mode = '', sql_quote_show_create = 1, sql_select_limit = 18446744073709551615,"
            + " net_write_timeout = 3600, wait_timeout = 86400, autocommit = 1"
            + " /*!80030 , show_gipk_in_create_table_and_information_schema = 1 */");
    return new Driver()
        .connect("jdbc:mariadb://" + address.host() + ":" + address.port() + "/", options);
  }

  public SourceAddress address() {
    return address;
  }

  public String version() {
    return version;
  }

  public boolean isMariaDb() {
    return version.contains("MariaDB");
  }

  /** Runs a statement, and streams its rows, if it has any. */
  public void stream(String sql, RowAction action) {
    try (Statement statement = connection.createStatement()) {
      statement.setEscapeProcessing(false);
      statement.setFetchSize(FETCHED_ROWS);
      if (statement.execute(sql)) {
        for (ResultSet rows = statement.getResultSet(); rows.next(); ) {
          action.accept(rows);
        }
      }
    } catch (SQLException failure) {
      throw new SourceException(
          "A statement on " + address + " has failed: " + failure.getMessage(), failure);
    }
  }

  /** Runs a statement with a small result. NULL is returned as the empty string. */
  public List<List<String>> query(String sql) {
    List<List<String>> rows = new ArrayList<>();
    stream(
        sql,
        row -> {
          List<String> values = new ArrayList<>();
          for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
            values.add(Objects.requireNonNullElse(row.getString(i), ""));
          }
          rows.add(values);
        });
    return rows;
  }

  /** Returns the last column of the first row, or the empty string if there is none. */
  public String value(String sql) {
    return query(sql).stream().findFirst().map(row -> row.get(row.size() - 1)).orElse("");
  }

  /** Returns a global variable, or the empty string if this server does not have it. */
  public String variable(String name) {
    return value("SHOW GLOBAL VARIABLES LIKE '" + name + "'");
  }

  public String identity() {
    return variable(isMariaDb() ? "server_id" : "server_uuid");
  }

  /** Returns the end of the binlog, as GTIDs if the server has them. */
  public SourcePosition position() {
    return position(isMariaDb() || variable("gtid_mode").equals("ON"));
  }

  /** Returns the end of the binlog, in the same form as another position. */
  public SourcePosition positionLike(SourcePosition other) {
    return position(!(other instanceof SourcePosition.FileOffset));
  }

  private SourcePosition position(boolean gtids) {
    if (isMariaDb()) {
      return SourcePosition.Domains.of(value("SELECT @@GLOBAL.gtid_binlog_pos"));
    } else if (gtids) {
      return SourcePosition.Gtids.of(value("SELECT @@GLOBAL.gtid_executed"));
    }
    List<String> status = binlogStatus();
    return new SourcePosition.FileOffset(status.get(0), Long.parseLong(status.get(1)));
  }

  /** Returns whether a binlog file has no transaction before a position. */
  public boolean startsAt(String file, SourcePosition position) {
    if (position instanceof SourcePosition.FileOffset at) {
      return at.offset() <= FIRST_EVENT_OFFSET;
    }
    SourcePosition start =
        isMariaDb()
            ? SourcePosition.Domains.of(
                value(
                    "SELECT binlog_gtid_pos(%s, %d)".formatted(literal(file), FIRST_EVENT_OFFSET)))
            : SourcePosition.Gtids.of(
                value("SHOW BINLOG EVENTS IN " + literal(file) + " LIMIT 1, 1"));
    return start.contains(position);
  }

  /** Returns whether MySQL reports transactions after a position that its binlog does not have. */
  public boolean hasPurgedAfter(SourcePosition position) {
    return position instanceof SourcePosition.Gtids
        && !position.contains(SourcePosition.Gtids.of(value("SELECT @@GLOBAL.gtid_purged")));
  }

  /** Returns the file, the offset, and the lists of logged and of ignored databases. */
  List<String> binlogStatus() {
    return query(
            isMariaDb() || version.startsWith("8.0")
                ? "SHOW MASTER STATUS"
                : "SHOW BINARY LOG STATUS")
        .stream()
        .findFirst()
        .orElseThrow(
            () ->
                new ReplicationException("%s has no binlog. Restart it with --log-bin.", address));
  }

  /** Returns the database's default collation, or empty if the user cannot see the database. */
  public Optional<String> databaseCollation() {
    return Optional.of(
            value(
                "SELECT default_collation_name FROM information_schema.schemata WHERE schema_name = "
                    + literal(address.database())))
        .filter(name -> !name.isEmpty());
  }

  /** Returns the estimated number of rows of each table. */
  public SortedMap<String, Long> tables() {
    SortedMap<String, Long> tables = new TreeMap<>();
    stream(
        "SELECT table_name, table_rows FROM information_schema.tables WHERE table_type IN ('BASE TABLE', 'SYSTEM VERSIONED')"
            + " AND table_schema = "
            + literal(address.database()),
        row -> tables.put(row.getString(1), row.getLong(2)));
    return tables;
  }

  /**
   * Returns whether a name currently belongs to a view, or to a table of another engine than
   * InnoDB.
   */
  public boolean lacksSnapshots(String table) {
    return !value(
            "SELECT 1 FROM information_schema.tables WHERE NOT engine <=> 'InnoDB' AND table_schema = %s AND table_name = %s"
                .formatted(literal(address.database()), literal(table)))
        .isEmpty();
  }

  /** Returns the current {@code CREATE TABLE} statement of a table, even within a snapshot. */
  public String definition(String table) {
    return value("SHOW CREATE TABLE " + qualified(table));
  }

  public String qualified(String table) {
    return SqlQuoting.identifier(address.database()) + "." + SqlQuoting.identifier(table);
  }

  private static String literal(String text) {
    return SqlQuoting.string(text);
  }

  /** Closes the connection without waiting for a result. Any thread may call it. */
  @Override
  public void close() {
    try {
      connection.abort(Runnable::run);
    } catch (SQLException failure) {
      throw new SourceException("Cannot close the connection to " + address, failure);
    }
  }
}

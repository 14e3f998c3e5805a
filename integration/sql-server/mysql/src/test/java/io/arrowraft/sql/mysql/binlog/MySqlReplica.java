package io.arrowraft.sql.mysql.binlog;

import static io.arrowraft.sql.mysql.MySqlFixture.rows;
import static io.arrowraft.sql.mysql.MySqlFixture.run;
import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.table.Variant;
import io.arrowraft.testkit.ReferenceServer;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.StringJoiner;

/** The shared MySQL 8.4 server as a replica, initially without a source and without GTIDs. */
final class MySqlReplica implements AutoCloseable {
  final Connection sql;

  MySqlReplica() throws Exception {
    sql = ReferenceServer.mysqlReplica().connect("scratch");
    run(sql, "STOP REPLICA", "RESET REPLICA ALL", "RESET BINARY LOGS AND GTIDS");
  }

  void startAfter(String gtids) throws SQLException {
    run(sql, "SET GLOBAL gtid_purged = '" + gtids + "'");
    start("SOURCE_AUTO_POSITION = 1");
  }

  void start(String position) throws SQLException {
    run(
        sql,
        "CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_USER = 'root', SOURCE_HEARTBEAT_PERIOD = 0.2, SOURCE_PORT = %d, %s"
            .formatted(LoggedDatabase.port(), position),
        "START REPLICA");
  }

  String status(String column) throws SQLException {
    try (Statement statement = sql.createStatement();
        ResultSet status = statement.executeQuery("SHOW REPLICA STATUS")) {
      return status.next() ? status.getString(column) : "";
    }
  }

  /**
   * Waits until the replica has all transactions of a source, or has stopped. Returns its errors.
   */
  private String awaitEnd(Connection source) throws Exception {
    String missing =
        "SELECT gtid_subtract(gtid_subtract('%s', '%s'), @@gtid_executed)"
            .formatted(
                LoggedDatabase.position(source).gtids(),
                rows(source, "SELECT @@gtid_purged").get(0));
    await("the replica has caught up")
        .until(() -> !errors().isEmpty() || rows(sql, missing).equals(List.of("")));
    return errors();
  }

  private String errors() throws SQLException {
    return String.join(
            "",
            rows(
                sql,
                "SELECT last_error_message FROM performance_schema.replication_applier_status_by_worker"))
        + status("Last_SQL_Error")
        + status("Last_IO_Error");
  }

  /** Waits for a gap with a reason, and skips it as the guide describes. */
  void skipGap(Connection source, String reason) throws Exception {
    String error = awaitEnd(source);
    assertThat(error).contains(reason);
    String gtid = error.replaceFirst("(?s).*gap at (\\S+): .*", "$1");
    run(
        sql,
        "SET gtid_next = '" + gtid + "'",
        "BEGIN",
        "COMMIT",
        "SET gtid_next = AUTOMATIC",
        "STOP REPLICA",
        "START REPLICA");
  }

  /** Compares the definitions and the rows of the tables in the current database of a source. */
  void assertEqualTo(Connection source) throws Exception {
    assertThat(awaitEnd(source)).isEmpty();
    String database = rows(source, "SELECT database()").get(0);
    List<String> tables = rows(source, "SHOW TABLES");
    assertThat(rows(sql, "SHOW TABLES FROM " + database))
        .containsExactlyInAnyOrderElementsOf(tables);
    for (String table : tables) {
      List<String> expected = contents(source, table);
      List<String> actual = contents(sql, database + "." + table);
      assertThat(actual).as(table).hasSameSizeAs(expected);
      for (int i = 0; i < expected.size(); i++) {
        assertThat(actual.get(i)).as(table).isEqualTo(expected.get(i));
      }
      // MySQL normalizes the definition that a snapshot would have.
      run(
          sql,
          "SET foreign_key_checks = 0, sql_mode = ''",
          rows(source, "SHOW CREATE TABLE " + table).get(0).split("\\|", 2)[1]);
      List<String> definition = definition(table);
      run(sql, "DROP TABLE " + table);
      assertThat(definition(database + "." + table))
          .containsExactlyInAnyOrderElementsOf(definition);
    }
  }

  private List<String> definition(String table) throws SQLException {
    return rows(sql, "SHOW CREATE TABLE " + table)
        .get(0)
        .lines()
        .map(
            line ->
                line.replaceAll(
                    ",$| AUTO_INCREMENT=\\d+| CHARACTER SET \\w+| COLLATE utf8mb4_0900_ai_ci", ""))
        .toList();
  }

  private static List<String> contents(Connection connection, String table) throws SQLException {
    List<String> rows = new ArrayList<>();
    try (Statement statement = connection.createStatement();
        ResultSet result = statement.executeQuery("SELECT * FROM " + table)) {
      ResultSetMetaData columns = result.getMetaData();
      while (result.next()) {
        StringJoiner row = new StringJoiner("|");
        for (int i = 1; i <= columns.getColumnCount(); i++) {
          byte[] value = result.getBytes(i);
          boolean json = value != null && columns.getColumnTypeName(i).equals("JSON");
          row.add(
              value == null
                  ? "NULL"
                  : json
                      ? Variant.parseJson(result.getString(i)).toJson()
                      : new String(value, StandardCharsets.ISO_8859_1));
        }
        rows.add(row.toString());
      }
    }
    Collections.sort(rows);
    return rows;
  }

  @Override
  public void close() throws SQLException {
    try (sql) {
      run(sql, "STOP REPLICA");
    }
  }
}

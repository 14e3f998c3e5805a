package io.arrowraft.sql.mysql;

import static io.arrowraft.sql.mysql.MySqlFixture.rows;
import static io.arrowraft.sql.mysql.MySqlFixture.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.mysql.cj.jdbc.JdbcConnection;
import java.io.ByteArrayInputStream;
import java.io.StringReader;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.SQLIntegrityConstraintViolationException;
import java.sql.Statement;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConnectorJIT {
  private static final String SERVER_PREPARED =
      "useServerPrepStmts=true&emulateUnsupportedPstmts=false";
  private static final String TEXT = "useServerPrepStmts=false";

  private final MySqlFixture server = MySqlFixture.shared();

  private static byte[] allBytes() {
    byte[] bytes = new byte[256];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) i;
    }
    return bytes;
  }

  @ParameterizedTest
  @ValueSource(strings = {TEXT, SERVER_PREPARED})
  void roundTripsAllTypes(String protocol) throws SQLException {
    Map<String, Object> values = new LinkedHashMap<>();
    values.put("BOOLEAN", true);
    values.put("BIT(1)", true);
    values.put("BIT(10)", new byte[] {2, 1});
    values.put("MEDIUMINT", -8_388_608);
    values.put("SET('a', 'b')", "a,b");
    values.put("TINYINT", -128);
    values.put("SMALLINT", -32_768);
    values.put("INT", Integer.MIN_VALUE);
    values.put("BIGINT", Long.MIN_VALUE);
    values.put("TINYINT UNSIGNED", 255);
    values.put("SMALLINT UNSIGNED", 65_535);
    values.put("INT UNSIGNED", 4_294_967_295L);
    values.put("BIGINT UNSIGNED", new BigInteger("9223372036854775807"));
    values.put("FLOAT", 1.1f);
    values.put("DOUBLE", -1.25e300);
    values.put("DECIMAL(38, 10)", new BigDecimal("-1234567890123456789012345678.0000000010"));
    values.put("CHAR(3)", "abc");
    values.put("VARCHAR(20)", "it's \\ \"ü\" \0 😀");
    values.put("MEDIUMTEXT", "x".repeat(70_000));
    values.put("BLOB", allBytes());
    values.put("JSON", "[1]");
    values.put("DATE", LocalDate.of(1_000, 1, 2));
    values.put("DATETIME(6)", LocalDateTime.of(9_999, 12, 31, 23, 59, 59, 1_000));
    values.put("TIMESTAMP(6)", LocalDateTime.of(1_969, 12, 31, 23, 59, 59, 999_999_000));
    values.put("TIME(6)", LocalTime.of(13, 4, 5, 6_000));
    List<String> types = List.copyOf(values.keySet());
    try (Connection connection = server.connect(protocol)) {
      StringJoiner columns = new StringJoiner(", ", "CREATE TABLE t (id INT PRIMARY KEY, ", ")");
      types.forEach(type -> columns.add("c" + types.indexOf(type) + " " + type));
      run(connection, columns.toString());
      PreparedStatement insert =
          connection.prepareStatement("INSERT INTO t VALUES (?" + ", ?".repeat(types.size()) + ")");
      for (int id = 1; id <= 2; id++) {
        insert.setInt(1, id);
        for (int i = 0; i < types.size(); i++) {
          insert.setObject(i + 2, id == 1 ? values.get(types.get(i)) : null);
        }
        assertThat(insert.executeUpdate()).isOne();
      }
      ResultSet result = connection.prepareStatement("SELECT * FROM t ORDER BY id").executeQuery();
      for (int id = 1; id <= 2; id++) {
        assertThat(result.next()).isTrue();
        for (int i = 0; i < types.size(); i++) {
          Object expected = values.get(types.get(i));
          boolean time =
              expected instanceof LocalDate
                  || expected instanceof LocalDateTime
                  || expected instanceof LocalTime;
          Object actual =
              time ? result.getObject(i + 2, expected.getClass()) : result.getObject(i + 2);
          assertThat(actual).as(types.get(i)).isEqualTo(id == 1 ? expected : null);
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {TEXT, SERVER_PREPARED})
  void returnsZeroDatesAndYears(String protocol) throws SQLException {
    try (Connection connection =
        server.connect(protocol + "&zeroDateTimeBehavior=CONVERT_TO_NULL")) {
      run(connection, "CREATE TABLE t (d DATE, ts TIMESTAMP, y YEAR)");
      run(connection, "INSERT IGNORE INTO t VALUES (0, 0, 24)");
      ResultSet result = connection.prepareStatement("SELECT * FROM t").executeQuery();

      assertThat(result.next()).isTrue();
      assertThat(result.getDate(1)).isNull();
      assertThat(result.getTimestamp(2)).isNull();
      assertThat(result.getInt(3)).isEqualTo(2024);
    }
  }

  @Test
  void describesColumnsAsTheirTableDeclaresThem() throws SQLException {
    try (Connection connection = server.connect()) {
      run(
          connection,
          "CREATE TABLE t (id BIGINT AUTO_INCREMENT PRIMARY KEY, name VARCHAR(20) NOT NULL, code"
              + " CHAR(2), price DECIMAL(8, 2), n INT UNSIGNED, note TEXT, data BLOB, doc JSON)");
      ResultSetMetaData columns =
          connection
              .createStatement()
              .executeQuery("SELECT id AS k, name, code, price, n, note, data, doc FROM t")
              .getMetaData();
      assertThat(
              List.of(
                  columns.getColumnLabel(1),
                  columns.getColumnName(1),
                  columns.getTableName(1),
                  columns.getCatalogName(1)))
          .containsExactly("k", "id", "t", connection.getCatalog());
      List<String> described = new ArrayList<>();
      for (int i = 1; i <= columns.getColumnCount(); i++) {
        described.add(
            columns.getColumnTypeName(i)
                + (i >= 2 && i <= 4
                    ? " " + columns.getPrecision(i) + "," + columns.getScale(i)
                    : "")
                + (columns.isNullable(i) == ResultSetMetaData.columnNoNulls ? " NOT NULL" : "")
                + (columns.isAutoIncrement(i) ? " AUTO" : ""));
      }
      assertThat(described)
          .containsExactly(
              "BIGINT NOT NULL AUTO",
              "VARCHAR 20,0 NOT NULL",
              "CHAR 2,0",
              "DECIMAL 8,2",
              "INT UNSIGNED",
              "TEXT",
              "BLOB",
              "JSON");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {TEXT, SERVER_PREPARED})
  void sendsNestedValuesAsJsonAndTimestampsInTheSessionZone(String protocol) throws SQLException {
    try (Connection connection = server.connect(protocol)) {
      run(connection, "SET time_zone = '+02:00'");
      ResultSet result =
          connection
              .prepareStatement(
                  "SELECT array(1, NULL), named_struct('a', map('k', 'ü'), 'b', NULL),"
                      + " parse_json('{\"x\": 1.5}'), timestamp_seconds(0), NULL,"
                      + " make_ym_interval(1, 2)")
              .executeQuery();
      assertThat(result.getMetaData().getColumnTypeName(3)).isEqualTo("JSON");
      assertThat(rows(result))
          .containsExactly(
              "[1,null]|{\"a\":{\"k\":\"ü\"},\"b\":null}|{\"x\": 1.5}|1970-01-01 02:00:00|null"
                  + "|INTERVAL '1-2' YEAR TO MONTH");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {TEXT, "useServerPrepStmts=true"})
  void rewritesBatchesAndReturnsTheirKeys(String protocol) throws SQLException {
    try (Connection connection = server.connect(protocol, "rewriteBatchedStatements=true")) {
      run(connection, "CREATE TABLE t (id BIGINT AUTO_INCREMENT PRIMARY KEY, n INT)");
      PreparedStatement insert =
          connection.prepareStatement(
              "INSERT INTO t (n) VALUES (?)", Statement.RETURN_GENERATED_KEYS);
      PreparedStatement update = connection.prepareStatement("UPDATE t SET n = -n WHERE n = ?");
      for (int n = 0; n < 5; n++) {
        insert.setInt(1, n);
        insert.addBatch();
        update.setInt(1, n + 1);
        update.addBatch();
      }
      insert.executeBatch();
      assertThat(rows(insert.getGeneratedKeys()))
          .isEqualTo(rows(connection, "SELECT id FROM t ORDER BY n"));
      assertThat(update.executeBatch()).containsExactly(1, 1, 1, 1, 0);
    }
  }

  @Test
  void reportsErrorsRowCountsAndWarnings() throws SQLException {
    try (Connection found = server.connect();
        Connection changed = server.connectTo(found.getCatalog(), "useAffectedRows=true")) {
      run(found, "CREATE TABLE t (id INT PRIMARY KEY, n INT)", "INSERT INTO t VALUES (1, 1)");
      assertThat(found.createStatement().executeUpdate("UPDATE t SET n = 1")).isOne();
      assertThat(changed.createStatement().executeUpdate("UPDATE t SET n = 1")).isZero();
      Statement ignored = found.createStatement();
      ignored.execute("INSERT IGNORE INTO t VALUES (1, 2)");
      assertThat(ignored.getWarnings().getErrorCode()).isEqualTo(1062);

      assertThrows(
          SQLIntegrityConstraintViolationException.class,
          () -> run(found, "INSERT INTO t VALUES (1, 2)"));
      assertThat(failure(found, "SELECT * FROM missing")).isEqualTo("1146 42S02");
      assertThat(failure(found, "SELEC 1")).isEqualTo("1064 42000");
      assertThat(failure(found, "DELETE FROM t; SELECT 1")).isEqualTo("1064 42000");
      run(found, "BEGIN", "UPDATE t SET n = 2 WHERE id = 1");
      assertThat(failure(changed, "SELECT * FROM t WHERE id = 1 FOR UPDATE NOWAIT"))
          .isEqualTo("3572 HY000");
      found.unwrap(JdbcConnection.class).resetServerState();
      assertThat(rows(changed, "SELECT n FROM t WHERE id = 1 FOR UPDATE")).containsExactly("1");
    }
  }

  private static String failure(Connection connection, String sql) {
    SQLException failure = assertThrows(SQLException.class, () -> run(connection, sql));
    return failure.getErrorCode() + " " + failure.getSQLState();
  }

  @Test
  void streamsResultsAndInterleavesCursorsWithOtherStatements() throws SQLException {
    try (Connection connection = server.connect("useCursorFetch=true")) {
      List<String> ids = IntStream.range(0, 500).mapToObj(Integer::toString).toList();
      run(
          connection,
          "CREATE TABLE t (id INT PRIMARY KEY)",
          "INSERT INTO t VALUES (" + String.join("), (", ids) + ")");
      Statement streaming = connection.createStatement();
      streaming.setFetchSize(Integer.MIN_VALUE);
      assertThat(rows(streaming.executeQuery("SELECT id FROM t ORDER BY id"))).isEqualTo(ids);

      List<ResultSet> cursors = new ArrayList<>();
      for (int fetchSize : new int[] {7, 100}) {
        PreparedStatement query = connection.prepareStatement("SELECT id FROM t ORDER BY id");
        query.setFetchSize(fetchSize);
        cursors.add(query.executeQuery());
        assertThat(cursors.get(cursors.size() - 1).next()).isTrue();
      }
      assertThat(rows(cursors.get(1))).isEqualTo(ids.subList(1, ids.size()));
      run(connection, "DELETE FROM t");
      assertThat(rows(cursors.get(0))).isEqualTo(ids.subList(1, ids.size()));
    }
  }

  @Test
  void receivesStreamsAsLongData() throws SQLException {
    try (Connection connection = server.connect(SERVER_PREPARED, "blobSendChunkSize=100")) {
      run(connection, "CREATE TABLE t (id INT PRIMARY KEY, b BLOB, s TEXT)");
      PreparedStatement insert = connection.prepareStatement("INSERT INTO t VALUES (1, ?, ?)");
      insert.setBinaryStream(1, new ByteArrayInputStream(allBytes()));
      insert.setCharacterStream(2, new StringReader("é€".repeat(5_000)));
      insert.execute();
      ResultSet result = connection.createStatement().executeQuery("SELECT b, s FROM t");
      assertThat(result.next()).isTrue();
      assertThat(result.getBytes(1)).isEqualTo(allBytes());
      assertThat(result.getString(2)).isEqualTo("é€".repeat(5_000));
    }
  }

  @Test
  void exchangesPacketsOfMoreThanSixteenMegabytes() throws SQLException {
    try (Connection connection = server.connect(SERVER_PREPARED)) {
      String large = "0123456789".repeat(1_700_000);
      PreparedStatement echo = connection.prepareStatement("SELECT ? AS s");
      echo.setString(1, large);
      assertThat(rows(echo.executeQuery()).equals(List.of(large))).isTrue();
      assertThat(failure(connection, "SELECT 1" + ",1".repeat(1_000_000))).isEqualTo("3170 HY000");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {TEXT, SERVER_PREPARED})
  void convertsLatin1AndRejectsOtherCharacterSets(String protocol) throws SQLException {
    try (Connection latin1 =
        server.connect(protocol, "characterEncoding=Cp1252", "characterSetResults=Cp1252")) {
      PreparedStatement query = latin1.prepareStatement("SELECT hex(?), hex('é'), 'é€'");
      query.setString(1, "€");
      assertThat(rows(query.executeQuery())).containsExactly("E282AC|C3A9|é€");
      assertThat(failure(latin1, "SELECT CAST(X'F09F9880' AS STRING)")).isEqualTo("1300 HY000");
    }
    assertThrows(SQLException.class, () -> server.connect("characterEncoding=GBK"));
  }

  @Test
  void loadsALocalFileAtomically(@TempDir Path directory) throws Exception {
    Path file = directory.resolve("rows.csv");
    String many =
        IntStream.range(10, 5_000).mapToObj(id -> id + ",x,0\r\n").collect(Collectors.joining());
    Files.writeString(
        file,
        "id,name,cents\r\n1,\"a,\"\"b\"\"\",150\r\n2,\\N,NULL\r\n1,duplicate,0\r\n3,é\\t\r\n"
            + many);
    String load =
        "LOAD DATA LOCAL INFILE '"
            + file
            + "' INTO TABLE t FIELDS TERMINATED BY ',' ENCLOSED BY '\"' LINES TERMINATED BY '\\r\\n' IGNORE 1 LINES (id, name, @cents) SET price = ";
    try (Connection connection = server.connect("allowLoadLocalInfile=true");
        Statement statement = connection.createStatement()) {
      statement.execute("CREATE TABLE t (id INT PRIMARY KEY, name TEXT, price DECIMAL(5, 2))");
      assertThatThrownBy(
              () -> statement.execute(load + "IF(id < 3000, 1, (SELECT 1 UNION SELECT id))"))
          .isInstanceOf(SQLException.class);
      assertThat(statement.executeUpdate(load + "@cents / 100 * id")).isEqualTo(4_993);
      assertThat(
              MySqlFixture.rows(
                  connection,
                  "SELECT concat_ws('|', id, name, price) FROM t WHERE id < 10 ORDER BY id"))
          .containsExactly("1|a,\"b\"|1.50", "2", "3|é\t");
      statement.executeUpdate(
          "UPDATE t SET price = LAST_INSERT_ID(7) WHERE id = 2", Statement.RETURN_GENERATED_KEYS);
      try (ResultSet keys = statement.getGeneratedKeys()) {
        assertThat(keys.next()).isTrue();
        assertThat(keys.getLong(1)).isEqualTo(7);
      }
      Files.writeString(file, "1\n");
      statement.execute(
          "CREATE TABLE cut (id INT, n INT DEFAULT 7, s CHAR(1) NOT NULL DEFAULT 'x', v INT)");
      statement.execute("LOAD DATA LOCAL INFILE '" + file + "' INTO TABLE cut");
      assertThat(MySqlFixture.rows(connection, "SELECT concat_ws('|', id, n, s, v) FROM cut"))
          .containsExactly("1|0|");
    }
    try (Connection connection = server.connect();
        Statement statement = connection.createStatement()) {
      statement.execute("CREATE TABLE t (id INT PRIMARY KEY, name TEXT, price DECIMAL(5, 2))");
      assertThatThrownBy(() -> statement.execute(load + "0")).hasMessageContaining("disabled");
    }
  }
}

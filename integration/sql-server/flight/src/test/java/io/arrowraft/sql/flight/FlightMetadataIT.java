package io.arrowraft.sql.flight;

import static io.arrowraft.sql.flight.FlightTestClient.SERVER;
import static io.arrowraft.sql.flight.FlightTestClient.fails;
import static org.apache.arrow.flight.FlightStatusCode.UNAUTHORIZED;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.testing.SqlFixture;
import java.nio.ByteBuffer;
import java.sql.Types;
import java.util.List;
import org.apache.arrow.flight.CallOption;
import org.apache.arrow.flight.FlightInfo;
import org.apache.arrow.flight.FlightStream;
import org.apache.arrow.flight.sql.FlightSqlClient;
import org.apache.arrow.flight.sql.util.TableRef;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the metadata commands. */
class FlightMetadataIT {
  private static final String DB = SqlFixture.newNamespace();
  private static final FlightTestClient CLIENT = FlightTestClient.connect(SERVER, DB);
  private static final FlightSqlClient SQL = CLIENT.sql();
  private static final TableRef ORDERS = TableRef.of(null, DB, "orders");
  private static final TableRef LINES = TableRef.of(null, DB, "order_lines");

  @BeforeAll
  static void createTables() {
    CLIENT.run(
        "CREATE TABLE orders (id BIGINT PRIMARY KEY, total DECIMAL(10, 2))",
        "SET arrowraft_dialect = 'mysql'",
        "CREATE TABLE order_lines (line INT, order_id BIGINT, PRIMARY KEY (order_id, line),"
            + " CONSTRAINT of_order FOREIGN KEY (order_id) REFERENCES orders (id) ON DELETE CASCADE)",
        "SET arrowraft_dialect = DEFAULT",
        "CREATE VIEW totals AS SELECT total FROM orders");
  }

  @AfterAll
  static void close() {
    CLIENT.close();
  }

  private static List<String> rows(FlightInfo info) {
    return CLIENT.rows(info).stream().map(row -> row.replace(DB, "db")).toList();
  }

  @Test
  void listsSchemasTablesAndViews() {
    assertThat(rows(SQL.getCatalogs())).isEmpty();
    assertThat(rows(SQL.getTableTypes())).containsExactly("TABLE", "VIEW");
    assertThat(rows(SQL.getSchemas(null, DB))).containsExactly("null|db");
    assertThat(rows(SQL.getSchemas("elsewhere", null))).isEmpty();
    assertThat(rows(SQL.getTables("", DB, null, null, false)))
        .containsExactly(
            "null|db|order_lines|TABLE", "null|db|orders|TABLE", "null|db|totals|VIEW");
    assertThat(rows(SQL.getTables(null, DB, "%S", List.of("VIEW"), false)))
        .containsExactly("null|db|totals|VIEW");
  }

  @ParameterizedTest
  @CsvSource({
    "orders, 'id: Int(64, true) not null;total: Decimal(10, 2, 128)'",
    "totals, 'total: Decimal(10, 2, 128)'"
  })
  void returnsTheSchemaOfATable(String table, String expected) throws Exception {
    try (FlightStream stream = CLIENT.stream(SQL.getTables(null, DB, table, null, true))) {
      assertThat(stream.next()).isTrue();
      byte[] schema = (byte[]) stream.getRoot().getVector("table_schema").getObject(0);
      assertThat(Schema.deserializeMessage(ByteBuffer.wrap(schema)).getFields())
          .map(Field::toString)
          .containsExactly(expected.split(";"));
    }
  }

  @Test
  void listsKeys() {
    assertThat(rows(SQL.getPrimaryKeys(LINES)))
        .containsExactly(
            "null|db|order_lines|order_id|1|PRIMARY", "null|db|order_lines|line|2|PRIMARY");
    String key = "null|db|orders|id|null|db|order_lines|order_id|1|of_order|null|3|0";
    assertThat(rows(SQL.getImportedKeys(LINES))).containsExactly(key);
    assertThat(rows(SQL.getExportedKeys(ORDERS))).containsExactly(key);
    assertThat(rows(SQL.getCrossReference(ORDERS, LINES))).containsExactly(key);
    assertThat(rows(SQL.getCrossReference(LINES, ORDERS))).isEmpty();
  }

  @Test
  void reportsCapabilitiesAndTypes() {
    assertThat(rows(SQL.getSqlInfo(new int[] {0, 3, 8, 504, 999_999})))
        .containsExactly("0|Arrowraft", "3|false", "8|2", "504|`");
    assertThat(rows(SQL.getXdbcTypeInfo())).hasSizeGreaterThan(10);
    assertThat(rows(SQL.getXdbcTypeInfo(Types.DECIMAL)))
        .singleElement()
        .asString()
        .startsWith("DECIMAL|3|38|null|null|[\"precision\",\"scale\"]|");
  }

  @Test
  void showsOnlyTheTablesThatTheUserHasPrivilegesOn() {
    String user = "reader_" + DB;
    CLIENT.run(
        "CREATE USER " + user + " IDENTIFIED BY 'a:b'",
        "GRANT SELECT ON " + DB + ".orders TO " + user);
    CallOption token = CLIENT.flight().authenticateBasicToken(user, "a:b").orElseThrow();
    fails(
        UNAUTHORIZED,
        SqlError.TABLE_ACCESS_DENIED,
        () -> SQL.execute("TABLE " + DB + ".totals", token));
    // The tickets come from root's session, but the grants are those of the user who fetches them.
    for (var each :
        List.of(
            new Expectation(SQL.getSchemas(null, null), List.of("null|" + DB)),
            new Expectation(
                SQL.getTables(null, null, null, null, false),
                List.of("null|" + DB + "|orders|TABLE")),
            new Expectation(SQL.getPrimaryKeys(LINES), List.of()),
            new Expectation(SQL.getExportedKeys(ORDERS), List.of()))) {
      FlightStream stream = SQL.getStream(each.info().getEndpoints().get(0).getTicket(), token);
      assertThat(FlightTestClient.rest(stream)).isEqualTo(each.rows());
    }
  }

  private record Expectation(FlightInfo info, List<String> rows) {}

  @ParameterizedTest
  @CsvSource({
    "%, abc, true",
    "a_C, abc, true",
    "a\\_c, abc, false",
    "a\\_c, a_c, true",
    "%b%b, abab, true",
    "%b, abc, false",
    "'', a, false"
  })
  void matchesNamePatterns(String pattern, String name, boolean expected) {
    assertThat(NamePattern.matches(pattern, name)).isEqualTo(expected);
  }
}

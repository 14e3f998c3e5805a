package io.arrowraft.sql.execute.route;

import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.sql.SqlEngine;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.result.ArrowBatches;
import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.result.RowStream;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the choice of routes and the coprocessor route, none of which starts Spark. */
class CoprocessorRouteIT {
  private static final Duration WAIT_TIMEOUT = Duration.ofMinutes(2);
  private static final int ROWS = 40_000;

  private static String namespace;
  private final TestSession session =
      SqlFixture.session(SqlFixture.engine(), Dialect.MYSQL, namespace);

  @BeforeAll
  static void load() {
    namespace = EventsTable.create(ROWS);
  }

  @AfterEach
  void close() {
    session.close();
  }

  private String route(String sql) {
    return session.rows("EXPLAIN " + sql).get(0);
  }

  private String plan(String sql) {
    return String.join("\n", session.rows("EXPLAIN " + sql));
  }

  private RowStream open(String sql) {
    return ((QueryResult) session.session().execute(sql)).rows();
  }

  @Test
  void shortQueriesOnLargeTableRunLocally() {
    assertThat(
            List.of(
                "SELECT * FROM events WHERE id = 7",
                "SELECT sum(amount) FROM events WHERE id BETWEEN 10 AND 110",
                "SELECT * FROM events ORDER BY id LIMIT 10",
                "SELECT b.note FROM events a JOIN events b ON b.id = a.kind WHERE a.id < 20"))
        .allSatisfy(sql -> assertThat(route(sql)).startsWith("Route: local (reads about"));
  }

  @Test
  void storesFilterAndAggregateWithTheValuesOfEachExecution() {
    String sql =
        "SELECT kind, count(*), sum(amount) FROM events WHERE kind < %d GROUP BY kind ORDER BY 1";
    assertThat(plan(sql.formatted(2)))
        .startsWith("Route: coprocessor")
        .containsPattern("pushed filters=\\[.*kind.* 2.*pushed aggregates=\\[.*SUM");
    assertThat(session.rows(sql.formatted(2)))
        .containsExactly("0|4000|799800.00", "1|4000|799840.00");
    assertThat(session.rows(sql.formatted(1))).containsExactly("0|4000|799800.00");
  }

  @Test
  void constantJsonPathsAreColumnsWithTheResultsOfTheFunctions() {
    session.run(
        "CREATE TABLE documents (id INT PRIMARY KEY, doc JSON)",
        """
        INSERT INTO documents VALUES (1, NULL), (2, '7'), (3, '{"a": null}'), (4, '{"a": "7"}'),
          (5, '{"a": [1.50, {"bb": 1e30, "c": true}]}'), (6, '{"a": 7, "b c": "é"}')""");
    for (String path : List.of("$.a", "$.a[0]", "$.a[last]", "$.\"b c\"")) {
      for (String form :
          List.of(
              "doc->>'%s'",
              "doc->'%s'", "JSON_VALUE(doc, '%s')", "doc->'%s' = 7", "doc->>'%s' + 1")) {
        String value = form.formatted(path);
        assertReadsOnlyPath("SELECT concat(%s) FROM documents ORDER BY id".formatted(value));
        assertReadsOnlyPath(
            "SELECT count(*) FROM documents GROUP BY %s ORDER BY 1".formatted(value));
      }
    }
    assertThat(
            assertReadsOnlyPath(
                "SELECT doc->>'$.a' a, count(*) FROM documents WHERE doc->>'$.a' <> 'x' GROUP BY a ORDER BY a"))
        .contains("pushed aggregates=[COUNT")
        .doesNotContain("not pushed");
    assertReadsOnlyPath(
        "SELECT doc->>'$.a' a, sum(amount) FROM documents JOIN events USING (id) GROUP BY a ORDER BY a");
  }

  /** Compares the routes, and returns the plan of the coprocessor route. */
  private String assertReadsOnlyPath(String sql) {
    session.run("SET arrowraft_route = 'local'");
    List<String> expected = session.rows(sql);
    session.run("SET arrowraft_route = 'coprocessor'");
    assertThat(session.rows(sql)).as(sql).isEqualTo(expected);
    String plan = plan(sql);
    assertThat(plan).as(sql).containsPattern("columns=\\[(id, )?doc->");
    return plan;
  }

  @Test
  void severalGroupingKeysWithoutStatisticsDoNotMultiplyTheEstimate() {
    assertThat(route("SELECT count(*) FROM events GROUP BY kind, amount, note"))
        .startsWith("Route: coprocessor")
        .contains("return about 400 rows");
  }

  @Test
  void storesComputeTopNAndScalarSubqueries() {
    String top = "SELECT id FROM events ORDER BY amount DESC LIMIT 2 OFFSET 1";
    assertThat(plan(top)).startsWith("Route: coprocessor").contains("pushed limit=3");
    assertThat(session.rows(top)).containsExactly("39998", "39997");
    assertThat(plan("SELECT (SELECT max(amount) FROM events)")).contains("pushed aggregates=[MAX");
  }

  @Test
  void lockingReadsAndWrittenTablesDoNotRunOnSpark() {
    session.run("SET arrowraft_route = 'spark'", "BEGIN");
    assertThat(route("SELECT id FROM events WHERE kind = 3 FOR UPDATE"))
        .isEqualTo("Route: local (the query locks rows)");
    session.run("DELETE FROM events WHERE id = 0");
    assertThat(route("SELECT count(*) FROM events")).contains("local (the transaction has written");
    assertThat(session.rows("SELECT count(*) FROM events")).containsExactly("39999");
  }

  @Test
  void largeQueriesOverlayUncommittedRowsAndShortOnesStayLocal() {
    session.run(
        "BEGIN",
        "DELETE FROM events WHERE id IN (0, 255, 3999, 4000, 39999)",
        "UPDATE events SET kind = 1 WHERE id % 1000 = 12",
        "INSERT INTO events SELECT id + 40000, 1, 1, 'new' FROM range(5000)");
    String sql = "SELECT count(*), min(id), max(id), count(if(kind = 1, 1, NULL)) FROM events";
    assertThat(plan(sql))
        .startsWith("Route: coprocessor")
        .contains("pushed aggregates=[COUNT", "uncommitted rows=5045");
    assertThat(session.rows(sql)).containsExactly("44995|1|44999|9040");
    assertThat(route("SELECT * FROM events WHERE id = 12")).startsWith("Route: local (reads about");

    session.run(
        "INSERT INTO events SELECT -1 - kind, kind, count(*), '' FROM events GROUP BY kind");
    assertThat(session.rows("SELECT amount FROM events WHERE id = -2")).containsExactly("9040.00");
    try (RowStream rows = open("SELECT id FROM events WHERE kind = 1")) {
      ArrowBatches batches = rows.batches().orElseThrow();
      int count = 0;
      for (VectorSchemaRoot batch = batches.next(); batch != null; batch = batches.next()) {
        count += batch.getRowCount();
      }
      assertThat(count).isEqualTo(9041);
    }
    session.run("UPDATE events SET kind = 2000000000 WHERE id = 7");
    session.fails(SqlError.NUMERIC_OVERFLOW, "SELECT max(kind * 9000000000000) FROM events");
  }

  @Test
  void uncommittedRowsDisableThePushdownThatNeedsKeyOrderOrIndexes() {
    session.run(
        "SET arrowraft_route = 'coprocessor'",
        "CREATE TABLE items (a INT, b INT, u INT, PRIMARY KEY (a, b), UNIQUE KEY (u))",
        "INSERT INTO items VALUES (1, 1, 1), (2, 1, 2), (2, 2, 3), (3, 1, 4), (4, 1, 5)");
    String having = "SELECT a FROM items GROUP BY a HAVING count(*) > 1 ORDER BY a";
    String first = "SELECT u FROM items ORDER BY a, b LIMIT 2 OFFSET 1";
    String indexed = "SELECT a FROM items WHERE u = 6";
    assertThat(plan(having) + plan(first) + plan(indexed))
        .contains("pushed having", "pushed offset", "access=");

    session.run(
        "BEGIN", "UPDATE items SET u = 6 WHERE u = 2", "INSERT INTO items VALUES (3, 2, 7)");
    assertThat(session.rows(having)).containsExactly("2", "3");
    assertThat(session.rows(first)).containsExactly("6", "3");
    assertThat(session.rows(indexed)).containsExactly("2");
    session.run("DELETE FROM items");
    assertThat(session.rows("SELECT count(*) FROM items WHERE a = 1 AND b = 1"))
        .containsExactly("0");
  }

  @ParameterizedTest
  @CsvSource({"REPEATABLE READ, 11", "READ COMMITTED, 31"})
  void uncommittedRowsOverlayTheSnapshotOfTheIsolationLevelButNotTimeTravel(String level, int sum) {
    String table = "levels_" + sum;
    session.run(
        "CREATE TABLE " + table + " (id INT PRIMARY KEY, v INT)",
        "INSERT INTO " + table + " VALUES (1, 1), (2, 1)");
    AsyncClient client = session.engine().context().client();
    long before = client.await(client.timestamp()).value();
    session.run(
        "SET arrowraft_route = 'coprocessor'",
        "SET SESSION TRANSACTION ISOLATION LEVEL " + level,
        "BEGIN",
        "UPDATE " + table + " SET v = 10 WHERE id = 1");
    try (TestSession other = session.another()) {
      other.run("INSERT INTO " + table + " VALUES (3, 20)");
    }
    session.run("SET arrowraft_dialect = 'spark'");
    assertThat(
            session.rows(
                "SELECT sum(v), (SELECT sum(v) FROM %1$s VERSION AS OF %2$d) FROM %1$s"
                    .formatted(table, before)))
        .containsExactly(sum + "|2");
  }

  @Test
  void queryOnUncommittedRowsRunsOrRestartsLocallyInsteadOfOnSpark() {
    String sql =
        "SELECT count(*), min(b.note), min(a.note) FROM events a JOIN events b ON a.id = b.id WHERE a.id < ";
    try (SqlEngine engine =
            SqlEngine.start(
                SqlFixture.settings().with(SqlSettings.STATEMENT_MEMORY, 3L << 20),
                new SimpleMeterRegistry());
        TestSession small = SqlFixture.session(engine, Dialect.MYSQL, EventsTable.create(ROWS))) {
      // The estimate assumes short strings, so these exceed the limit only at run time.
      session.run(
          "UPDATE %s.events SET note = repeat('x', 1000) WHERE id %% 15 = 0"
              .formatted(small.namespace()));
      small.run("BEGIN", "UPDATE events SET note = 'Changed' WHERE id = 1");
      assertThat(small.rows("EXPLAIN " + sql + ROWS).get(0))
          .contains("local (the transaction has written");
      assertThat(small.rows("EXPLAIN " + sql + 30_000).get(0)).startsWith("Route: coprocessor");
      assertThat(small.rows(sql + 30_000)).containsExactly("30000|Changed|Changed");
      small.run("SET arrowraft_route = 'coprocessor'");
      small.fails(SqlError.MEMORY_LIMIT, sql + 30_000);
    }
  }

  @Test
  void queryStaysLocalIfTheWrittenKeysDoNotFitInARequest() {
    session.run(
        "SET arrowraft_route = 'coprocessor'",
        "CREATE TABLE names (name VARBINARY(2000) PRIMARY KEY)",
        "BEGIN",
        "INSERT INTO names SELECT concat(id, repeat('x', 1900)) FROM range(1100)");
    assertThat(route("SELECT count(*) FROM names"))
        .contains("local (the transaction has written too many");
    assertThat(session.rows("SELECT count(*) FROM names")).containsExactly("1100");
  }

  @Test
  void plainScanOffersTheBatchesOfTheStores() {
    List<Object> notes = new ArrayList<>();
    try (RowStream rows = open("SELECT note AS n, id FROM events WHERE kind > 0 LIMIT 10000")) {
      ArrowBatches batches = rows.batches().orElseThrow();
      for (VectorSchemaRoot batch = batches.next(); batch != null; batch = batches.next()) {
        for (int row = 0; row < batch.getRowCount(); row++) {
          assertThat(batch.getVector(0).getObject(row).toString())
              .isEqualTo(EventsTable.note((Long) batch.getVector(1).getObject(row)));
          notes.add(batch.getVector(1).getObject(row));
        }
      }
    }
    assertThat(notes).hasSize(10_000).doesNotHaveDuplicates();
    try (RowStream computed = open("SELECT id + 1 FROM events")) {
      assertThat(computed.batches()).isEmpty();
    }
  }

  @Test
  void closingOrCancellingStopsThePlansInTheStores() {
    RowStream closed = open("SELECT * FROM events");
    closed.next();
    assertThat(SqlFixture.cluster().openPlans()).isPositive();
    closed.close();
    await("no open plans", WAIT_TIMEOUT).until(() -> SqlFixture.cluster().openPlans() == 0);

    RowStream cancelled = open("SELECT * FROM events");
    cancelled.next();
    session.session().cancel();
    assertThatThrownBy(cancelled::next)
        .isInstanceOfSatisfying(
            SqlException.class, e -> assertThat(e.error()).isEqualTo(SqlError.INTERRUPTED));
    await("no open plans", WAIT_TIMEOUT).until(() -> SqlFixture.cluster().openPlans() == 0);
  }

  @Test
  void unreadResultsDoNotDelayOtherAnalyticalQueries() {
    try (TestSession first = session.another();
        TestSession second = session.another()) {
      for (TestSession slow : List.of(first, second)) {
        ((QueryResult) slow.session().execute("SELECT * FROM events")).rows().next();
      }
      session.run("SET max_execution_time = 60000");
      assertThat(session.rows("SELECT count(*) FROM events WHERE kind = 1"))
          .containsExactly("4000");
    }
  }

  @Test
  void storesDivideAsTheServerDoes() {
    String sql =
        "SELECT sum(id / kind * 1000), avg(amount), sum(id + kind), count(id % kind), sum(amount / -7) FROM events WHERE id / 3 > 10";
    assertThat(plan(sql))
        .startsWith("Route: coprocessor")
        .contains("pushed aggregates=[")
        .doesNotContain("not pushed", "Filter");
    List<String> pushed = session.rows(sql);
    session.run("SET arrowraft_route = 'local'");
    assertThat(session.rows(sql)).isEqualTo(pushed);
  }

  @Test
  void errorsInTheStoresHaveTheirSqlError() {
    session.fails(SqlError.NUMERIC_OVERFLOW, "SELECT max(id * 9223372036854775807) FROM events");
  }
}

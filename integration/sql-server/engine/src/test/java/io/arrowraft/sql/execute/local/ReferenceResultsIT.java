package io.arrowraft.sql.execute.local;

import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.testing.TestSession;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Compares query results with DuckDB's, on tables with and without keys. The two large tables
 * exceed a join's batch, so that every join strategy runs.
 */
class ReferenceResultsIT {
  private static final List<TestSession> SESSIONS = new ArrayList<>();
  private static Connection reference;

  @BeforeAll
  static void load() throws SQLException {
    reference = DriverManager.getConnection("jdbc:duckdb:");
    Random random = new Random(7);
    IntFunction<String> value = n -> random.nextInt(12) == 0 ? "NULL" : "" + random.nextInt(n);
    List<String> inserts = new ArrayList<>();
    Map<String, Integer> sizes = new TreeMap<>(Map.of("big", 2300, "mid", 1200, "small", 25));
    sizes.forEach(
        (table, size) ->
            Collections.addAll(
                inserts,
                LocalSessions.inserts(
                    table,
                    size,
                    id ->
                        id
                            + ","
                            + value.apply(1500)
                            + ","
                            + value.apply(6)
                            + ","
                            + value.apply(40))));
    try (Statement statement = reference.createStatement()) {
      statement.execute("SET default_null_order = 'nulls_first_on_asc_last_on_desc'");
      for (String table : sizes.keySet()) {
        statement.execute("CREATE TABLE " + table + " (id INT, r INT, g INT, v INT)");
      }
      for (String insert : inserts) {
        statement.execute(insert);
      }
    }
    for (String keys : List.of("", ", PRIMARY KEY (id), KEY by_r (r), KEY by_gv (g, v)")) {
      try (TestSession owner = LocalSessions.open()) {
        for (String table : sizes.keySet()) {
          owner.run(
              "CREATE TABLE " + table + " (id INT NOT NULL, r INT, g INT, v INT" + keys + ")");
        }
        owner.run(inserts.toArray(String[]::new));
        SESSIONS.add(LocalSessions.open(Dialect.SPARK, owner.namespace()));
      }
    }
  }

  @AfterAll
  static void close() throws SQLException {
    SESSIONS.forEach(TestSession::close);
    reference.close();
  }

  @Test
  void joinsOfEveryTypeMatchWhicheverInputIsSmaller() throws SQLException {
    List<String> queries = new ArrayList<>();
    for (String pair : List.of("small big", "big small", "mid big")) {
      String x = pair.split(" ")[0];
      String y = pair.split(" ")[1];
      for (String on : List.of("x.r = y.id AND x.v < y.v", "x.id = y.r")) {
        for (String type : List.of("INNER", "LEFT", "RIGHT", "FULL")) {
          queries.add("SELECT x.id, y.id FROM %s x %s JOIN %s y ON %s".formatted(x, type, y, on));
        }
        String exists = "EXISTS (SELECT 1 FROM %s y WHERE %s)".formatted(y, on);
        queries.add("SELECT id FROM %s x WHERE %s".formatted(x, exists));
        queries.add("SELECT id FROM %s x WHERE NOT %s".formatted(x, exists));
        queries.add("SELECT id FROM %s x WHERE g = 1 OR %s".formatted(x, exists));
      }
      queries.add("SELECT id FROM %s WHERE r NOT IN (SELECT id FROM %s)".formatted(x, y));
      queries.add("SELECT id FROM %s WHERE id NOT IN (SELECT r FROM %s)".formatted(x, y));
      queries.add("SELECT id, (SELECT v FROM %s y WHERE y.id = x.r) FROM %s x".formatted(y, x));
    }
    compare(queries);
  }

  @Test
  void joinsThroughOtherOperatorsMatch() throws SQLException {
    compare(
        """
        SELECT x.id, y.id FROM small x JOIN mid y ON x.r IS NOT DISTINCT FROM y.r
        SELECT x.id, y.id FROM small x LEFT JOIN small y ON x.v < y.v - 20
        SELECT x.id, y.id FROM small x FULL JOIN big y ON x.v > y.id
        SELECT count(*) FROM small, big
        SELECT id FROM small WHERE r NOT IN (SELECT r FROM big WHERE id < 0)
        SELECT id FROM small x WHERE v NOT IN (SELECT v FROM mid y WHERE y.r = x.id)
        SELECT id FROM big WHERE id IN (SELECT r FROM mid WHERE g = 2 AND v = 3)
        SELECT id, (SELECT count(*) FROM big y WHERE y.r = x.id) FROM small x
        SELECT id, (SELECT max(v) FROM big y WHERE y.g = x.g AND y.id < x.v) FROM small x
        SELECT x.id, n FROM small x JOIN (SELECT r, sum(v) n FROM big GROUP BY r) y ON y.r = x.id
        SELECT x.id, n FROM small x JOIN (SELECT g, count(*) n FROM small GROUP BY g) y ON n = x.id
        SELECT x.id, y.id FROM small x JOIN (SELECT id, r FROM big UNION ALL SELECT r, id FROM mid) y ON y.r = x.id
        SELECT x.id, n FROM small x JOIN (SELECT r, rank() OVER (PARTITION BY r ORDER BY id) n FROM big) y ON y.r = x.id
        SELECT x.id, n FROM small x JOIN (SELECT r, rank() OVER (ORDER BY id) n FROM big) y ON y.r = x.id
        SELECT a.id, b.id, c.id FROM big a, mid b, small c WHERE a.r = b.id AND b.v = c.id AND c.id = 7
        SELECT a.id, b.id, c.id FROM big a LEFT JOIN mid b ON a.r = b.id JOIN small c ON a.id = c.r
        SELECT x.id, y.id FROM big x JOIN mid y ON x.id = y.r ORDER BY x.id DESC, y.id LIMIT 30
        SELECT x.id FROM big x LEFT JOIN big y ON x.g = y.g ORDER BY x.id LIMIT 900
        SELECT id FROM small WHERE v > (SELECT min(id) + 20 FROM big) AND EXISTS (SELECT 1 FROM mid)
        """);
  }

  @Test
  void aggregatesAndSetOperationsMatch() throws SQLException {
    compare(
        """
        SELECT g, count(*), count(v), sum(v), min(r), max(r) FROM big GROUP BY g
        SELECT count(*), sum(v), min(id) FROM big WHERE id < 0
        SELECT min(id), max(id), min(r), max(r) FROM big
        SELECT min(v), max(v) FROM big WHERE g = 3 AND id % 7 = 0
        SELECT g, count(DISTINCT v), sum(DISTINCT v) FROM mid GROUP BY g
        SELECT g, count(DISTINCT v), count(DISTINCT r), sum(v) FILTER (WHERE r > 99) FROM mid GROUP BY g
        SELECT v % 3, g + 1, sum(id) FROM mid GROUP BY v % 3, g HAVING count(*) > 20
        SELECT g, v, grouping(g), count(*) FROM small GROUP BY ROLLUP (g, v)
        SELECT DISTINCT g, v FROM big
        SELECT v FROM small UNION SELECT g FROM big
        SELECT r FROM big INTERSECT SELECT r FROM mid
        SELECT v FROM mid EXCEPT ALL SELECT v FROM small
        SELECT id FROM big ORDER BY v DESC, r NULLS LAST, id LIMIT 20 OFFSET 300
        SELECT id FROM mid ORDER BY g DESC, v DESC, id DESC
        WITH RECURSIVE up(id, r, n) AS (SELECT id, r, 0 FROM big WHERE id < 9 UNION ALL SELECT b.id, b.r, n + 1 FROM up JOIN big b ON b.id = up.r WHERE n < 6) SELECT * FROM up
        """);
  }

  @Test
  void windowFunctionsMatch() throws SQLException {
    List<String> queries = new ArrayList<>();
    String select = "SELECT id, %s FROM mid WHERE id < 150 WINDOW w AS (%s)";
    for (String frame :
        List.of(
            "",
            "ORDER BY v",
            "ORDER BY id ROWS BETWEEN 2 PRECEDING AND 1 FOLLOWING",
            "ORDER BY id ROWS BETWEEN 2 FOLLOWING AND UNBOUNDED FOLLOWING",
            "ORDER BY id ROWS BETWEEN UNBOUNDED PRECEDING AND 3 PRECEDING",
            "ORDER BY v RANGE BETWEEN 5 PRECEDING AND 2 FOLLOWING",
            "ORDER BY v DESC RANGE BETWEEN CURRENT ROW AND 3 FOLLOWING")) {
      queries.add(
          select.formatted(
              "sum(r) OVER w, count(*) OVER w, min(v) OVER w", "PARTITION BY g " + frame));
    }
    queries.add(
        select.formatted(
            "rank() OVER w, dense_rank() OVER w, floor(percent_rank() OVER w * 997)::INT, floor(cume_dist() OVER w * 997)::INT",
            "PARTITION BY g ORDER BY v"));
    queries.add(
        select.formatted(
            "row_number() OVER w, ntile(4) OVER w, lag(v) OVER w, lead(v, 2, -id) OVER w, first_value(v) OVER w, nth_value(v, 3) OVER w",
            "PARTITION BY g ORDER BY id DESC"));
    compare(queries);
  }

  private static void compare(String lines) throws SQLException {
    compare(lines.lines().toList());
  }

  private static void compare(List<String> queries) throws SQLException {
    SoftAssertions softly = new SoftAssertions();
    for (String sql : queries) {
      boolean ordered = sql.lastIndexOf("ORDER BY") > sql.lastIndexOf(')');
      List<String> expected = normalized(expected(sql), ordered);
      for (TestSession session : SESSIONS) {
        softly
            .assertThatCode(
                () -> {
                  List<String> actual = normalized(session.rows(sql), ordered);
                  int at = Arrays.mismatch(actual.toArray(), expected.toArray());
                  if (at >= 0) {
                    throw new AssertionError(
                        "Row %d is %s instead of %s%n%s"
                            .formatted(
                                at,
                                actual.stream().skip(at).findFirst(),
                                expected.stream().skip(at).findFirst(),
                                LocalSessions.explain(session, sql)));
                  }
                })
            .as(sql)
            .doesNotThrowAnyException();
      }
    }
    softly.assertAll();
  }

  private static List<String> normalized(List<String> rows, boolean ordered) {
    return ordered ? rows : rows.stream().sorted().toList();
  }

  private static List<String> expected(String sql) throws SQLException {
    List<String> lines = new ArrayList<>();
    try (Statement statement = reference.createStatement();
        ResultSet rows = statement.executeQuery(sql)) {
      int columns = rows.getMetaData().getColumnCount();
      while (rows.next()) {
        StringJoiner line = new StringJoiner("|");
        for (int i = 1; i <= columns; i++) {
          line.add(Objects.toString(rows.getObject(i), "NULL"));
        }
        lines.add(line.toString());
      }
    }
    return lines;
  }
}

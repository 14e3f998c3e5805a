package io.arrowraft.sql.expression.mysql;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import io.arrowraft.testkit.ReferenceServer;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Combines the sources of an implicit order with the operators that observe it. */
class ImplicitOrderIT {
  private static final List<String> TABLES =
      List.of(
          "CREATE TABLE t (id INT PRIMARY KEY, g INT, name VARCHAR(9))",
          "INSERT INTO t VALUES (1, 2, 'Pear'), (2, 1, 'fig'), (3, 2, 'apple'), (4, 1, 'Date'), (5, 2, 'kiwi'), (6, 1, NULL)");

  private static final List<String> SOURCES =
      List.of(
          "SELECT *, row_number() OVER (ORDER BY name) FROM t WHERE ?",
          "SELECT *, row_number() OVER (ORDER BY name DESC) FROM t WHERE ? LIMIT 2 OFFSET 1",
          "SELECT id, g, rank() OVER (ORDER BY name), sum(id) OVER (PARTITION BY -g), count(*) OVER () FROM t WHERE ?",
          "SELECT id, g FROM t WHERE ? ORDER BY name LIMIT 5");

  /** {@code $} is the whole source, and {@code #} its rows for one parent. */
  private static final List<String> OBSERVERS =
      List.of(
          "SELECT id FROM $",
          "SELECT id FROM $ WHERE id > 1 LIMIT 2",
          "SELECT g, group_concat(id), json_arrayagg(id) FROM $ GROUP BY g ORDER BY g",
          "SELECT json_objectagg(g, id), count(DISTINCT g), json_arrayagg(id) FROM $",
          "SELECT id, row_number() OVER (), lag(id) OVER () FROM $",
          "SELECT s.id, p.name FROM $ LEFT JOIN t p ON p.id = s.g LIMIT 4",
          "SELECT (SELECT id FROM # LIMIT 1) FROM t p ORDER BY p.id",
          // Drizzle's relational queries, in its modes "planetscale" and "default".
          "SELECT (SELECT coalesce(json_arrayagg(json_array(id, g)), json_array()) FROM #) FROM t p ORDER BY p.id",
          "SELECT c.data FROM t p LEFT JOIN LATERAL (SELECT coalesce(json_arrayagg(json_array(id, g)), json_array()) AS data FROM #) c ON TRUE ORDER BY p.id",
          """
          SELECT c.data FROM t p LEFT JOIN LATERAL (
            SELECT coalesce(json_arrayagg(json_array(id, n.data)), json_array()) AS data FROM # LEFT JOIN LATERAL (
              SELECT json_array(name) AS data FROM (SELECT * FROM t WHERE t.id = s.id LIMIT 1) n) n ON TRUE) c ON TRUE
          ORDER BY p.id""");

  @Test
  void sortsAndLimitsByUnusedWindow() {
    try (TestSession ours = SqlFixture.session()) {
      TABLES.forEach(ours::run);
      assertThat(
              ours.rows(
                  "SELECT concat(json_arrayagg(id)) FROM (SELECT *, row_number() OVER (ORDER BY name) FROM t LIMIT 4) s"))
          .containsExactly("[6, 3, 4, 2]");
    }
  }

  @Tag("nightly")
  @ParameterizedTest
  @ValueSource(strings = {"local", "coprocessor", "spark"})
  void returnsRowsInTheSameOrderAsMySql(String route) throws Exception {
    List<String> differences = new ArrayList<>();
    try (TestSession ours = SqlFixture.session();
        Connection mysql = ReferenceServer.mysql().connect(ours.namespace())) {
      TABLES.forEach(ours::run);
      TABLES.forEach(sql -> ComparedOutcome.of(mysql, sql));
      ours.run("SET arrowraft_route = '" + route + "'");
      for (String source : SOURCES) {
        for (String observer : OBSERVERS) {
          String table = "(" + source + ") s";
          String sql =
              observer
                  .replace("$", table.replace("?", "TRUE"))
                  .replace("#", table.replace("?", "t.g = p.id"));
          ComparedOutcome expected = ComparedOutcome.of(mysql, sql);
          ComparedOutcome actual = ComparedOutcome.of(ours.session(), sql);
          if (expected.failed() || !actual.agreesWith(expected, true)) {
            differences.add("%s%n  ours: %s%n  MySQL: %s".formatted(sql, actual, expected));
          }
        }
      }
    }
    assertThat(String.join("\n", differences)).isEmpty();
  }
}

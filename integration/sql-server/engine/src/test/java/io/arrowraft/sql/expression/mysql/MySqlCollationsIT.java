package io.arrowraft.sql.expression.mysql;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.testing.CollatedStatements;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import io.arrowraft.table.collation.Collation;
import io.arrowraft.testkit.ReferenceServer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares collations with those of MySQL 8.4, on every route. */
@Tag("nightly")
class MySqlCollationsIT {
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = "UTF8MB4.*")
  void generatedStatementsHaveTheSameResults(Collation collation) throws Exception {
    List<String> differences = new ArrayList<>();
    try (Connection mysql = ReferenceServer.mysql().connect(collation.name());
        TestSession ours = SqlFixture.session()) {
      CollatedStatements statements =
          new CollatedStatements(Long.getLong("collations.seed", 0) + collation.ordinal());
      for (String sql : statements.tables(collation)) {
        ComparedOutcome expected = ComparedOutcome.of(mysql, sql);
        assertThat(ComparedOutcome.of(ours.session(), sql).error())
            .as("%s: %s", sql, expected)
            .isEqualTo(expected.error())
            .isZero();
      }
      for (String route : List.of("local", "coprocessor", "spark")) {
        ours.run("SET arrowraft_route = '" + route + "'");
        for (String sql : statements.queries()) {
          // Under a language's collation, MySQL's index range for LIKE omits supplementary
          // characters.
          String scanned =
              sql.replace("WHERE indexed LIKE", "IGNORE INDEX (indexed) WHERE indexed LIKE");
          ComparedOutcome expected = ComparedOutcome.of(mysql, scanned);
          ComparedOutcome actual = ComparedOutcome.of(ours.session(), sql);
          if (expected.failed() || !actual.agreesWith(expected, true)) {
            differences.add(
                "%s: %s%n  ours:  %s%n  MySQL: %s".formatted(route, sql, actual, expected));
          }
        }
      }
    }
    assertThat(String.join("\n", differences)).isEmpty();
  }

  /**
   * Each character is compared with the next one in MySQL's order, which decides the order of all
   * of them.
   */
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = "UTF8MB4.*")
  void ordersAllCharactersOfTheFirstThreePlanesIdentically(Collation collation) throws Exception {
    String sql =
        """
        WITH RECURSIVE d(n) AS (SELECT 0 UNION ALL SELECT n + 1 FROM d WHERE n < 443),
          c(s) AS (SELECT CONVERT(CHAR(a.n * 444 + b.n USING utf32) USING utf8mb4) COLLATE %s FROM d a, d b WHERE a.n * 444 + b.n NOT BETWEEN 0xD800 AND 0xDFFF)
        SELECT s, strcmp(lag(s) OVER (ORDER BY s), s) FROM c"""
            .formatted(collation.sqlName());
    try (Connection mysql = ReferenceServer.mysql().connect("characters");
        Statement query = mysql.createStatement();
        ResultSet rows = query.executeQuery(sql)) {
      int count = 0;
      for (byte[] previous = null; rows.next(); count++) {
        byte[] key = collation.sortKey(rows.getBytes(1));
        if (previous != null) {
          assertThat(Integer.signum(Arrays.compareUnsigned(previous, key)))
              .as("U+%X", rows.getString(1).codePointAt(0))
              .isEqualTo(rows.getInt(2));
        }
        previous = key;
      }
      assertThat(count).isGreaterThan(190_000);
    }
  }
}

package io.arrowraft.sql.recorded;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.expression.mysql.ComparedOutcome;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that {@code EXPLAIN} shows SQL on the local and coprocessor routes, and no internal names.
 */
class ReadablePlansIT {
  private static final Pattern INTERNAL =
      Pattern.compile(
          "(?i:invoke|unscaled|makedecimal|checkoverflow|known(not|float|null)|normalizenan|sort_key|\\bfold|v2aggregator|divisor|non_negative)"
              + "|io\\.arrowraft|org\\.apache|_(grouping|aggregate)expression|_common_expr|_nondeterministic|\\b_we?\\d|agg_func|group_col|spark_grouping|\\bgid\\b"
              + "|\\w#\\d|\\b(WARN|FAIL|IGNORE)\\b");

  private final TestSession session = SqlFixture.session();
  private final List<String> unreadable = new ArrayList<>();

  @AfterEach
  void close() {
    session.close();
    assertThat(unreadable).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          channel, COUNT(*) FROM o GROUP BY channel ORDER BY channel                       | channel COLLATE utf8mb4_0900_ai_ci
          DATE(at) d, SUM(total) FROM o WHERE channel <> 'web shop' GROUP BY d ORDER BY d  | 'web shop'
          DATE_FORMAT(at, '%Y-%m') m, ROUND(AVG(total), 2) FROM o GROUP BY m ORDER BY 2    | '%Y-%m')
          FLOOR(UNIX_TIMESTAMP(at) / 86400), status, AVG(id) FROM o GROUP BY 1, 2          | / 86400)
          DATE(at), COUNT(DISTINCT total), COUNT(DISTINCT channel) FROM o GROUP BY 1       | channel
          SUM(CASE WHEN channel IN ('web', 'ios') THEN total END) FROM o                   | ('web', 'ios')
          props->>'$.device' d, COUNT(*) FROM o GROUP BY d HAVING COUNT(*) > 1             | device
          channel, YEAR(at), SUM(total) FROM o GROUP BY channel, YEAR(at) WITH ROLLUP      | YEAR(
          status, STDDEV_POP(total) FROM o WHERE channel LIKE '%a_b%' GROUP BY 1           | '%a_b%'
          a.status, SUM(b.total) FROM o a JOIN o b USING (channel) GROUP BY 1 ORDER BY 2   | SUM(total)
          RANK() OVER (PARTITION BY at ORDER BY SUM(total) DESC) FROM o GROUP BY at, total | RANK() OVER (PARTITION BY at ORDER BY SUM(total) DESC)
          SUM(total) OVER (ORDER BY at ROWS 6 PRECEDING) FROM o                            | SUM(total) OVER (ORDER BY at ROWS BETWEEN 6 PRECEDING AND CURRENT ROW)
          """)
  void reportsAreShownAsSql(String report, String expected) {
    session.run(
        "CREATE TABLE o (id BIGINT UNSIGNED PRIMARY KEY, status ENUM('new', 'paid'), channel VARCHAR(20), total DECIMAL(8, 2), props JSON, at TIMESTAMP) COLLATE utf8mb4_0900_ai_ci",
        "SET time_zone = 'Europe/Oslo'");
    for (String command : List.of("EXPLAIN", "EXPLAIN ANALYZE")) {
      assertThat(plans(command + " SELECT " + report))
          .allSatisfy(plan -> assertThat(plan).contains(expected).doesNotContain("Oslo"));
    }
  }

  static Stream<Named<Recording>> recordings() throws IOException {
    return Stream.concat(
            Recording.readDirectory("expressions").stream(),
            Recording.readDirectory("statements").stream()
                .filter(
                    recording ->
                        recording
                            .name()
                            .matches(".*(groups|joins|set-operations|subqueries|windows).*")))
        .map(recording -> Named.of(recording.name(), recording));
  }

  @ParameterizedTest
  @MethodSource("recordings")
  void recordedQueriesHaveNoInternalNames(Recording recording) {
    for (Entry entry : recording.entries()) {
      if (entry instanceof Entry.Include include) {
        recordedQueriesHaveNoInternalNames(recording.included(include));
      } else if (entry instanceof RecordedCase recorded) {
        explainOrRun(recorded.check().statement(recorded.sql()));
      }
    }
  }

  private void explainOrRun(String sql) {
    try {
      if (sql.matches("(?s)\\(*(SELECT|WITH)\\b.*")) {
        plans("EXPLAIN " + sql);
      } else {
        ComparedOutcome.of(session.session(), sql);
      }
    } catch (SqlException rejected) {
      // Recordings include invalid statements, and some queries have only one route.
      assertThat(rejected.error()).as("%s: %s", sql, rejected).isNotEqualTo(SqlError.INTERNAL);
    }
  }

  private List<String> plans(String explain) {
    List<String> plans = new ArrayList<>();
    for (String route : List.of("local", "coprocessor")) {
      session.run("SET arrowraft_route = '" + route + "'");
      List<String> lines = session.rows(explain);
      lines.stream()
          .filter(INTERNAL.asPredicate())
          .forEach(line -> unreadable.add(explain + "\n" + line));
      plans.add(String.join("\n", lines));
    }
    return plans;
  }
}

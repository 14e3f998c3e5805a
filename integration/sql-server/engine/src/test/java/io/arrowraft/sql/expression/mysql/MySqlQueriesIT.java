package io.arrowraft.sql.expression.mysql;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.testing.ReferenceServer;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that statements return the same rows and error numbers as in MySQL 8.4. */
@Tag("nightly")
class MySqlQueriesIT {
  private static final List<String> TABLES =
      List.of(
          "CREATE TABLE t (a INT PRIMARY KEY, b INT, s VARCHAR(9))",
          "CREATE TABLE u (a INT, b INT, c INT, KEY (b))",
          "CREATE TABLE e (a INT)",
          "INSERT INTO t VALUES (1, 3, '9'), (2, 2, '10'), (3, NULL, 'x'), (4, 2, 'X'), (0, 1, NULL)",
          "INSERT INTO u VALUES (1, 1, 5), (1, 2, 6), (NULL, 3, 7), (3, NULL, NULL), (9, 2, 5)");

  private final List<String> differences = new ArrayList<>();
  private final TestSession ours = SqlFixture.session();
  private Connection mysql;

  @BeforeEach
  void createTables() throws Exception {
    mysql = ReferenceServer.mysql().connect(ours.namespace());
    TABLES.forEach(this::compare);
  }

  @AfterEach
  void reportDifferences() throws SQLException {
    ours.close();
    if (mysql != null) {
      mysql.close();
    }
    assertThat(String.join("\n", differences)).isEmpty();
  }

  @Test
  void resolvesNamesAndOperatorsAsMySqlDoes() throws IOException {
    MySqlExpressionsIT.lines("queries.txt").forEach(this::compare);
  }

  @Test
  void storesAndSortsValuesAsMySqlDoes() throws IOException {
    MySqlExpressionsIT.lines("types.txt").forEach(this::compare);
  }

  @Test
  void altersTablesAsMySqlDoes() throws IOException {
    MySqlExpressionsIT.lines("alterations.txt").forEach(this::compare);
  }

  /**
   * Runs {@code queries.rounds} workloads from {@code queries.seed}, or {@code queries.minutes}.
   * Other seeds can meet bugs of MySQL, so examine each difference by hand.
   */
  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS)
  void generatedQueriesReturnTheSameRows() throws IOException, SQLException {
    long first = Long.getLong("queries.seed", 1_000);
    long minutes = Long.getLong("queries.minutes", 0);
    long rounds = Long.getLong("queries.rounds", minutes > 0 ? 0 : 30);
    Instant deadline = Instant.now().plus(Duration.ofMinutes(minutes));
    WorkloadComparison comparison =
        new WorkloadComparison(
            sql -> ComparedOutcome.of(ours.session(), sql), mysql, System.out::println);
    for (long seed = first; seed < first + rounds || Instant.now().isBefore(deadline); seed++) {
      comparison.run(seed);
      System.out.printf("-- Seeds %d to %d: %s%n", first, seed, comparison.counts());
    }
    assertThat(comparison.counts())
        .as("The output has a script for each difference")
        .doesNotContainKey(WorkloadComparison.Verdict.DIFFERENT);
  }

  private void compare(String sql) {
    ComparedOutcome expected = ComparedOutcome.of(mysql, sql);
    ComparedOutcome actual = ComparedOutcome.of(ours.session(), sql);
    TokenCursor tokens = SqlText.parse(sql).cursor();
    tokens.until("ORDER");
    // MySQL reports the rows that it has copied, which depends on how it alters a table.
    boolean bothAltered = sql.startsWith("ALTER") && !actual.failed() && !expected.failed();
    if (!bothAltered && !actual.agreesWith(expected, tokens.at("ORDER"))) {
      differences.add("%s%n  ours: %s%n  MySQL: %s".formatted(sql, actual, expected));
    }
  }
}

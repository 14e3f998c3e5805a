package io.arrowraft.sql.prepare;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.parser.text.SqlText;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Runs each query with lifted literals, with placeholders, and with literals that stay in the text.
 * All three must return the same rows.
 */
class ParameterEquivalenceIT {
  private static PlanSession mysql;
  private static PlanSession spark;

  @BeforeAll
  static void createTable() {
    mysql = PlanSession.open();
    spark = mysql.spark();
    spark
        .sql()
        .run(
            "CREATE TABLE t (id INT NOT NULL PRIMARY KEY, c CHAR(3), d DECIMAL(10, 2), w DECIMAL(38, 30), day DATE)",
            "INSERT INTO t VALUES (-2147483648, NULL, NULL, NULL, NULL), (1, 'a', 1.00, 1, '2020-01-01'),"
                + " (2, 'ab', 2.55, 1.000000000000000000000000000001, '2020-01-02'), (5, 'abc', -3.33, 0, NULL)");
  }

  @AfterAll
  static void close() {
    mysql.close();
    spark.close();
  }

  /** Checks a query with each value in place of all its placeholders. */
  private static void check(String query, Object... values) {
    SoftAssertions softly = new SoftAssertions();
    for (PlanSession session : List.of(mysql, spark)) {
      for (Object value : values) {
        String literal = value instanceof String ? "'" + value + "'" : value.toString();
        String written = query.replace("?", literal);
        Object[] arguments = new Object[SqlText.parse(query).placeholders()];
        Arrays.fill(arguments, value);
        String constant = session.outcome(withoutLifting(written));
        softly.assertThat(constant).as(written).doesNotContain(": ");
        softly.assertThat(session.outcome(written)).as(written).isEqualTo(constant);
        softly
            .assertThat(session.outcome(query, arguments))
            .as("%s with %s", query, value)
            .isEqualTo(constant);
      }
    }
    softly.assertAll();
  }

  /** Adds a relative date, which makes the planner keep all literals and bypass the cache. */
  private static String withoutLifting(String query) {
    return "WITH unused AS (SELECT 'today') " + query;
  }

  @Test
  void keyComparedWithOtherTypes() {
    check(
        "SELECT id FROM t WHERE id = ?",
        1,
        "5",
        5_000_000_000L,
        new BigDecimal("1.5"),
        new BigDecimal("2.0"),
        Integer.MIN_VALUE);
    check("SELECT id FROM t WHERE id > ? ORDER BY id", new BigDecimal("1.5"), -5_000_000_000L);
    check("SELECT id FROM t WHERE id NOT IN (7, 8, 9, 1, ?) ORDER BY id", 2, 5_000_000_000L);
  }

  @Test
  void decimalArithmetic() {
    check("SELECT id FROM t WHERE CAST(d / ? AS STRING) LIKE '%.______' ORDER BY id", 3, 300_000);
    check("SELECT id FROM t WHERE w = ? ORDER BY id", 1);
    check("SELECT id FROM t WHERE w * ? > ? ORDER BY id", 1);
    check("SELECT d / ?, d * ?, round(d, ?) FROM t ORDER BY id", 1, 3);
  }

  @Test
  void groupingAndOrdering() {
    check("SELECT id % ? AS r, count(*) FROM t GROUP BY id % ? HAVING r % ? >= 0 ORDER BY 1", 2, 3);
    check("SELECT id FROM t ORDER BY 1 DESC LIMIT ? OFFSET ?", 1, 2);
    check(
        "SELECT lag(id, ?) OVER (ORDER BY id), sum(d) OVER (ORDER BY id ROWS ? PRECEDING) FROM t ORDER BY id",
        1,
        2);
  }

  @Test
  void datesAndIntervals() {
    check("SELECT id FROM t WHERE day + INTERVAL ? DAY > '2020-01-02' ORDER BY id", 1, -1);
    check("SELECT id FROM t WHERE day = ?", "2020-01-02");
  }

  @Test
  void charComparisonsIgnoreTrailingSpaces() {
    check(
        "SELECT id FROM t WHERE c = ? OR c IN (?, NULL) OR ? > c ORDER BY id",
        "ab",
        "ab    ",
        "abcd");
    for (PlanSession session : List.of(mysql, spark)) {
      session.check(
          """
          SELECT id FROM t WHERE c = 'a' ==> 1
          SELECT id FROM t WHERE 'ab    ' = c ==> 2
          SELECT id FROM t WHERE c IN (NULL, 'a', 'abcd') ==> 1
          """);
    }
  }

  @Test
  void parameterTakesTheCollationOfItsColumn() {
    mysql
        .sql()
        .run(
            "CREATE TABLE words (id INT, w VARCHAR(9) COLLATE utf8mb4_general_ci)",
            "INSERT INTO words VALUES (1, 'a'), (2, 'A'), (3, 'b')");
    check("SELECT id FROM words WHERE w = ? ORDER BY id", "A");
    mysql.check(
        """
        SELECT count(*) FROM words WHERE w = 'A' ==> 2
        SELECT count(*) FROM words WHERE w IN ('A', 'x') ==> 2
        SELECT count(*) FROM words WHERE w BETWEEN 'A' AND 'A' ==> 2
        SELECT count(DISTINCT w) FROM words ==> 2
        SELECT count(*) FROM words WHERE lower(w) COLLATE utf8mb4_bin LIKE 'a%' ==> 2
        SELECT id FROM words WHERE w = 'A' COLLATE utf8mb4_bin ==> 2
        """);
  }

  @Test
  void longListsAndNullArguments() {
    String list =
        IntStream.range(2, 1_500).mapToObj(Integer::toString).collect(Collectors.joining(","));
    assertThat(mysql.rows("SELECT id FROM t WHERE id IN (" + list + ") ORDER BY id"))
        .containsExactly("2", "5");
    assertThat(mysql.rows("SELECT id FROM t WHERE c <=> ?", "a  ")).containsExactly("1");
    assertThat(mysql.rows("SELECT id FROM t WHERE c <=> ?", (Object) null))
        .containsExactly("-2147483648");
    assertThat(mysql.outcome("SELECT id FROM t LIMIT ?", "1; --")).startsWith("INVALID_ARGUMENT");
  }
}

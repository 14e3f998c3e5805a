package io.arrowraft.sql.expression.mysql;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import io.arrowraft.testkit.ReferenceServer;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Compares times, dates and years with valid, partial and invalid values. Each condition has
 * MySQL's result, or rejects a constant as an incorrect value.
 */
@Tag("nightly")
class TemporalComparisonsIT {
  private static final String CONSTANTS =
      """
      '',' ','abc','9','9x','09:00','09:00:00','09:00:00.4','09:00x','9:',':9','25:61','900:00','90000',\
      '2024','24','0','00','0000','2024-02','2024-02-01','2024-02-30','2024-02-01x','2024-02-01 09:00:00',\
      0,9,24,99,-1,2024,90000,240201,20240201,20240230,20240201090000,9.5,2e7,TRUE,NULL""";

  /** The column {@code k} has an index, and {@code s} holds the constant as a string. */
  private static final List<String> CONDITIONS =
      List.of(
          "v = $",
          "k = $",
          "v <> $",
          "NOT k <=> $",
          "v < $",
          "k <= $",
          "$ < k",
          "v >= $",
          "k IN ($, $)",
          "v NOT IN ($, $)",
          "k BETWEEN $ AND #",
          "v NOT BETWEEN $ AND #",
          "v <> s",
          "v IN (s)",
          "v > s",
          "s < DATE '2024-02-01'");

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "TIME | -01:00:00,00:00:00,00:00:09,00:20:24,09:00:00",
        "DATE | 1999-01-01,2024-02-01,2024-03-01",
        "DATETIME | 2024-02-01,2024-02-01 09:00:00,2024-03-01",
        "TIMESTAMP | 2024-02-01,2024-02-01 09:00:00,2024-03-01",
        "YEAR | 0000,2000,2009,2024"
      })
  void selectsTheSameRowsAsMySql(String type, String values) throws Exception {
    List<String> differences = new ArrayList<>();
    try (TestSession ours = SqlFixture.session();
        Connection mysql = ReferenceServer.mysql().connect(ours.namespace())) {
      for (String sql : statements(type, List.of(values.split(",", -1)))) {
        // With an index, MySQL omits some rows that satisfy the condition.
        ComparedOutcome expected = ComparedOutcome.of(mysql, sql.replace(", KEY (k)", ""));
        ComparedOutcome actual = ComparedOutcome.of(ours.session(), sql);
        boolean rejected =
            actual.error() == SqlError.INVALID_COMPARED_DATE.number()
                && (!type.equals("TIME") || sql.contains("BETWEEN") || sql.contains("':9'"));
        if (!rejected && !actual.agreesWith(expected, false)) {
          differences.add("%s: %s, but MySQL: %s".formatted(sql, actual, expected));
        }
      }
    }
    assertThat(String.join("\n", differences)).isEmpty();
  }

  private static List<String> statements(String type, List<String> values) {
    List<String> statements = new ArrayList<>();
    statements.add(
        "CREATE TABLE t (id INT PRIMARY KEY, v %s, k %1$s, s VARCHAR(30), KEY (k))"
            .formatted(type));
    statements.add("INSERT INTO t (id) VALUES (0)");
    for (int i = 0; i < values.size(); i++) {
      statements.add(
          "INSERT INTO t VALUES (%d, '%s', '%2$s', NULL)".formatted(i + 1, values.get(i)));
    }
    String largest = "'" + values.get(values.size() - 1) + "'";
    for (String constant : CONSTANTS.split(",", -1)) {
      statements.add("UPDATE t SET s = " + constant);
      for (String condition : CONDITIONS) {
        statements.add(
            "SELECT id FROM t WHERE "
                + (condition + " /* $ */").replace("$", constant).replace("#", largest));
      }
    }
    statements.add("SELECT id FROM t WHERE coalesce(v) > 20240215");
    statements.add("SELECT max(v) > 20250101, (SELECT max(v) FROM t) > 20250101 FROM t");
    statements.add("SELECT latest > 20250101 FROM (SELECT max(v) AS latest FROM t) s");
    if (type.equals("TIME")) {
      statements.add("SELECT id FROM t WHERE coalesce(v) <> ''");
      statements.add("DELETE FROM t WHERE v <> 'abc'");
      statements.add("DELETE FROM t WHERE v <> ''");
    }
    return statements;
  }
}

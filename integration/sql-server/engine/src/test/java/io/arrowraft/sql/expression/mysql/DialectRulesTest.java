package io.arrowraft.sql.expression.mysql;

import static io.arrowraft.spark.planner.catalyst.Trees.list;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.result.ResultColumn;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import io.arrowraft.testkit.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.apache.spark.sql.catalyst.FunctionIdentifier;
import org.apache.spark.sql.catalyst.analysis.FunctionRegistry;
import org.junit.jupiter.api.Test;

/** The behaviour of the dialects that a comparison of values with MySQL cannot show. */
class DialectRulesTest {
  @Test
  void offersNoFunctionThatReadsFilesOrLoadsCode() {
    for (Dialect dialect : Dialect.values()) {
      try (TestSession sql =
          SqlFixture.session(SqlFixture.engine(), dialect, SqlFixture.newNamespace())) {
        for (String query :
            List.of(
                "SELECT reflect('java.lang.System', 'getenv', 'PATH')",
                "SELECT system.builtin.java_method('java.lang.System', 'getenv', 'PATH')",
                "SELECT IDENTIFIER('try_' || 'reflect')('java.lang.System', 'getenv', 'PATH')",
                "SELECT spark_reflect('java.lang.System', 'getenv', 'PATH')",
                "SELECT xpath_string('<!DOCTYPE a SYSTEM \"file:///etc/passwd\"><a/>', 'a')",
                "SELECT from_xml('<a/>', 'a INT', map('rowValidationXSDPath', '/etc/passwd'))",
                "SELECT from_avro(x'00', '{}', map('avroSchemaUrl', '/etc/passwd'))",
                "SELECT from_protobuf(x'00', 'M', '/etc/passwd')",
                "SELECT * FROM python_worker_logs()")) {
          assertThat(ComparedOutcome.of(sql.session(), query).error())
              .as(query)
              .isIn(
                  SqlError.UNKNOWN_FUNCTION.number(),
                  SqlError.DISABLED_BY_SETTING.number(),
                  dialect == Dialect.MYSQL
                      ? SqlError.SYNTAX.number()
                      : SqlError.UNKNOWN_FUNCTION.number());
        }
      }
    }
  }

  @Test
  void rejectsTypesAsJsonBecauseSparkEvaluatesTheirDefaults() {
    String type =
        """
        '{"type": "struct", "fields": [{"name": "a", "type": "string", "nullable": true,
          "metadata": {"EXISTS_DEFAULT": "version()"}}]}'
        """;
    for (Dialect dialect : Dialect.values()) {
      try (TestSession sql =
          SqlFixture.session(SqlFixture.engine(), dialect, SqlFixture.newNamespace())) {
        for (String call :
            List.of(
                "from_json('{}', %s)",
                (dialect == Dialect.SPARK ? "system.builtin." : "")
                    + "from_csv('', concat(' ', %s))",
                "try_variant_get(parse_json('{}'), '$', %s)")) {
          assertThat(sql.fails(SqlError.INVALID_ARGUMENT, "SELECT " + call.formatted(type)))
              .contains("SQL's syntax");
        }
        sql.run("SET arrowraft_dialect = 'spark'");
        assertThat(
                sql.rows(
                    "SELECT from_json('{\"a\": 1}', schema_of_json('{\"a\": 2}')).a,"
                        + " from_csv('3', 'b INT').b, variant_get(parse_json('4'), '$', 'int')"))
            .containsExactly("1|3|4");
      }
    }
  }

  @Test
  void keepsSparksMeaningInSparksDialect() {
    try (TestSession sql =
        SqlFixture.session(SqlFixture.engine(), Dialect.SPARK, SqlFixture.newNamespace())) {
      assertThat(sql.rows("SELECT length('é'), CAST(2.5 AS INT), greatest(1, NULL), 7 / 2"))
          .containsExactly("1|2|1|3.5");
    }
  }

  @Test
  void distinguishesNamedClassesFromClassesThatStartWithAColon() {
    try (TestSession sql = SqlFixture.session()) {
      assertThat(sql.rows("SELECT '^' REGEXP '[:^]', 'a' REGEXP '[:^]', '[:' REGEXP '\\\\[[:,]'"))
          .containsExactly("true|false|true");
      for (String pattern : List.of("[:^alpha:]", "[[:^alpha:]]", "[[:word:]]", "[x[:word:]]")) {
        sql.fails(SqlError.INVALID_ARGUMENT, "SELECT 'a' REGEXP '" + pattern + "'");
      }
    }
  }

  @Test
  void everyExecutionOfAPlanReportsItsWarnings() {
    try (TestSession sql = SqlFixture.session()) {
      sql.run("CREATE TABLE t (id INT PRIMARY KEY, s TEXT)", "INSERT INTO t VALUES (0, '2x')");
      for (int execution = 0; execution < 2; execution++) {
        assertThat(sql.rows("SELECT 1 / 0, s + 1 FROM t WHERE id = 'abc'"))
            .containsExactly("NULL|3.0");
        assertThat(sql.rows("SHOW WARNINGS"))
            .containsExactly(
                "Warning|1365|Division by 0",
                "Warning|1292|Truncated incorrect DOUBLE value: 'abc'",
                "Warning|1292|Truncated incorrect DOUBLE value: '2x'");
      }
      sql.fails(SqlError.TRUNCATED_VALUE, "DELETE FROM t WHERE s = 2");
      sql.run("SET sql_mode = ''");
      assertThat(sql.run("DELETE FROM t WHERE s = 2 AND 1 / id IS NULL").matchedRows())
          .isEqualTo(1);
      assertThat(sql.session().warningCount()).isEqualTo(1);
    }
  }

  @Test
  void errorsDoNotMentionSpark() {
    try (TestSession sql = SqlFixture.session()) {
      for (String value :
          List.of(
              "9223372036854775807 + 1",
              "CAST(1000 AS DECIMAL(3, 1))",
              "CAST(1e18 AS INT)",
              "to_number('x', '9')",
              "element_at(array(1), 5)",
              "make_date(1, 13, 1)",
              "ntile(0) OVER ()")) {
        ComparedOutcome outcome = ComparedOutcome.of(sql.session(), "SELECT " + value);
        assertThat(outcome.message())
            .as(value)
            .isNotEmpty()
            .doesNotContainPattern("\\[[A-Z_]{5}|try_|spark\\.");
      }
    }
  }

  @Test
  void usesTheTimeZoneOfTheSession() {
    try (TestSession sql = SqlFixture.session()) {
      sql.run("SET time_zone = '+02:00'");
      assertThat(
              sql.rows(
                  "SELECT from_unixtime(0), unix_timestamp('1970-01-02 02:00:00'),"
                      + " timestampdiff(HOUR, utc_timestamp(), now()),"
                      + " CAST('2020-01-01 00:00:00Z' AS DATETIME)"))
          .containsExactly("1970-01-01 02:00:00|86400|2|2020-01-01 02:00:00");
    }
  }

  @Test
  void stopsSleepingWhenTheStatementTimesOut() {
    try (TestSession sql = SqlFixture.session()) {
      sql.run("SET max_execution_time = 200");
      sql.fails(SqlError.STATEMENT_TIMEOUT, "SELECT sleep(3600)");
    }
  }

  @Test
  void labelsRewrittenExpressionsWithTheirOriginalText() {
    List<String> items =
        List.of(
            "CAST(1 AS CHAR)",
            "CURRENT_TIMESTAMP",
            "!1",
            "now() + INTERVAL 1 DAY",
            "GROUP_CONCAT(1)");
    try (TestSession sql = SqlFixture.session()) {
      assertThat(sql.session().prepare("SELECT " + String.join(", ", items)).columns())
          .extracting(ResultColumn::name)
          .isEqualTo(items);
    }
  }

  @Test
  void readsOnlyTheMatchingKeysWhenAConstantHasAnotherType() {
    try (TestSession sql = SqlFixture.session()) {
      sql.run(
          "CREATE TABLE t (id INT PRIMARY KEY, flag BOOLEAN, day DATE, at DATETIME, name VARCHAR(9),"
              + " KEY (flag), KEY (day), KEY (at), KEY (name))",
          "INSERT INTO t SELECT id, id = 7, DATE '2024-01-01' + INTERVAL id DAY,"
              + " DATE '2024-01-01' + INTERVAL id HOUR, CONCAT('n', id) FROM range(100)");
      for (String condition :
          List.of(
              "id = '7'",
              "id IN ('7', '700')",
              "id = '7up'",
              "id > '6.5' AND id < '7.5'",
              "flag = 1",
              "day = '2024-01-08'",
              "day > '2024-01-07 12:00:00' AND day < '2024-01-08 12:00:00'",
              "at = '2024-01-01 06:00:00' + INTERVAL 1 HOUR",
              "name = BINARY 'n7'")) {
        double before = rowsRead();
        assertThat(sql.rows("SELECT id FROM t WHERE " + condition))
            .as(condition)
            .containsExactly("7");
        assertThat(rowsRead() - before).as(condition).isBetween(1.0, 2.0);
      }
    }
  }

  private static double rowsRead() {
    return SqlFixture.engine()
        .context()
        .meters()
        .get("arrowraft_sql_local_rows_read_total")
        .counter()
        .count();
  }

  @Test
  void listsEveryAddedFunctionInTheManual() throws IOException {
    String manual =
        Files.readString(SourceTree.resolve("integration/docs/sql/mysql-differences.md"));
    FunctionRegistry spark = DialectRules.of(Dialect.SPARK).functions();
    assertThat(list(DialectRules.of(Dialect.MYSQL).functions().listFunction()))
        .filteredOn(name -> !spark.functionExists(name))
        .extracting(FunctionIdentifier::funcName)
        .filteredOn(name -> !name.startsWith(FunctionTable.SPARK_PREFIX))
        .isNotEmpty()
        .allMatch(name -> manual.contains("`" + name + "`"));
  }
}

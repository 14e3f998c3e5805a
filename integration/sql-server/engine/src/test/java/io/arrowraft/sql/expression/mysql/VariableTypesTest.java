package io.arrowraft.sql.expression.mysql;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import io.arrowraft.testkit.ReferenceServer;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** User variables whose type changes during a statement. */
class VariableTypesTest {
  private static final List<String> TABLE =
      List.of(
          "CREATE TABLE t (id INT PRIMARY KEY, amount DECIMAL(10,2), x DOUBLE, s VARCHAR(9), balance DECIMAL(20,6))",
          "INSERT INTO t VALUES (1, 0.40, 0.25, '1.5', 0), (2, 0.40, 0.25, '1.5', 0), (3, 10.25, 2.5, '07', 0)");

  private final TestSession sql = SqlFixture.session();

  @BeforeEach
  void createTable() {
    TABLE.forEach(sql::run);
  }

  @AfterEach
  void close() {
    sql.close();
  }

  @Test
  void runningTotalKeepsItsFractionForEveryInitialType() {
    sql.run(
        "PREPARE total FROM 'UPDATE t SET balance = (@s := IF(id > 1, @s, 0) + amount) ORDER BY id'");
    for (String initial : List.of("0", "0.0", "0e0", "'0'", "NULL", "0")) {
      sql.run("UPDATE t SET balance = 0", "SET @s = " + initial, "EXECUTE total");
      assertThat(sql.rows("SELECT balance FROM t ORDER BY id"))
          .as(initial)
          .containsExactly("0.400000", "0.800000", "11.050000");
    }
  }

  @Test
  void insertsARunningTotalThatADerivedTableInitializes() {
    sql.run("CREATE TABLE totals (total DECIMAL(10,2))");
    for (String initial : List.of("NULL", "7", "7.5")) {
      sql.run(
          "DELETE FROM totals",
          "SET @s = " + initial,
          "INSERT INTO totals SELECT @s := @s + amount FROM t, (SELECT @s := 0) init ORDER BY id");
      assertThat(sql.rows("SELECT * FROM totals ORDER BY 1"))
          .containsExactly("0.40", "0.80", "11.05");
    }
  }

  @Test
  void outerQuerySeesTheAssignmentsForAllRowsOfADerivedTable() {
    String ranks = "(SELECT id, @n := @n + 1 AS place FROM t ORDER BY amount DESC, id)";
    for (String query :
        List.of(
            "SELECT place FROM $ r WHERE id = 2",
            "WITH r AS $ SELECT place FROM r WHERE id = 2",
            "SELECT place FROM t JOIN $ r USING (id) WHERE t.id = 2",
            "SELECT place FROM $ r WHERE place = @n",
            "SELECT place FROM $ r ORDER BY id LIMIT 1, 1")) {
      sql.run("SET @n = 0");
      assertThat(sql.rows(query.replace("$", ranks))).as(query).containsExactly("3");
    }
  }

  @Test
  void variableKeepsTheCollationOfItsValue() {
    sql.run(
        "CREATE TABLE tokens (token VARCHAR(9) COLLATE utf8mb4_bin PRIMARY KEY)",
        "INSERT INTO tokens VALUES ('a')");
    for (String assignment :
        List.of("SET @v = 'a' COLLATE utf8mb4_bin", "SELECT token INTO @v FROM tokens")) {
      sql.run("SET @v = 'a'");
      assertThat(sql.rows("SELECT token FROM tokens WHERE @v = 'A'")).containsExactly("a");
      sql.run(assignment);
      assertThat(sql.rows("SELECT token FROM tokens WHERE @v = 'A'")).isEmpty();
      assertThat(sql.rows("SELECT @v FROM tokens WHERE token = @v")).containsExactly("a");
      sql.run("REPLACE INTO tokens VALUES (@v)", "UPDATE t SET s = @v");
    }
  }

  @Test
  void rejectsAFractionThatIsReadAsAnInteger() {
    sql.run("SET @s = 0");
    assertThat(sql.fails(SqlError.INVALID_VALUE, "SELECT @s := @s + amount, @s + 1 FROM t"))
        .contains("@s", "0.40", "0.0");
  }

  @Test
  void stringFunctionReadsAStringThatReplacedANumber() {
    for (String initial : List.of("1", "1.5", "1e30")) {
      sql.run("SET @v = " + initial);
      assertThat(sql.rows("SELECT concat(@v), @v := s, concat(@v) FROM t WHERE id = 3"))
          .containsExactly(initial + "|07|07");
    }
  }

  @Tag("nightly")
  @Test
  void everyReadHasTheResultOfMySqlOrFails() throws Exception {
    List<String> reads =
        List.of(
            "@v",
            "@v + 1",
            "@v + amount",
            "@v * x",
            "amount - @v",
            "@v / 4",
            "@v % 0.3",
            "@v DIV 0.1",
            "-@v + amount",
            "@v = amount",
            "@v < x",
            "@v = s",
            "@v > 0",
            "@v IN (amount, 9)",
            "@v BETWEEN 0.3 AND 0.5",
            "IF(id > 1, @v, 0) + amount",
            "IF(id > 1, @v, amount) + 0",
            "COALESCE(@v, 0) + amount",
            "GREATEST(@v, amount) + 0",
            "ROUND(@v, 1)",
            "CAST(@v AS DECIMAL(9, 3))",
            "SQRT(@v)",
            "CASE @v WHEN amount THEN 1 ELSE 0 END");
    List<String> differences = new ArrayList<>();
    try (Connection mysql = ReferenceServer.mysql().connect(sql.namespace())) {
      TABLE.forEach(statement -> ComparedOutcome.of(mysql, statement));
      for (String initial : List.of("NULL", "1", "1.0", "1e0", "'1'")) {
        for (String assigned :
            List.of("id", "amount", "x", "s", "@v + amount", "@v * amount / 3")) {
          for (String read : reads) {
            String reset = "SET @v = " + initial;
            sql.run(reset);
            ComparedOutcome.of(mysql, reset);
            String query = "SELECT %s, @v := %s FROM t ORDER BY id".formatted(read, assigned);
            ComparedOutcome expected = ComparedOutcome.of(mysql, query);
            ComparedOutcome actual = ComparedOutcome.of(sql.session(), query);
            if (!actual.message().contains("was an integer when the statement started")
                && !actual.agreesWith(expected, true)) {
              differences.add("%s; %s: %s instead of %s".formatted(reset, query, actual, expected));
            }
          }
        }
      }
    }
    assertThat(String.join("\n", differences)).isEmpty();
  }
}

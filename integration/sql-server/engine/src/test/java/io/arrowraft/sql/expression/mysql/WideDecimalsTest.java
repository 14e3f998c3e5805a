package io.arrowraft.sql.expression.mysql;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Decimals whose declared or computed type has more than 38 digits. */
class WideDecimalsTest {
  private final TestSession sql = SqlFixture.session();

  @BeforeEach
  void createTable() {
    sql.run(
        "CREATE TABLE t (id INT PRIMARY KEY, w DECIMAL(65,30) DEFAULT 123456789.500000000000000000000000000000, m DECIMAL(19,4), h DECIMAL(38,2), KEY (h))",
        "INSERT INTO t VALUES (1, 9.5, 0.0001, 0.01), (2, 10, 0.0003, 0), (3, 100, 2, 5)");
  }

  @AfterEach
  void close() {
    sql.close();
  }

  @Test
  void columnKeepsItsDeclarationAndComparesAsANumber() {
    assertThat(sql.rows("SHOW CREATE TABLE t").get(0))
        .contains("`w` decimal(65,30) DEFAULT '123456789.500000000000000000000000000000'");
    assertThat(
            sql.rows(
                "SELECT numeric_precision, numeric_scale FROM information_schema.columns WHERE table_schema = database() AND column_name = 'w'"))
        .containsExactly("65|30");
    assertThat(sql.rows("SELECT concat(max(w)) FROM t")).containsExactly("100." + "0".repeat(30));
  }

  @Test
  void rejectsAValueThatTheStoredTypeWouldChangeInEveryMode() {
    sql.run(
        "SET sql_mode = ''",
        "CREATE TABLE g (n INT,  tiny DECIMAL(65,30) AS (n * 0.0000000000000000001) STORED)");
    for (String value : List.of("0.0000000000000000001", "1" + "0".repeat(20))) {
      assertThat(sql.fails(SqlError.OUT_OF_RANGE, "UPDATE IGNORE t SET w = " + value))
          .contains("'w'", value, "DECIMAL(38,18)");
    }
    sql.run("INSERT INTO g (n) VALUES (10)");
    assertThat(ComparedOutcome.of(sql.session(), "INSERT INTO g (n) VALUES (1)").message())
        .contains("0.0000000000000000001");
  }

  @Test
  void roundingDiscardsTheHiddenDigitsOfAQuotient() {
    assertThat(sql.rows("SELECT truncate(id / 3, 6), round(id / 3, 6) * 100 FROM t WHERE id = 2"))
        .containsExactly("0.6666|66.6700");
  }

  @Test
  void resultHasMoreDigitsThanATableCanStore() {
    String query = "SELECT w * 1000000000 / 3 AS x FROM t WHERE id = 2";
    assertThat(sql.rows(query)).containsExactly("3333333333." + "3".repeat(30));
    assertThat(sql.fails(SqlError.NUMERIC_OVERFLOW, "CREATE TABLE c AS " + query))
        .contains("ROUND");
    assertThat(sql.rows("SELECT count(x) FROM (" + query + ") q WHERE x IS NOT NULL"))
        .containsExactly("1");
    assertThat(sql.rows("SELECT concat(lead(w) OVER (ORDER BY id)) FROM t"))
        .contains("10." + "0".repeat(30));
    sql.run("CREATE TABLE c AS SELECT round(w / 3, 2) AS x FROM t");
    assertThat(sql.rows("SELECT max(x) FROM c")).containsExactly("33.33");
  }

  @Test
  void groupsAndSortsByAWideValue() {
    assertThat(sql.rows("SELECT round(w * w, 2) FROM t GROUP BY w * w ORDER BY w * w DESC"))
        .containsExactly("10000.00", "100.00", "90.25");
    assertThat(sql.rows("SELECT round(sum(DISTINCT w / w / 2 + id), 1) FROM t"))
        .containsExactly("7.5");
  }

  @Test
  void stringArgumentAndVariableAreExactOperands() {
    sql.run(
        "PREPARE plus FROM 'SELECT round(w + ?, 19) FROM t WHERE id = 1'",
        "SET @text = '0.1234567890123456789', @third = 1 / 3, @total = 1.5");
    assertThat(sql.rows("EXECUTE plus USING @text")).containsExactly("9.6234567890123456789");
    assertThat(sql.rows("SELECT @third, @total / 7")).containsExactly("0.333333333|0.214285714");
  }

  @Test
  void storesComputeAmountsOfMoney() {
    sql.run("SET arrowraft_route = 'coprocessor'");
    String query =
        "SELECT sum(m * m), sum(w * id), sum(h * 1.19), avg(w) FROM t WHERE h > 0.005 AND w > 1.5";
    assertThat(String.join("\n", sql.rows("EXPLAIN " + query)))
        .containsPattern("pushed aggregates=\\[.*SUM")
        .doesNotContain("not pushed", "Filter");
    assertThat(sql.rows(query).get(0)).startsWith("4.00000001|309.5");
  }
}

package io.arrowraft.sql.prepare;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.client.options.LockWaitPolicy;
import io.arrowraft.sql.catalog.SqlTable;
import io.arrowraft.sql.plan.PlanTrees;
import io.arrowraft.sql.plan.QueryPlan;
import io.arrowraft.sql.result.ResultColumn;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class QuerySyntaxTest {
  private static PlanSession mysql;
  private static PlanSession spark;

  @BeforeAll
  static void createTables() {
    mysql =
        PlanSession.open(
            "CREATE TABLE t (id INT PRIMARY KEY, g INT, name VARCHAR(9) NOT NULL UNIQUE, größe INT)",
            "CREATE TABLE k (a INT, b INT)",
            "INSERT INTO t VALUES (1, 10, 'a', 5), (2, 10, 'b', 6), (3, NULL, 'c', 7)",
            "INSERT INTO k VALUES (1, 1), (1, 2), (2, NULL)",
            "CREATE VIEW v (n) AS SELECT name FROM t WHERE id > 1");
    spark = mysql.spark();
  }

  @AfterAll
  static void close() {
    mysql.close();
    spark.close();
  }

  @Test
  void acceptsMySqlClauses() {
    mysql.check(
        """
        SELECT id FROM t ORDER BY id LIMIT 1, 1 ==> 2
        SELECT id FROM t ORDER BY id LIMIT 18446744073709551615 OFFSET 1 ==> 2;3
        SELECT 1 FROM DUAL WHERE 2 > 1 ==> 1
        SELECT SQL_NO_CACHE DISTINCTROW g FROM t WHERE g = 10 ==> 10
        SELECT id FROM t FORCE INDEX FOR ORDER BY (PRIMARY) STRAIGHT_JOIN k ON b = id AND b = 2 ==> 2
        SELECT größe FROM T WHERE name = 'a' COLLATE utf8mb4_bin ==> 5
        SELECT id FROM t WHERE name = 'A' COLLATE utf8mb4_general_ci ==> 1
        SELECT id FROM t WHERE ROW(g, id) > (10, 1) ==> 2
        SELECT id AS x FROM t HAVING x > 2 ==> 3
        SELECT count(*) FROM t HAVING count(*) > 2 ==> 3
        SELECT DISTINCT t.g AS x FROM t ORDER BY t.g DESC ==> 10;NULL
        SELECT DISTINCT id % 2 FROM t ORDER BY id % 2 ==> 0;1
        (SELECT id FROM t ORDER BY id LIMIT 1) UNION DISTINCT (SELECT a FROM k) ORDER BY 1 ==> 1;2
        SELECT id FROM t WHERE EXISTS (SELECT 1 FROM k WHERE a = id LIMIT 1) ORDER BY id ==> 1;2
        SELECT id FROM t WHERE EXISTS (SELECT 1 FROM k LIMIT 0) ==>
        SELECT (SELECT count(*) FROM k WHERE a = id) FROM t ORDER BY id ==> 2;1;0
        SELECT x.n FROM v x JOIN v y ON x.n < y.n ==> b
        SELECT count(DISTINCT _row_id) FROM k ==> 3
        SELECT g IN (SELECT a FROM k), g NOT IN (SELECT a FROM k WHERE a = id) FROM t WHERE id = 3 ==> NULL|true
        SELECT id FROM t WHERE (g IN (SELECT a FROM k)) IS NULL ==> 3
        SELECT g IN (SELECT a FROM k), count(*) FROM t GROUP BY g ORDER BY 2 ==> NULL|1;false|2
        SELECT (SELECT 1 INTO @a) ==> SYNTAX
        """);
  }

  @Test
  void neverReadsAClauseAsATableAlias() {
    String cases =
        """
        SELECT * FROM (SELECT id > 2 AS big FROM t) d WHERE (big) ==> true
        SELECT * FROM t WHERE ==> SYNTAX
        SELECT * FROM t WHERE LIMIT 1 ==> SYNTAX
        SELECT * FROM t ORDER ==> SYNTAX
        SELECT * FROM (t JOIN k) GROUP ==> SYNTAX
        """;
    mysql.check(cases);
    mysql.check(
        """
        SELECT count(*) FROM t WHERE (false) ==> 0
        SELECT count(*) FROM t HAVING (false) ==>
        """);
    spark.check(
        """
        SELECT count(*) FROM t WHERE (false) ==> SYNTAX
        SELECT count(*) FROM t HAVING (false) ==> SYNTAX
        """);
    spark.check(cases + "SELECT * FROM (SELECT id > 2 AS big FROM t) WHERE (big) ==> SYNTAX");
  }

  @Test
  void selectsOnlyColumnsThatTheGroupingDetermines() {
    mysql.check(
        """
        SELECT name, count(a) FROM t LEFT JOIN k ON a = id GROUP BY id ORDER BY größe ==> a|2;b|1;c|0
        SELECT id FROM t GROUP BY name HAVING id > 1 ORDER BY g ==> 3;2
        SELECT id FROM t GROUP BY name HAVING größe > 5 ==> UNKNOWN_COLUMN
        SELECT name FROM k JOIN t ON a = id GROUP BY a ORDER BY 1 ==> a;b
        SELECT name FROM k LEFT JOIN t ON a = id AND b = 1 GROUP BY a ==> NOT_GROUPED
        SELECT name FROM t GROUP BY g ==> NOT_GROUPED
        SELECT b FROM t JOIN k ON a = id GROUP BY id ==> NOT_GROUPED
        SELECT name FROM (SELECT * FROM t UNION ALL SELECT * FROM t) u GROUP BY id ==> NOT_GROUPED
        """);
  }

  @Test
  void quantifiedComparisonsEqualTheirExpansion() {
    Map<String, List<String>> subqueries =
        Map.of(
            "SELECT a FROM k", List.of("1", "2"),
            "SELECT b FROM k", List.of("1", "2", "NULL"),
            "SELECT a FROM k WHERE a = 2", List.of("2"),
            "SELECT a FROM k WHERE a = 9", List.of());
    subqueries.forEach(
        (subquery, values) -> {
          StringJoiner quantified = new StringJoiner(", ", "SELECT ", " FROM t ORDER BY id");
          StringJoiner expanded = new StringJoiner(", ", "SELECT ", " FROM t ORDER BY id");
          for (String operator : List.of("=", "<>", "<", ">=")) {
            List<String> tests = values.stream().map(value -> "id " + operator + value).toList();
            quantified.add("id %s ALL (%s), id %1$s ANY (%2$s)".formatted(operator, subquery));
            expanded.add(tests.stream().reduce("true", (a, b) -> a + " AND " + b));
            expanded.add(tests.stream().reduce("false", (a, b) -> a + " OR " + b));
          }
          assertThat(mysql.rows(quantified.toString()))
              .as(subquery)
              .isEqualTo(mysql.rows(expanded.toString()));
        });
  }

  @Test
  void labelsColumnsAsMySqlDoes() {
    QueryPlan plan =
        mysql.plan(
            "SELECT SQL_CACHE 1  +id, 'x', t.ID, name AS 'a b', CONVERT(g, CHAR), (SELECT 1 FROM DUAL),"
                + " ?, @@autocommit, CURRENT_USER, current_timestamp FROM t",
            1);
    assertThat(plan.columns())
        .extracting(ResultColumn::name)
        .containsExactly(
            "1  +id",
            "x",
            "ID",
            "a b",
            "CONVERT(g, CHAR)",
            "(SELECT 1 FROM DUAL)",
            "?",
            "@@autocommit",
            "CURRENT_USER",
            "current_timestamp");
    assertThat(plan.columns().subList(0, 4))
        .extracting(column -> column.source().map(ResultColumn.Source::column).orElse(""))
        .containsExactly("", "", "id", "name");
    assertThat(mysql.plan("SELECT * FROM (SELECT GROUP_CONCAT(DISTINCT a) FROM k) x").columns())
        .extracting(ResultColumn::name)
        .containsExactly("GROUP_CONCAT(DISTINCT a)");
  }

  private static List<String> locks(String query) {
    List<String> locked = new ArrayList<>();
    PlanTrees.transform(
        mysql.plan(query).optimized(),
        node -> {
          if (node instanceof DataSourceV2Relation relation) {
            SqlTable table = SqlTable.of(relation);
            table.lock().ifPresent(policy -> locked.add(table.tableSchema().name() + policy));
          }
          return node;
        });
    return locked;
  }

  @Test
  void lockingClauseMarksTheTablesOfItsQueryBlock() {
    assertThat(locks("SELECT * FROM t WHERE id IN (SELECT a FROM k) LIMIT 1 FOR UPDATE NOWAIT"))
        .containsExactly("t" + LockWaitPolicy.NOWAIT);
    assertThat(locks("SELECT * FROM t, k x FOR SHARE OF x SKIP LOCKED"))
        .containsExactly("k" + LockWaitPolicy.SKIP_LOCKED);
    assertThat(locks("SELECT * FROM k, (SELECT * FROM v LOCK IN SHARE MODE) x"))
        .containsExactly("t" + LockWaitPolicy.WAIT);
    assertThat(locks("WITH w AS (SELECT * FROM t) SELECT * FROM w FOR UPDATE"))
        .containsExactly("t" + LockWaitPolicy.WAIT);
    mysql.check("SELECT * FROM t FOR UPDATE OF k ==> UNKNOWN_TABLE");
  }

  @Test
  void sparkQueriesKeepTheirMeaning() {
    spark.check(
        """
        SELECT r'\\n', 'a' 'b', typeof(1L), typeof(1.5BD), 1--1 ==> \\n|ab|bigint|decimal(2,1)|1
        SELECT /*+ BROADCAST(t) */ transform(array(id), x -> x + 1) FROM t WHERE id = 1Y ==> [2]
        SELECT parse_json('{"p1": 7}'):p1::int, CAST(NULL AS array<array<int>>), 8 >> 1 ==> 7|NULL|4
        SELECT id FROM t WHERE DATE '2020-01-03' - INTERVAL 1 DAY -1 DAY = '2020-01-03' AND id = 1 ==> 1
        FROM t |> WHERE id > 2 |> SELECT name ==> c
        SELECT * FROM VALUES (1, 'a') AS x(a, b) WHERE a = 1 ==> 1|a
        SELECT name FROM IDENTIFIER('t' || '') WHERE tikv.%s.t.id = 1 ==> a
        SELECT 1 WHERE CAST('today' AS DATE) >= current_date AND current_date <= 'today' ==> 1
        """
            .formatted(spark.sql().namespace()));
  }

  @Test
  void readsNothingButTablesAndViews() {
    spark.check(
        """
        SELECT * FROM csv.`/etc/passwd` ==> DISABLED_BY_SETTING
        SELECT * FROM IDENTIFIER('text.`/etc/' || 'passwd`') ==> UNKNOWN_TABLE
        SELECT * FROM spark_catalog.default.t ==> UNKNOWN_TABLE
        SELECT TRANSFORM (id) USING 'cat' FROM t ==> DISABLED_BY_SETTING
        SELECT * FROM t WITH ('pd.addresses' = 'elsewhere') ==> UNSUPPORTED
        SELECT reflect('java.lang.System', 'getenv') ==> DISABLED_BY_SETTING
        SELECT IDENTIFIER('ref' || 'lect')('java.lang.System', 'getenv') ==> UNKNOWN_FUNCTION
        SELECT * FROM python_worker_logs() ==> UNKNOWN_FUNCTION
        EXECUTE IMMEDIATE 'SELECT 1' ==> SYNTAX
        FROM t INSERT INTO k SELECT id, g ==> SYNTAX
        SELECT id FROM t WHERE id = 1 AND g = :p0 ==> SYNTAX
        """);
  }

  @Test
  void readsInformationSchema() {
    mysql.check(
        """
        SELECT table_name FROM information_schema.TABLES WHERE table_schema = database() ORDER BY 1 ==> k;t;v
        WITH c AS (SELECT * FROM information_schema.columns WHERE table_schema = database()) SELECT count(*) FROM c a, c b WHERE a.table_name = 'k' AND b.table_name = 't' ==> 8
        SELECT * FROM information_schema.nothing ==> UNKNOWN_TABLE
        """);
  }

  @Test
  void timeTravelMarksItsRelation() {
    long now = mysql.inStatement(context -> context.reader().timestamp().value());
    for (String clause : List.of("VERSION AS OF " + now, "TIMESTAMP AS OF current_timestamp()")) {
      LogicalPlan leaf = spark.plan("SELECT * FROM t " + clause).optimized().collectLeaves().head();
      assertThat(SqlTable.of((DataSourceV2Relation) leaf).timestamp().orElseThrow())
          .isGreaterThanOrEqualTo(now);
    }
  }

  @Test
  void syntaxErrorQuotesTheTextOfTheClient() {
    assertThat(mysql.outcome("SELECT '😀\n' FROM t WHERE id = 5 ORDER id DESC"))
        .startsWith("SYNTAX: Syntax error near '")
        .endsWith("id DESC' at line 2: expected the end of the statement.");
    assertThat(mysql.outcome("SELECT (1")).contains("at the end of the statement");
  }

  @Test
  void rejectsStatementsThatWouldOverflowTheStackOrNeverFinish() {
    StringBuilder doubling = new StringBuilder("WITH c0 AS (SELECT 1 AS a)");
    for (int i = 1; i < 40; i++) {
      doubling.append(", c%d AS (SELECT x.a FROM c%d x, c%2$d y)".formatted(i, i - 1));
    }
    for (String query :
        List.of(
            "SELECT 1" + "+1".repeat(5_000),
            "SELECT " + "NOT ".repeat(20_000) + "true",
            "SELECT " + "CASE ".repeat(40) + "1" + " WHEN 1 THEN 1 WHEN 2 THEN 2 END".repeat(40),
            "SELECT " + "nullif(".repeat(40) + "1" + ", 2)".repeat(40),
            doubling.substring(0, doubling.indexOf(", c14")) + " SELECT * FROM c13",
            doubling + " SELECT * FROM c39")) {
      assertThat(mysql.outcome(query)).contains("too complex");
    }
    assertThat(mysql.outcome("SELECT " + "(".repeat(60) + "1" + ")".repeat(60))).isEqualTo("1");
  }
}

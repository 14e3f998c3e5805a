package io.arrowraft.sql.command.ddl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.spark.TikvCatalog;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import java.util.List;
import org.apache.spark.sql.SparkSession;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ViewsIT {
  private final TestSession sql = SqlFixture.session();

  @AfterEach
  void close() {
    sql.close();
  }

  @BeforeEach
  void createTable() {
    sql.run(
        "CREATE TABLE t (id INT PRIMARY KEY, s VARCHAR(9), active BIT(1))",
        "INSERT INTO t VALUES (100000, 'é', TRUE), (2, 'b', FALSE)");
  }

  @Test
  void storesMySqlsMeaningAsSparkSql() {
    sql.run("CREATE VIEW v AS SELECT length(s), id * id AS square FROM t WHERE active = 1");

    assertThat(sql.rows("SELECT `length(s)`, square FROM v")).containsExactly("2|10000000000");
    assertThat(
            sql.rows(
                "SELECT view_definition FROM information_schema.views WHERE table_schema = database()"))
        .singleElement()
        .asString()
        .startsWith("SELECT length(s), id * id");
    assertThat(sql.rows("SHOW FULL TABLES")).containsExactly("t|BASE TABLE", "v|VIEW");
  }

  @Test
  void storesAParenthesizedQueryThatGroupsByAnExpressionAsSparkSql() {
    sql.run(
        "CREATE TABLE sale (item INT PRIMARY KEY, amount DECIMAL(6, 2), sold DATETIME)",
        "INSERT INTO sale VALUES (100000, 1.5, '2020-01-01'), (2, 4, '2000-01-01')",
        """
        CREATE VIEW v (bucket, total) AS (
          SELECT mod((id * item), 7) AS bucket, sum(amount) AS total FROM t, sale
          WHERE id = item AND sold >= '2007-01-02 00:00:00.000000'
          GROUP BY mod((id * item), 7))""");

    assertThat(sql.rows("SELECT * FROM v")).containsExactly("4|1.50");
  }

  @Test
  void storesSparksFunctionsForThoseOfTheLibrary() {
    try (TestSession spark = SqlFixture.session(sql.engine(), Dialect.SPARK, sql.namespace())) {
      for (String call :
          List.of(
              "sign(sin(id) + cos(id) + tan(id))",
              "CAST(radians(id) AS DECIMAL(9, 2))",
              "if(s REGEXP '^B[[:digit:]]*', 1, 0)",
              "if(regexp_like(s, 'B', 'c'), 1, 0)",
              "regexp_replace(replace(s, 'b', ''), 'É*', 'x')",
              "right(s, id)")) {
        sql.run("CREATE OR REPLACE VIEW v AS SELECT " + call + " AS c FROM t");
        assertThat(spark.rows("SELECT * FROM v"))
            .as(call)
            .containsExactlyInAnyOrderElementsOf(sql.rows("SELECT * FROM v"));
      }
    }
  }

  @Test
  void keepsAQueryThatOnlyMySqlsDialectCanRead() {
    try (TestSession spark = SqlFixture.session(sql.engine(), Dialect.SPARK, sql.namespace())) {
      for (String query :
          List.of(
              "SELECT json_quote(s) AS k FROM t",
              "SELECT database() AS d",
              "SELECT table_name FROM information_schema.tables WHERE table_schema = database() ORDER BY 1")) {
        sql.run("CREATE OR REPLACE VIEW v AS " + query);
        assertThat(sql.rows("SELECT * FROM v"))
            .containsExactlyInAnyOrderElementsOf(sql.rows(query));
        spark.fails(SqlError.UNSUPPORTED, "SELECT count(*) FROM v");
      }
    }
  }

  @Test
  void sparksDialectRejectsAMySqlViewAfterItsInputsChange() {
    sql.run(
        "CREATE TABLE c (code INT)",
        "INSERT INTO c VALUES (7)",
        "CREATE VIEW seven AS SELECT code FROM c WHERE code = 7",
        "CREATE VIEW nested AS SELECT code FROM seven");
    try (TestSession spark = SqlFixture.session(sql.engine(), Dialect.SPARK, sql.namespace())) {
      sql.run("ALTER TABLE c ADD unrelated INT");
      assertThat(spark.rows("SELECT * FROM nested")).containsExactly("7");

      sql.run("ALTER TABLE c MODIFY code VARCHAR(9)");
      assertThat(spark.fails(SqlError.UNSUPPORTED, "SELECT * FROM nested"))
          .contains("column code", "Re-create the view");
      assertThat(sql.rows("SELECT * FROM nested")).containsExactly("7");

      sql.run("ALTER VIEW seven AS SELECT code FROM c");
      assertThat(spark.rows("SELECT * FROM seven")).containsExactly("7");
      assertThat(spark.fails(SqlError.UNSUPPORTED, "SELECT * FROM nested"))
          .contains("seven has changed");
    }
  }

  @Test
  void expandsStarsWhenTheViewIsCreated() {
    sql.run("CREATE VIEW v AS SELECT * FROM t WHERE id = 2", "ALTER TABLE t ADD n INT FIRST");
    assertThat(sql.rows("SELECT id, s FROM v")).containsExactly("2|b");
    assertThat(sql.rows("SHOW CREATE VIEW v").get(0))
        .contains("AS SELECT `t`.`id`, `t`.`s`, `t`.`active` FROM t WHERE id = 2");
  }

  @Test
  void showCreateViewRecreatesAViewOfSparksDialectWithItsMeaning() {
    try (TestSession spark = SqlFixture.session(sql.engine(), Dialect.SPARK, sql.namespace())) {
      spark.run(
          "CREATE VIEW v (n COMMENT 'Characters') COMMENT 'c' AS SELECT length(s) FROM t WHERE active");
      assertThat(spark.rows("SHOW CREATE TABLE v").get(0))
          .contains("n COMMENT 'Characters'", "COMMENT 'c'");
    }
    String shown = sql.rows("SHOW CREATE VIEW v").get(0).split("\\|", -1)[1];
    sql.run("DROP VIEW v", shown);

    assertThat(sql.rows("SELECT n FROM v")).containsExactly("1");
  }

  @Test
  void replacesAltersRenamesAndDropsViews() {
    sql.run(
        "CREATE ALGORITHM=UNDEFINED DEFINER=`root`@`localhost` SQL SECURITY INVOKER VIEW v AS SELECT id FROM t WITH CHECK OPTION",
        "CREATE OR REPLACE VIEW v AS SELECT s, count(*) AS n FROM t GROUP BY s",
        "ALTER VIEW v (top) AS SELECT max(id) FROM t WHERE s <> \"it's\"",
        "ALTER VIEW v SET TBLPROPERTIES ('team' = 'a')",
        "RENAME TABLE v TO w");

    assertThat(sql.rows("SELECT top FROM w")).containsExactly("100000");
    assertThat(sql.rows("SHOW TBLPROPERTIES w")).containsExactly("team|a");
    sql.fails(SqlError.UNSUPPORTED, "CREATE OR REPLACE VIEW w AS SELECT * FROM w");
    sql.fails(SqlError.TABLE_EXISTS, "CREATE OR REPLACE VIEW t AS SELECT 1");
    sql.fails(SqlError.WRONG_OBJECT, "DROP TABLE w");
    sql.fails(SqlError.WRONG_OBJECT, "DROP VIEW w, t");
    sql.run("DROP VIEW w");
    assertThat(sql.rows("SHOW VIEWS")).isEmpty();
  }

  @Test
  void sparkAndTheServerReadEachOthersViews() {
    sql.run(
        "CREATE VIEW v AS SELECT length(s), id * id AS square, now() - INTERVAL 1 DAY > '2020-01-01' AS late FROM t WHERE active = 1");
    SparkSession spark = application();

    spark.sql("CREATE VIEW w AS SELECT length(s) AS n FROM t WHERE active");

    assertThat(spark.sql("SELECT * FROM v").first().mkString("|")).isEqualTo("2|10000000000|true");
    assertThat(sql.rows("SELECT * FROM w")).containsExactly("1");
    sql.run("CREATE VIEW own AS SELECT json_quote(s) AS q FROM t");
    assertThatThrownBy(() -> spark.sql("SELECT count(*) FROM own").first())
        .hasMessageContaining("no equivalent in Spark SQL");
    assertThat(sql.rows("ANALYZE TABLE t"))
        .containsExactly(sql.namespace() + ".t|analyze|status|OK");
    assertThat(sql.rows("CALL system.statistics('t')")).isNotEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          MONTH(d)                         | 2
          DATEDIFF(d + INTERVAL 1 YEAR, d) | 365
          d + INTERVAL 1 WEEK              | 2024-03-07
          d - INTERVAL WEEKDAY(d) DAY      | 2024-02-26
          """)
  void sparkReadsViewsWithDateArithmetic(String expression, String expected) {
    SparkSession spark = application();
    spark.sql("CREATE TABLE leap (d DATE)");
    sql.run(
        "INSERT INTO leap VALUES ('2024-02-29')",
        "CREATE VIEW v AS SELECT " + expression + " AS result FROM leap");

    assertThat(sql.rows("SELECT * FROM v")).containsExactly(expected);
    assertThat(spark.sql("SELECT * FROM v").first().mkString()).isEqualTo(expected);
  }

  private SparkSession application() {
    // This starts the server's Spark application.
    sql.run("SET arrowraft_route = 'spark'");
    assertThat(sql.rows("SELECT count(*) FROM t")).containsExactly("2");
    sql.run("SET arrowraft_route = 'auto'");
    SparkSession spark = SparkSession.getDefaultSession().get().newSession();
    spark.conf().set("spark.sql.catalog.other", TikvCatalog.class.getName());
    spark.conf().set("spark.sql.catalog.other.pd.addresses", SqlFixture.cluster().pdAddress());
    spark.conf().set("spark.sql.session.timeZone", "America/New_York");
    spark.sql("USE other." + sql.namespace());
    return spark;
  }

  private static List<String> rows(SparkSession spark, String query) {
    return spark.sql(query).collectAsList().stream()
        .map(row -> row.mkString("|").replace("null", "NULL"))
        .toList();
  }

  private void createOrders() {
    sql.run(
        "SET sql_mode = ''",
        "CREATE TABLE o (id INT PRIMARY KEY, s VARCHAR(9), paid BOOL, d DATE NOT NULL, placed DATETIME, j JSON, y YEAR, total DECIMAL(9, 2))",
        """
        INSERT INTO o VALUES (1, 'paid', 1, '2024-01-01', '2024-01-01 01:00', '[1]', 2024, 1),
          (2, 'PAID', 5, '0000-00-00', '0000-00-00', '"a"', 0, 2.5),
          (3, 'ß', 0, '2023-12-31', '2023-12-31 23:00', NULL, NULL, 10)""");
  }

  @Test
  void sparkReturnsTheRowsOfAMySqlViewOrRejectsIt() {
    createOrders();
    SparkSession spark = application();
    SoftAssertions views = new SoftAssertions();
    for (String query :
        List.of(
            "SELECT o.s, t.s AS other FROM o JOIN t ON o.id = t.id WHERE o.s IS NOT NULL",
            "SELECT count(s), sum(total) FROM o GROUP BY d",
            "SELECT id FROM o WHERE d >= '2024-01-01' AND d < '2025-01-01'",
            "SELECT id FROM o WHERE placed >= '2024-01-01'",
            "SELECT id FROM o ORDER BY d LIMIT 2")) {
      sql.run("CREATE OR REPLACE VIEW v AS " + query);
      views
          .assertThatCode(
              () ->
                  assertThat(rows(spark, "SELECT * FROM v"))
                      .containsExactlyInAnyOrderElementsOf(sql.rows(query)))
          .as(query)
          .doesNotThrowAnyException();
    }
    for (String query :
        List.of(
            "SELECT id FROM o WHERE s = 'paid'",
            "SELECT id FROM o WHERE s LIKE 'p%'",
            "SELECT DISTINCT s FROM o",
            "SELECT min(s) FROM o",
            "SELECT count(*) FROM o GROUP BY s",
            "SELECT s FROM o UNION SELECT s FROM t",
            "SELECT id FROM t WHERE EXISTS (SELECT 1 FROM o WHERE o.s > t.s)",
            "SELECT rank() OVER (ORDER BY s) FROM o",
            "SELECT upper(s) FROM o",
            "SELECT id FROM o WHERE paid = 1",
            "SELECT count(*) FROM o GROUP BY paid",
            "SELECT id FROM o WHERE d < '2024-01-01'",
            "SELECT id FROM o WHERE NOT d > '2024-01-01'",
            "SELECT count(placed), count(y) FROM o",
            "WITH c AS (SELECT d AS e FROM o) SELECT count(e) FROM c",
            "SELECT total / 3, id / 3, id / 0 FROM o",
            "SELECT avg(total), avg(id) FROM o",
            "SELECT total * total, s + 1 FROM o")) {
      sql.run("CREATE OR REPLACE VIEW v AS " + query);
      views
          .assertThat(query)
          .satisfiesAnyOf(
              rejected ->
                  assertThatThrownBy(() -> rows(spark, "SELECT * FROM v"))
                      .hasMessageFindingMatch("Cannot read view|no equivalent in Spark SQL"),
              same ->
                  assertThat(rows(spark, "SELECT * FROM v"))
                      .containsExactlyInAnyOrderElementsOf(sql.rows(query)));
    }
    views.assertAll();
  }

  @Test
  void sparkChecksAViewAgainstTheCurrentTablesAndMapping() {
    createOrders();
    sql.run(
        "CREATE VIEW whole AS SELECT * FROM o",
        "CREATE VIEW flagged AS SELECT id FROM whole WHERE paid = 1",
        "CREATE TABLE b (s VARCHAR(5) COLLATE utf8mb4_0900_bin)",
        "INSERT INTO b VALUES ('a'), ('A')",
        "CREATE VIEW exact AS SELECT s FROM b WHERE s = 'a'");
    SparkSession spark = application();
    assertThat(rows(spark, "SELECT * FROM whole"))
        .containsExactlyInAnyOrderElementsOf(rows(spark, "SELECT * FROM o"));
    assertThatThrownBy(() -> rows(spark, "SELECT count(*) FROM flagged"))
        .hasMessageContainingAll("column paid", "mysql.native-types");
    spark.sql("ALTER VIEW flagged SET TBLPROPERTIES ('team' = 'a')");
    spark.conf().set("spark.datasource.tikv.mysql.native-types", "all");
    assertThat(rows(spark, "SELECT * FROM flagged")).containsExactly("1");

    assertThat(rows(spark, "SELECT * FROM exact")).containsExactly("a");
    sql.run(
        "ALTER TABLE b CONVERT TO CHARACTER SET utf8mb4",
        "ALTER VIEW whole AS SELECT id, s AS paid FROM o");
    for (String view : List.of("exact", "flagged")) {
      assertThatThrownBy(() -> rows(spark, "SELECT * FROM " + view))
          .hasMessageContaining("has changed since the view was created");
    }
    spark.sql("ALTER VIEW exact AS SELECT 'new' AS s");
    assertThat(sql.rows("SELECT * FROM exact")).containsExactly("new");
  }

  @Test
  void theServerReturnsTheRowsOfASparkViewOrRejectsIt() {
    createOrders();
    sql.run("CREATE VIEW whole AS SELECT * FROM o");
    SparkSession spark = application();
    for (String query :
        List.of(
            "SELECT id FROM whole WHERE s = 'paid'",
            "SELECT count(*) AS n FROM o GROUP BY if(id = 1, 'a', 'A')",
            "SELECT s FROM o EXCEPT SELECT 'paid'",
            "SELECT id FROM o WHERE s = (SELECT min(s) FROM o)")) {
      spark.sql("CREATE OR REPLACE VIEW v AS " + query);
      assertThat(sql.rows("SELECT * FROM v"))
          .as(query)
          .containsExactlyInAnyOrderElementsOf(rows(spark, query));
    }
    spark.sql("CREATE OR REPLACE VIEW v AS SELECT * FROM o");
    assertThat(sql.rows("SELECT * FROM v"))
        .containsExactlyInAnyOrderElementsOf(sql.rows("SELECT * FROM o"));
    spark.sql("CREATE OR REPLACE VIEW v AS SELECT id FROM o WHERE d IS NULL");
    sql.fails(SqlError.UNSUPPORTED, "SELECT * FROM v");
  }
}

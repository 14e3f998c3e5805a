package io.arrowraft.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.holdenkarau.spark.testing.JavaDataFrameSuiteBase;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.testkit.SparkTestDefaults;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.AnalysisException;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests DDL statements and time travel through the catalog. */
@ExtendWith(SparkTestDefaults.class)
class TikvCatalogTest extends JavaDataFrameSuiteBase {
  private static final String ADDRESS = "catalog:2379";

  private FakeTikvCluster cluster;

  @Override
  public boolean enableHiveSupport() {
    return false;
  }

  @BeforeEach
  void open() {
    runBefore();
    cluster = FakeTikvCluster.at(ADDRESS);
    ShopTables.open(cluster);
    spark().conf().set("spark.sql.catalog.shop.pd.addresses", ADDRESS);
    spark().conf().set("spark.sql.catalog.shop", FakeCatalog.class.getName());
    spark().sessionState().catalogManager().reset();
  }

  @AfterAll
  static void stop() {
    runAfterClass();
  }

  private Dataset<Row> sql(String text) {
    return spark().sql(text);
  }

  private void assertCustomersUnchanged() {
    assertThat(cluster.table(ShopTables.CUSTOMERS.tableName())).contains(ShopTables.CUSTOMERS);
    assertThat(sql("SELECT * FROM shop.shop.customers").count()).isEqualTo(100);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "CREATE OR REPLACE TABLE shop.shop.customers AS SELECT make_interval(1, 2) AS id",
        "REPLACE TABLE shop.shop.customers USING csv AS SELECT 1L AS id",
        "CREATE OR REPLACE TABLE shop.shop.customers (id ARRAY<INT> PRIMARY KEY)",
        "REPLACE TABLE shop.shop.customers TBLPROPERTIES ('primary-key' = 'b') AS SELECT 1 AS a"
      })
  void rejectsInvalidReplacementWithoutModifyingTable(String statement) {
    assertThatThrownBy(() -> sql(statement)).hasMessageNotContaining("INTERNAL_ERROR");
    assertCustomersUnchanged();
  }

  @Test
  void showCreateTableOutputRecreatesTable() {
    sql(
        "CREATE TABLE shop.shop.shown (a INT NOT NULL, b STRING) TBLPROPERTIES ('primary-key' ="
            + " 'a')");
    long id = cluster.table(TableName.parse("shop.shown")).orElseThrow().tableId();
    assertThat(sql("SHOW TBLPROPERTIES shop.shop.shown ('table-id')").first().getString(1))
        .isEqualTo(Long.toString(id));
    String statement = sql("SHOW CREATE TABLE shop.shop.shown").first().getString(0);
    sql("DROP TABLE shop.shop.shown");
    sql(statement);
    assertThat(cluster.table(TableName.parse("shop.shown")).orElseThrow().primaryKeyColumns())
        .extracting(Column::name)
        .containsExactly("a");
  }

  @Test
  void replaceTableChangesSchemaAndTableId() {
    sql("CREATE OR REPLACE TABLE shop.shop.other (a INT, b STRING)");
    long made = cluster.table(TableName.parse("shop.other")).orElseThrow().tableId();
    sql("REPLACE TABLE shop.shop.other (c DOUBLE)");
    assertThat(spark().table("shop.shop.other").schema().simpleString())
        .isEqualTo("struct<c:double>");
    assertThat(cluster.table(TableName.parse("shop.other")).orElseThrow().tableId())
        .isNotEqualTo(made);
    sql("DROP TABLE shop.shop.other");
    assertThatThrownBy(() -> sql("REPLACE TABLE shop.shop.other (c DOUBLE)"))
        .isInstanceOf(AnalysisException.class);
  }

  private List<Object> idsOf(Dataset<Row> rows) {
    return rows.collectAsList().stream().map(row -> row.get(0)).toList();
  }

  private static TableSchema table(String name, long tableId, String column, DataType type) {
    return TableSchema.builder(tableId, TableName.parse(name))
        .required(column, type)
        .primaryKey(column)
        .build();
  }

  @Test
  void timeTravelUsesHistoricalSchema() {
    long before = cluster.timestamp();
    cluster.add(
        table("shop.events", 901, "id", DataType.BIGINT),
        List.of(new Object[] {1L}, new Object[] {2L}),
        1,
        0);
    long old = cluster.timestamp();
    cluster.dropTable(TableName.parse("shop.events"));
    long dropped = cluster.timestamp();
    String asOf = "SELECT * FROM shop.shop.events VERSION AS OF ";
    assertThat(idsOf(sql(asOf + old))).containsExactly(1L, 2L);
    cluster.add(
        table("shop.events", 902, "name", DataType.STRING),
        List.<Object[]>of(new Object[] {"a"}),
        1,
        0);
    assertThat(idsOf(sql(asOf + old))).containsExactly(1L, 2L);
    assertThat(sql(asOf + old + " WHERE id = 2").columns()).containsExactly("id");
    assertThat(idsOf(spark().table("shop.shop.events"))).containsExactly("a");
    for (long none : new long[] {before, dropped}) {
      assertThatThrownBy(() -> sql(asOf + none))
          .hasMessageContaining("Table shop.events did not exist at timestamp " + none);
    }
    for (String option : List.of("timestamp", "versionAsOf")) {
      assertThat(
              idsOf(
                  spark()
                      .read()
                      .format("tikv")
                      .options(Map.of("catalog", "shop", "table", "shop.events", option, "" + old))
                      .load()))
          .containsExactly(1L, 2L);
    }
    // With this API, Spark resolves the current columns before it passes the read timestamp.
    assertThatThrownBy(
            () -> spark().read().option("timestamp", "" + old).table("shop.shop.events").count())
        .hasMessageContaining("no column name STRING NOT NULL at the query's read timestamp " + old)
        .hasMessageContaining("VERSION AS OF " + old);
  }

  @Test
  void catalogWithTimestampOptionSeesHistoricalTables() {
    cluster.add(
        table("shop.moved", 910, "id", DataType.BIGINT),
        List.<Object[]>of(new Object[] {1L}),
        1,
        0);
    spark().conf().set("spark.sql.catalog.old.pd.addresses", ADDRESS);
    spark().conf().set("spark.sql.catalog.old.timestamp", "" + cluster.timestamp());
    spark().conf().set("spark.sql.catalog.old", FakeCatalog.class.getName());
    cluster.dropTable(TableName.parse("shop.moved"));
    cluster.add(table("shop.later", 911, "id", DataType.BIGINT), List.of(), 1, 0);
    assertThat(idsOf(spark().table("old.shop.moved"))).containsExactly(1L);
    assertThat(spark().catalog().tableExists("old.shop.later")).isFalse();
    assertThat(spark().catalog().tableExists("shop.shop.later")).isTrue();
  }

  @Test
  void readsTableIdThatWasCurrentAtReadTimestamp() {
    cluster.add(
        table("shop.emptied", 903, "id", DataType.BIGINT),
        List.<Object[]>of(new Object[] {1L}),
        1,
        0);
    long old = cluster.timestamp();
    cluster.add(
        table("shop.emptied", 904, "id", DataType.BIGINT),
        List.<Object[]>of(new Object[] {7L}),
        1,
        0);
    assertThat(idsOf(spark().read().option("timestamp", "" + old).table("shop.shop.emptied")))
        .containsExactly(1L);
    assertThat(idsOf(spark().table("shop.shop.emptied"))).containsExactly(7L);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          (a INT) USING parquet                            | 'parquet' is not supported. Specify USING tikv
          (a STRING, CHECK (soundex(a) = 'A'))             | contains SOUNDEX(a), which not all writers
          (a DATE, CHECK (a < current_date))               | which only a default may do
          (a INT, CHECK (try_add(a, 1) > 0))               | not all writers
          (a STRING DEFAULT current_user())                | not all writers
          (a DOUBLE DEFAULT rand())                        | not all writers
          (a BOOLEAN DEFAULT hour(now()) > 12)             | its default must be a constant
          (a INT, b INT GENERATED ALWAYS AS (sum(a)))      | an aggregate
          (a DOUBLE, b STRING GENERATED ALWAYS AS (a))     | has type DOUBLE, but STRING is required
          (a INT, FOREIGN KEY (a) REFERENCES p (x, y))     | same number of columns
          (a INT) TBLPROPERTIES ('generated-column.b' = 'ALWAYS AS (a)') | must name a column
          (a INT PRIMARY KEY) TBLPROPERTIES ('primary-key' = 'b')   | Remove one of them
          (a INT) LOCATION '/tmp/a'                        | tables are stored in the cluster
          (a INT) TBLPROPERTIES ('primary_key' = 'a')      | Unknown table property 'primary_key'
          (a INT) USING tikv OPTIONS ('batch.rows' = '9')  | Unknown table property 'batch.rows'
          (a DATE) PARTITIONED BY (days(a))                | Use CLUSTER BY (a) instead
          """)
  void rejectsUnsupportedCreateTableClauses(String definition, String why) {
    assertThatThrownBy(() -> sql("CREATE TABLE shop.shop.refused " + definition))
        .hasMessageContaining(why);
    assertThat(sql("SHOW TABLES IN shop.shop LIKE 'refused'").count()).isZero();
  }

  @Test
  void listsAllTablesWhenNoNamespaceIsSelected() {
    sql("USE shop");
    try {
      assertThat(sql("SHOW TABLES").collectAsList())
          .extracting(row -> row.getString(0) + "." + row.getString(1))
          .contains("shop.customers", "shop.lines");
    } finally {
      sql("USE spark_catalog");
    }
  }

  @Test
  void supportsTableAliasInSessionCatalog() {
    cluster.add(
        table("shop.linked", 905, "id", DataType.BIGINT),
        List.<Object[]>of(new Object[] {1L}),
        1,
        0);
    String options =
        " USING tikv OPTIONS ('catalog' = 'shop', 'table' = 'shop.linked', 'pushdown.filters' ="
            + " 'false')";
    sql("CREATE TABLE linked" + options);
    assertThat(idsOf(sql("SELECT id FROM linked WHERE id > 0"))).containsExactly(1L);
    assertThat(sql("SELECT id FROM linked WHERE id > 0").queryExecution().executedPlan().toString())
        .contains("Filter (");
    cluster.add(
        table("shop.linked", 906, "id", DataType.BIGINT),
        List.<Object[]>of(new Object[] {7L}),
        1,
        0);
    assertThat(idsOf(spark().table("linked"))).containsExactly(7L);
    cluster.dropTable(TableName.parse("shop.linked"));
    assertThatThrownBy(() -> sql("SELECT * FROM linked"))
        .hasMessageContaining("table shop.linked does not exist");
    sql("DROP TABLE linked");
    assertThat(spark().catalog().tableExists("linked")).isFalse();
    for (String schema : List.of("", " (id BIGINT)")) {
      assertThatThrownBy(() -> sql("CREATE TABLE linked" + schema + options))
          .hasMessageContaining("table shop.linked does not exist");
      assertThat(spark().catalog().tableExists("linked")).isFalse();
    }
  }
}

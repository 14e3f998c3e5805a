package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.arrowraft.spark.planner.scan.TikvScan;
import java.util.List;
import java.util.stream.Stream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** Tests views and the resolution of names. Each case uses its own namespace. */
class SparkViewsAndNamesIT extends ConcurrentCasesTestBase {
  @TestFactory
  @Tag("newest-spark")
  Stream<DynamicTest> viewsAndNames() {
    return runConcurrently(
        dynamicTest("creates, alters, shows and drops views", this::lifeCycle),
        dynamicTest("reads through nested views at one timestamp", this::nestedViews),
        dynamicTest("shares names between tables and views", this::sharedNames),
        dynamicTest("resolves names in any case", this::anyCase),
        dynamicTest("prefers exact names and rejects ambiguous ones", this::ambiguousNames),
        dynamicTest("lists functions", this::functions));
  }

  private void lifeCycle() {
    sql(
        "CREATE VIEW c.v1.north (guest COMMENT 'who') COMMENT 'cold' AS SELECT id FROM $t WHERE id < 3");
    assertRows("SELECT guest FROM c.v1.north", "1", "2");
    assertFails("CREATE VIEW c.v1.north AS SELECT 1 a", "TABLE_OR_VIEW_ALREADY_EXISTS", "north");
    sql("ALTER VIEW c.v1.north SET TBLPROPERTIES ('team' = 'a')");
    assertThat(texts("SHOW CREATE TABLE c.v1.north").get(0))
        .contains("CREATE VIEW", "guest COMMENT 'who'", "COMMENT 'cold'", "'team' = 'a'");
    assertRows("DESCRIBE c.v1.north", "guest bigint who");
    sql("ALTER VIEW c.v1.north AS SELECT array(named_struct('a', 1)) list");
    assertRows("SELECT list[0].a FROM c.v1.north", "1");
    sql("CREATE OR REPLACE VIEW c.v1.NORTH AS SELECT 7 n");
    sql("ALTER VIEW c.v1.north RENAME TO c.v1.south");
    assertRows("SHOW VIEWS IN c.v1", "v1 south false");
    assertRows("SELECT n FROM x.v1.South", "7");
    assertThat(texts("SHOW TABLE EXTENDED IN c.v1 LIKE '*'"))
        .singleElement()
        .asString()
        .contains("south", "Type: VIEW", "n: integer");
    assertFails("SELECT * FROM c.v1.south VERSION AS OF " + now(), "TIKV_UNSUPPORTED", "is a view");
    assertFails("DROP NAMESPACE c.v1", "SCHEMA_NOT_EMPTY", "v1");
    sql("DROP VIEW c.v1.SOUTH");
    assertRows("SHOW VIEWS IN c.v1");
    sql("CREATE VIEW c.v1.again AS SELECT 1 a");
    sql("DROP NAMESPACE c.v1 CASCADE");
    sql("CREATE NAMESPACE c.v1");
    assertRows("SHOW TABLES IN c.v1");
  }

  private long now() {
    return client.await(client.timestamp()).value();
  }

  private void nestedViews() {
    SparkSession session = spark().newSession();
    session.conf().set("spark.sql.catalog.c.pd.addresses", pdAddress);
    session.sql("CREATE TABLE c.v2.t AS SELECT id FROM range(5)");
    session.sql("USE c.v2");
    session.sql("CREATE VIEW low AS SELECT id FROM t WHERE id < 3");
    session.sql("CREATE VIEW lower AS SELECT id FROM low WHERE id < (SELECT max(id) FROM low)");
    // The unqualified names resolve under another name of the catalog.
    Dataset<Row> query = sql("SELECT id FROM x.v2.lower UNION ALL SELECT id FROM x.v2.t");
    assertThat(query.collectAsList()).hasSize(7);
    assertThat(SparkClusterTestBase.scansOf(query))
        .hasSizeGreaterThan(1)
        .map(scan -> ((TikvScan) scan.scan()).timestamp().value())
        .containsOnly(
            ((TikvScan) SparkClusterTestBase.scansOf(query).get(0).scan()).timestamp().value());
    sql("INSERT INTO x.v2.t SELECT id + 10 FROM x.v2.lower");
    assertRows("SELECT id FROM c.v2.t WHERE id > 4", "10", "11");
    assertFails("ALTER VIEW c.v2.low AS SELECT id FROM c.v2.lower", "RECURSIVE_VIEW", "low");
  }

  private void sharedNames() {
    sql("CREATE TABLE c.v3.t (a INT)");
    sql("CREATE VIEW c.v3.v AS SELECT * FROM c.v3.t");
    assertRows("SHOW TABLES IN c.v3", "v3 t false", "v3 v false");
    for (String statement :
        List.of(
            "CREATE TABLE c.v3.V (a INT)",
            "CREATE TABLE c.v3.v AS SELECT 1 a",
            "ALTER TABLE c.v3.t RENAME TO v3.V")) {
      assertFails(statement, "TABLE_OR_VIEW_ALREADY_EXISTS", "v3");
    }
    assertFails("CREATE OR REPLACE TABLE c.v3.v (a INT)", "TIKV_INVALID_REQUEST", "DROP VIEW");
    assertFails("ALTER VIEW c.v3.v RENAME TO v3.T", "VIEW_ALREADY_EXISTS", "v3");
    assertFails("INSERT INTO c.v3.v VALUES (1)", "TIKV_UNSUPPORTED", "is a view");
    assertFails("DROP TABLE c.v3.v", "WRONG_COMMAND_FOR_OBJECT_TYPE", "DROP VIEW");
    assertFails(
        "CREATE OR REPLACE VIEW c.v3.t AS SELECT 1 a",
        "EXPECT_VIEW_NOT_TABLE.NO_ALTERNATIVE",
        "v3");
    sql("DROP TABLE c.v3.t PURGE");
    assertRows("SHOW TABLES IN c.v3", "v3 v false");
  }

  private void anyCase() {
    sql("CREATE TABLE c.Mixed.Orders (id INT PRIMARY KEY, n INT)");
    assertFails("CREATE NAMESPACE c.MIXED", "SCHEMA_ALREADY_EXISTS", "MIXED");
    assertFails("CREATE TABLE c.mixed.orders (a INT)", "TABLE_OR_VIEW_ALREADY_EXISTS", "orders");
    sql("INSERT INTO c.mixed.ORDERS VALUES (1, 1)");
    long before = now();
    sql("CACHE TABLE c.MIXED.orders");
    assertThat(spark().catalog().isCached("c.Mixed.Orders")).isTrue();
    sql("UPDATE c.mixed.orders SET n = 2");
    assertRows("SELECT * FROM c.MIXED.orders", "1 2");
    sql("UNCACHE TABLE c.mixed.orders");
    assertRows("SELECT * FROM c.mixed.orders VERSION AS OF " + before, "1 1");
    assertRows("SELECT n FROM c.mixed.orders CHANGES FROM VERSION " + before, "1", "2");
    sql("CALL c.system.create_index('mixed.orders', 'by_n', 'n')");
    sql("CREATE OR REPLACE TABLE c.mixed.orders AS SELECT 5 a");
    sql("CREATE TABLE c.mixed.Items (a INT)");
    sql("ALTER TABLE c.mixed.items RENAME TO mixed.ITEMS");
    assertRows("SHOW TABLES IN c.MIXED", "Mixed Orders false", "Mixed ITEMS false");
    sql("DROP TABLE c.mixed.orders");
    sql("DROP NAMESPACE c.mixed CASCADE");
    assertThat(texts("SHOW NAMESPACES IN c")).doesNotContain("Mixed");
  }

  private void ambiguousNames() {
    SparkSession exact = spark().newSession();
    exact.conf().set("spark.sql.catalog.c.pd.addresses", pdAddress);
    exact.conf().set("spark.sql.caseSensitive", "true");
    exact.sql("CREATE TABLE c.twins.ab AS SELECT 1 a");
    assertThatThrownBy(() -> exact.sql("SELECT * FROM c.twins.AB"))
        .hasMessageContaining("TABLE_OR_VIEW_NOT_FOUND");
    exact.sql("CREATE TABLE c.twins.AB AS SELECT 2 a");
    assertRows("SELECT * FROM c.twins.ab", "1");
    assertRows("SELECT * FROM c.TWINS.AB", "2");
    assertFails("SELECT * FROM c.twins.Ab", "TIKV_INVALID_REQUEST", "[twins.AB, twins.ab]");
  }

  private void functions() {
    assertRows("SHOW FUNCTIONS IN c.party LIKE 'abs'", "abs");
  }
}

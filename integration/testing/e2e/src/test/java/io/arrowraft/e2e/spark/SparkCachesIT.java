package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how cached data interacts with statements that modify its tables. */
class SparkCachesIT extends GuestTableTestBase {
  /** After the cache is filled, another client moves guest 1, removes 2 and adds 5. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          TABLE $t | UPDATE $t SET seat = seat + 1 WHERE id = 1 | 1 16, 3 30, 4 40, 5 50
          TABLE $t | MERGE INTO $t t USING (SELECT 2 id, 22 seat) s ON t.id = s.id WHEN NOT MATCHED THEN INSERT (id, seat) VALUES (s.id, s.seat) | 1 15, 2 22, 3 30, 4 40, 5 50
          TABLE $t | DELETE FROM $t WHERE id NOT IN (SELECT max(id) FROM $t GROUP BY city) | 1 15, 4 40, 5 50
          TABLE $t | WITH s AS (TABLE $t) INSERT INTO $t WITH (upsert = true) SELECT id, seat + 1, city FROM s | 1 16, 3 31, 4 41, 5 51
          TABLE $x | INSERT INTO $t SELECT id + 5, seat + 1, city FROM $x WHERE id < 3 | 1 15, 3 30, 4 40, 5 50, 6 16
          SELECT max(id) m FROM $t | INSERT OVERWRITE $t WITH (import = false) SELECT m, 0, '' FROM (SELECT max(id) m FROM $t) | 5 0
          SELECT max(id) m FROM $t | UPDATE $t SET seat = (SELECT m FROM stale) WHERE id = 3 | 1 15, 3 5, 4 40, 5 50
          SELECT (SELECT max(id) FROM $t) m | DELETE FROM $t WHERE id IN (TABLE stale) | 1 15, 3 30, 4 40
          """)
  void writeDoesNotReadItsTargetFromCache(String cached, String statement, String expected) {
    sql("CACHE TABLE stale AS " + cached);
    try {
      client.await(guests.autoCommit().upsert(guests.row(1L, 15L, "Oslo")));
      client.await(guests.autoCommit().delete(2L));
      client.await(guests.autoCommit().upsert(guests.row(5L, 50L, "Gent")));

      sql(statement);
    } finally {
      spark().catalog().clearCache();
      sql("DROP VIEW stale");
    }
    assertThat(texts("SELECT id, seat FROM $t")).containsExactlyInAnyOrder(expected.split(", "));
  }

  @Test
  void writeReadsOtherTablesFromCache() {
    sql("CREATE TABLE $t_copy (id BIGINT)");
    sql("CACHE TABLE $t");
    client.await(guests.autoCommit().delete(2L));
    sql("INSERT INTO $t_copy SELECT id FROM $t");
    spark().catalog().clearCache();
    assertThat(texts("TABLE $t_copy")).hasSize(4);
  }

  /**
   * Regression test: a cache kept the timestamp of its first refresh, and DELETE failed on a cached
   * table.
   */
  @ParameterizedTest
  @ValueSource(strings = {"$t", "$x"})
  void refreshesCacheAfterEveryStatement(String table) {
    String totals = "SELECT count(*), sum(seat) FROM " + table + " WHERE seat > 0";
    sql(totals).cache();
    assertThat(texts(totals)).containsExactly("4 100");
    sql("INSERT INTO " + table + " VALUES (5, 50, 'Gent')");
    assertThat(texts(totals)).containsExactly("5 150");
    sql("UPDATE " + table + " SET seat = 51 WHERE id = 5");
    assertThat(texts(totals)).containsExactly("5 151");
    client.await(guests.autoCommit().upsert(guests.row(6L, 60L, "Wien")));
    sql("REFRESH TABLE " + table);
    assertThat(texts(totals)).containsExactly("6 211");
    assertThat(sql(totals).queryExecution().optimizedPlan().toString())
        .contains("InMemoryRelation");

    sql("CACHE TABLE " + table);
    sql("DELETE FROM " + table + " AS gone");
    assertThat(texts(totals)).containsExactly("0 null");
    assertThat(texts("SELECT * FROM " + table)).isEmpty();
    spark().catalog().clearCache();
  }

  /**
   * Regression test: Spark re-plans caches after the commit, and a failure there made a committed
   * statement fail.
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "INSERT INTO $t VALUES (5, 50, 'Gent')        | 5 150",
        "INSERT OVERWRITE $t VALUES (5, 50, 'Gent')   | 1 50",
        "UPDATE $t SET seat = seat + 1                | 4 104",
        "DELETE FROM $t                               | 0 null",
        "ALTER TABLE $t ADD COLUMN age INT            | 4 100",
        "UPDATE $x SET seat = seat + 1                | 4 104"
      })
  void failedCacheRefreshDoesNotFailStatement(String statement, String after) {
    String table = statement.contains("$x") ? "$x" : "$t";
    String totals = "SELECT count(*), sum(seat) FROM " + table;
    sql(totals).cache().count();
    sql("SELECT id FROM " + table + " WITH (index = 'by_city') WHERE city = 'Oslo'").cache();
    sql("DROP INDEX by_city ON " + table);

    sql(statement);

    assertThat(texts(totals)).containsExactly(after);
    spark().catalog().clearCache();
  }

  @Test
  void dropNamespaceUncachesItsTables() {
    sql("CREATE TABLE c.passing.rows AS SELECT 1 AS before");
    sql("CACHE TABLE c.passing.rows");

    sql("DROP NAMESPACE c.passing CASCADE");
    sql("CREATE TABLE c.passing.rows (after STRING)");

    assertThat(sql("SELECT * FROM c.passing.rows").columns()).containsExactly("after");
    assertThat(texts("SELECT * FROM c.passing.rows")).isEmpty();
  }

  @Test
  @Tag("newest-spark")
  void statementInCurrentCatalogRefreshesCachedDatasetLoadedWithFormatTikv() {
    sql("USE x");
    try {
      Dataset<Row> cached =
          spark().read().format("tikv").option("pd.addresses", pdAddress).load(name).cache();
      assertThat(cached.count()).isEqualTo(4);
      sql("DELETE FROM " + name + " WHERE id = 1");
      assertThat(cached.count()).isEqualTo(3);
    } finally {
      sql("USE spark_catalog");
      spark().catalog().clearCache();
    }
  }

  /** {@code TRUNCATE} needs one of the rules that the catalog registers. */
  @Test
  void truncatesInSessionThatWasNotActiveWhenItsCatalogWasLoaded() {
    SparkSession other = spark().newSession();
    other.conf().set("spark.sql.catalog.c.pd.addresses", pdAddress);
    other.catalog().setCurrentCatalog("c");
    other.sql("TRUNCATE TABLE " + name);
    assertThat(texts("TABLE $t")).isEmpty();
  }
}

package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how cached data interacts with statements that modify its tables. */
class SparkCachesIT extends GuestTableTestBase {
  @Test
  @Tag("nightly")
  void updateDoesNotReadCachedRows() {
    Dataset<Row> cached = spark().table("c." + name).cache();
    assertThat(cached.collectAsList()).hasSize(4);
    client.await(guests.autoCommit().upsert(guests.row(1L, 15L, "Oslo")));
    sql("UPDATE $t SET seat = seat + 1 WHERE id = 1");
    assertGuests("1 16 Oslo", "2 20 Oslo", "3 30 Roma", "4 40 Roma");
    cached.unpersist();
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
}

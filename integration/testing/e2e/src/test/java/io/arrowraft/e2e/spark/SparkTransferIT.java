package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.execution.QueryExecution;
import org.apache.spark.sql.execution.datasources.v2.BatchScanExec;
import org.apache.spark.sql.util.QueryExecutionListener;
import org.junit.jupiter.api.Test;

/** Tests that string dictionaries and the keys of a MERGE reduce what the stores read and send. */
class SparkTransferIT extends ParquetComparisonTestBase {
  private static final long LISTENER_TIMEOUT_MILLIS = 120_000;
  private static final String UPSERT =
      " ON t.id = s.id WHEN MATCHED THEN UPDATE SET v = s.v WHEN NOT MATCHED THEN INSERT *";

  private SparkSession withNamespace(Map<String, String> options) {
    SparkSession session = newSession();
    session.conf().set("spark.sql.catalog.own", "io.arrowraft.spark.TikvCatalog");
    session.conf().set("spark.sql.catalog.own.pd.addresses", pdAddress());
    session.sql("CREATE NAMESPACE IF NOT EXISTS own." + NAMESPACE);
    return onCluster(options);
  }

  @Test
  void dictionariesReturnTheSameRowsInFewerBytes() {
    SparkSession chunks = withNamespace(Map.of("batch.rows", "1500"));
    chunks.sql(
        "CREATE TABLE words (id BIGINT NOT NULL, word STRING, raw BINARY, nothing STRING,"
            + " early STRING, place STRUCT<city: STRING, zip: INT>, price DECIMAL(7, 2),"
            + " PRIMARY KEY (id))");
    chunks.sql(
        """
        INSERT INTO words SELECT id, if(id % 7 = 0, NULL, repeat('é' || id % 5, int(id % 3) * 30)),
          binary('b' || id % 4), NULL, if(id < 3000, 'same', string(id)),
          if(id % 11 = 0, NULL, named_struct('city', 'c' || id % 3, 'zip', int(id))),
          if(id % 5 = 0, NULL, -id / 100)
        FROM range($rows)
        """
            .replace("$rows", Integer.toString(CHUNKS_FROM_ROWS + 500)));
    awaitChunks(chunks, "words");
    // These rows are read from outside the chunks, in the same batches.
    chunks.sql("UPDATE words SET word = 'changed' || id WHERE id % 1000 = 1");
    SparkSession rows = onCluster(Map.of("columnar", "false"));
    // This setting alone makes the reader copy its batches into Spark's own vectors.
    SparkSession copying = onCluster(Map.of("batch.rows", "1500"));
    copying.conf().set("spark.comet.sparkToColumnar.enabled", true);

    for (String query :
        List.of(
            "SELECT * FROM words",
            "SELECT place.city, word, upper(word), nullif(early, 'same') FROM words WHERE id % 3 > 0",
            "SELECT word FROM words WHERE word IS NULL")) {
      List<Row> expected = rows.sql(query).collectAsList();
      assertThat(chunks.sql(query).collectAsList()).as(query).isEqualTo(expected);
      assertThat(copying.sql(query).collectAsList()).as(query).isEqualTo(expected);
    }
    assertThat(bytesOfWords(chunks)).isLessThan(bytesOfWords(rows) / 10);
  }

  private static long bytesOfWords(SparkSession session) {
    Dataset<Row> words = session.sql("SELECT word FROM words");
    words.collectAsList();
    return total(words, "bytesSent");
  }

  @Test
  void mergeReadsOnlyTheKeysOfARepeatableSource() throws TimeoutException {
    SparkSession keyed = withNamespace(Map.of("pushdown.join-keys.rows.min", "0"));
    SparkSession scanning = onCluster(Map.of("pushdown.join-keys", "false"));
    for (String table : List.of("actual", "expected")) {
      keyed.sql("CREATE TABLE " + table + " (id BIGINT NOT NULL, v INT, PRIMARY KEY (id))");
      keyed.sql("INSERT INTO " + table + " SELECT id, 0 FROM range(1000)");
    }
    keyed.sql("CREATE TABLE changes (id BIGINT NOT NULL, v INT, PRIMARY KEY (id))");
    keyed.sql("INSERT INTO changes VALUES (3, 4), (900, 4), (4000, 4)");
    String files = directory.resolve("changes").toString();
    keyed.sql("SELECT * FROM VALUES (8L, 5), (5000L, 5) s(id, v)").write().parquet(files);

    record Case(String rest, boolean byKey) {}
    for (Case merge :
        List.of(
            new Case(values("(5, 1), (700, 1), (2000, 1)") + UPSERT, true),
            new Case(
                values("(6, 2), (NULL, 2)") + " ON t.id = s.id WHEN MATCHED THEN UPDATE SET *",
                true),
            new Case(
                values("(7, 3), (3000, 3)") + " ON t.id = s.id WHEN NOT MATCHED THEN INSERT *",
                true),
            new Case("changes s" + UPSERT, true),
            new Case("parquet.`" + files + "` s" + UPSERT, true),
            new Case(
                "(SELECT id, 6 v FROM range(0, 9, 1, 2) WHERE id < 2 LIMIT 2) s" + UPSERT, false),
            new Case(
                values("(9, 7)") + UPSERT + " WHEN NOT MATCHED BY SOURCE AND t.v = 0 THEN DELETE",
                false))) {
      scanning.sql("MERGE INTO expected t USING " + merge.rest());
      long scanned = rowsScanned(keyed, "MERGE INTO actual t USING " + merge.rest());

      assertThat(scanned)
          .as(merge.rest())
          .isBetween(merge.byKey() ? 1L : 1000L, merge.byKey() ? 3L : 1010L);
      assertThat(keyed.table("actual").collectAsList())
          .as(merge.rest())
          .containsExactlyInAnyOrderElementsOf(keyed.table("expected").collectAsList());
    }
    assertThatThrownBy(
            () -> keyed.sql("MERGE INTO actual t USING " + values("(9, 1), (9, 2)") + UPSERT))
        .hasMessageContaining("MERGE_CARDINALITY_VIOLATION");
  }

  private static String values(String rows) {
    return "(SELECT * FROM VALUES " + rows + " source(id, v)) s";
  }

  /**
   * Runs a statement and returns the number of rows that it scanned in the table {@code actual}.
   */
  private static long rowsScanned(SparkSession session, String statement) throws TimeoutException {
    List<BatchScanExec> scans = new CopyOnWriteArrayList<>();
    QueryExecutionListener listener =
        new QueryExecutionListener() {
          @Override
          public void onSuccess(String name, QueryExecution execution, long nanos) {
            SparkClusterTestBase.addScans(execution.executedPlan(), scans);
          }

          @Override
          public void onFailure(String name, QueryExecution execution, Exception failure) {}
        };
    session.sparkContext().listenerBus().waitUntilEmpty(LISTENER_TIMEOUT_MILLIS);
    session.listenerManager().register(listener);
    session.sql(statement);
    session.sparkContext().listenerBus().waitUntilEmpty(LISTENER_TIMEOUT_MILLIS);
    session.listenerManager().unregister(listener);
    return scans.stream()
        .filter(scan -> scan.table().name().endsWith("actual"))
        .mapToLong(scan -> SparkClusterTestBase.metric(scan, "rowsScanned"))
        .sum();
  }
}

package io.arrowraft.e2e.spark;

import static io.arrowraft.testkit.Waiting.awaitCondition;
import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.window;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.bulk.ImportOptions;
import io.arrowraft.kv.region.RegionRequest;
import io.arrowraft.proto.kvrpcpb.DeleteRangeRequest;
import io.arrowraft.proto.kvrpcpb.DeleteRangeResponse;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.table.row.TableKeys;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.streaming.StreamingQuery;
import org.apache.spark.sql.streaming.StreamingQueryProgress;
import org.apache.spark.sql.streaming.Trigger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code readStream.table}. The sink has no key, so that repeated rows are visible. */
class SparkTableStreamsIT extends StreamingTestBase {
  private String source;
  private String sink;

  @BeforeEach
  void createTables() {
    source = keyedTable();
    sink = create(counters(newName()));
  }

  private void insert(long... ids) {
    for (long id : ids) {
      put(source, id, id);
    }
  }

  private Dataset<Row> stream(Map<String, String> options) {
    return spark().readStream().options(options).table("c." + source);
  }

  private List<StreamingQueryProgress> copy(Dataset<Row> rows) throws Exception {
    StreamingQuery query = once(rows).toTable("c." + sink);
    finish(query);
    return Arrays.stream(query.recentProgress()).filter(batch -> batch.numInputRows() > 0).toList();
  }

  @Test
  void resumesExistingRowsAtTheirSnapshotAndThenReadsInserts() throws Exception {
    insert(1, 3, 5, 7, 9);
    Map<String, String> options = Map.of("maxRowsPerTrigger", "2", "skipChangeCommits", "true");
    logBatchAndCrash(stream(options));
    insert(0, 4, 8);
    put(source, 7L, -1L);
    delete(source, 9);

    List<StreamingQueryProgress> batches = copy(stream(options));
    assertThat(rows(sink)).containsExactly("0 0", "1 1", "3 3", "4 4", "5 5", "7 7", "8 8", "9 9");
    assertThat(batches)
        .extracting(batch -> batch.sink().metrics().get("rowsWritten"))
        .containsExactly("2", "2", "1", "2", "1");
    assertThat(batches)
        .extracting(batch -> batch.sources()[0].metrics().get("readingExistingRows"))
        .containsExactly("true", "true", "false", "false", "false");
    assertThat(Long.parseLong(batches.get(0).sources()[0].metrics().get("millisBehindLatest")))
        .isPositive();

    insert(10);
    batches = copy(stream(options));
    assertThat(batches.get(0).sources()[0].metrics()).containsEntry("millisBehindLatest", "0");
    forgetLastCommit();
    assertThat(copy(stream(options)).get(0).sink().metrics()).containsEntry("skipped", "true");
    assertThat(rows(sink)).hasSize(9);
  }

  @Test
  void failsOnDeleteAndUpdateUntilTheyAreSkipped() throws Exception {
    insert(1, 2);
    copy(stream(Map.of()));
    delete(source, 1);
    insert(3);
    assertFails(() -> copy(stream(Map.of())), "was deleted at");
    copy(stream(Map.of("ignoreDeletes", "true")));

    spark().sql("INSERT INTO c.%s WITH (upsert = true) VALUES (2, -1), (4, 4)".formatted(source));
    assertFails(() -> copy(stream(Map.of("ignoreDeletes", "true"))), "was updated at");
    copy(stream(Map.of("skipChangeCommits", "true")));
    assertThat(rows(sink)).containsExactly("1 1", "2 2", "3 3", "4 4");

    alter(client.tables().alter().truncate(source));
    assertFails(() -> copy(stream(Map.of("skipChangeCommits", "true"))), "was truncated");
  }

  @Test
  @Tag("newest-spark")
  void formatStreamsFromVersionWithMetadataColumn() throws Exception {
    insert(1);
    long start = now();
    insert(2, 3);
    Dataset<Row> rows =
        spark()
            .readStream()
            .format("tikv")
            .option("catalog", "c")
            .option("startingVersion", start)
            .option("maxBytesPerTrigger", "1b")
            .load(source);
    assertThat(copy(rows.selectExpr("id", "_commit_ts AS n"))).hasSize(2);
    assertThat(rows(sink))
        .isEqualTo(texts(spark().table("c." + source).where("id > 1").select("id", "_commit_ts")));
  }

  @Test
  @Tag("nightly")
  void importIntoEmptyTableIsInserted() throws Exception {
    Map<String, String> options = Map.of("maxRowsPerTrigger", "1");
    copy(stream(options));
    spark().sql("INSERT OVERWRITE c.%s VALUES (1, 1), (2, 2)".formatted(source));
    insert(3);
    assertThat(copy(stream(options))).hasSize(2);
    assertThat(rows(sink)).containsExactly("1 1", "2 2", "3 3");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void waitsForRunningJavaImport(boolean hasCheckpoint) throws Exception {
    if (hasCheckpoint) {
      copy(stream(Map.of()));
    }
    duringJavaImport(() -> copy(stream(Map.of())));
    copy(stream(Map.of()));
    assertThat(rows(sink)).containsExactly("1 1", "2 2");
  }

  @Test
  void batchQueryOfChangesWaitsForRunningJavaImport() throws Exception {
    long before = now();
    assertThat(duringJavaImport(() -> changesSince(before)))
        .containsExactly("1 insert", "2 insert");
  }

  private List<String> changesSince(long version) {
    return texts(
        spark()
            .sql("SELECT id, _change_type FROM c." + source + " CHANGES FROM VERSION " + version));
  }

  /** Starts a query during an import, whose rows arrive once the query waits or has completed. */
  private <T> T duringJavaImport(Callable<T> work) throws Exception {
    TableHandle table = open(source);
    CompletableFuture<Void> begun = new CompletableFuture<>();
    CompletableFuture<Void> released = new CompletableFuture<>();
    CompletableFuture<Long> imported =
        table
            .bulk()
            .importRows(
                Stream.of(1L, 2L)
                    .map(
                        id -> {
                          begun.complete(null);
                          released.join();
                          return table.row(id, id);
                        })
                    .iterator(),
                ImportOptions.defaults(),
                done -> {});
    FutureTask<T> query = new FutureTask<>(work);
    try {
      client.await(begun);
      new Thread(query, "query").start();
      awaitCondition(
          "the query",
          Duration.ofMinutes(1),
          () -> query.isDone() || awaitsImport() ? Optional.empty() : Optional.of("running"));
    } finally {
      released.complete(null);
    }
    client.await(imported);
    return query.get();
  }

  @Test
  void failsAfterRangeDeletionByAnotherClient() throws Exception {
    long before = now();
    insert(1, 2, 3);
    StreamingQuery idle = writer(stream(Map.of())).format("noop").start();
    idle.processAllAvailable();
    deleteRowBypassingTransactions(sink, 2);
    assertThat(changesSince(before)).hasSize(3);

    deleteRowBypassingTransactions(source, 2);
    assertFails(() -> changesSince(before), "range deletion");
    assertFails(() -> finish(idle), "range deletion");

    long after = now();
    insert(4);
    assertThat(changesSince(after)).containsExactly("4 insert");
  }

  private void deleteRowBypassingTransactions(String table, long id) {
    KeyRange row = TableKeys.handleRange(open(table).schema().tableId(), id, id);
    RegionRequest<DeleteRangeRequest, DeleteRangeResponse> delete =
        new RegionRequest<>(
            RpcMethods.of(TikvGrpc.getKvDeleteRangeMethod()),
            context ->
                DeleteRangeRequest.newBuilder()
                    .setContext(context)
                    .setStartKey(ByteString.copyFrom(row.start().toByteArray()))
                    .setEndKey(ByteString.copyFrom(row.end().toByteArray()))
                    .build(),
            response ->
                Optional.of(response.getRegionError()).filter(error -> response.hasRegionError()));
    assertThat(client.await(client.transactions().call(row.start(), delete)).getError()).isEmpty();
  }

  private static boolean awaitsImport() {
    return Thread.getAllStackTraces().values().stream()
        .flatMap(Arrays::stream)
        .anyMatch(frame -> frame.getMethodName().equals("awaitImports"));
  }

  @Test
  @SuppressWarnings("deprecation") // Trigger.Once
  @Tag("nightly")
  void singleBatchTriggerIgnoresLimits() throws Exception {
    insert(1, 2, 3);
    finish(
        writer(stream(Map.of("maxRowsPerTrigger", "1")))
            .trigger(Trigger.Once())
            .toTable("c." + sink));
    assertThat(rows(sink)).hasSize(3);
  }

  @Test
  @Tag("nightly")
  void changeStreamReportsLagAndObeysRowLimit() throws Exception {
    copy(feed(source).select("id", "n"));
    for (long id = 0; id < 2; id++) {
      insert(id);
      // A change stream does not divide a millisecond.
      client.await(
          client.transactions().after(Timestamp.of(new Timestamp(now()).physicalMillis() + 1, 0)));
    }
    List<StreamingQueryProgress> batches =
        copy(
            spark()
                .readStream()
                .option("maxRowsPerTrigger", 1)
                .changes("c." + source)
                .select("id", "n"));
    assertThat(batches)
        .extracting(batch -> batch.sources()[0].metrics().get("millisBehindLatest").equals("0"))
        .containsExactly(false, true);
    assertThat(rows(sink)).containsExactly("0 0", "1 1");
  }

  @Test
  void continuesAfterChangesToColumnsThatItDoesNotRead() throws Exception {
    String table = "c." + newName();
    spark()
        .sql(
            "CREATE TABLE "
                + table
                + " (id BIGINT PRIMARY KEY, v VARCHAR(1), w TINYINT, r INT NOT NULL, n BIGINT)");
    Dataset<Row> rows = spark().readStream().table(table).withColumn("u", col("v")).where("n > 0");
    Dataset<Row> changes = feed(table.substring(2));
    List<StreamingQuery> continuing =
        List.of(
            writer(rows.select("id", "n").union(rows.select("n", "id"))).toTable("c." + sink),
            changes
                .groupBy("_change_type")
                .sum("n")
                .writeStream()
                .outputMode("complete")
                .format("memory")
                .queryName("unread")
                .start(),
            rows.selectExpr("*", "timestamp_seconds(id) AS at")
                .withWatermark("at", "1 second")
                .groupBy(window(col("at"), "4 seconds", "2 seconds"))
                .sum("n")
                .writeStream()
                .outputMode("update")
                .format("memory")
                .queryName("sliding")
                .start(),
            spark()
                .sql(
                    "WITH a AS (SELECT * FROM STREAM %s), b AS (SELECT *, v AS u FROM a) SELECT id FROM b UNION ALL SELECT n FROM a"
                        .formatted(table))
                .writeStream()
                .format("memory")
                .queryName("common")
                .start(),
            rows.dropDuplicates("id")
                .selectExpr("*", "timestamp_seconds(id) AS at")
                .withWatermark("at", "1 second")
                .dropDuplicatesWithinWatermark("id")
                .select("n")
                .writeStream()
                .format("memory")
                .queryName("recent")
                .start());
    StreamingQuery failing = rows.select("u").writeStream().format("noop").start();
    continuing.forEach(StreamingQuery::processAllAvailable);

    spark()
        .sql(
            "ALTER TABLE "
                + table
                + " ALTER COLUMN v TYPE VARCHAR(9), w TYPE BIGINT, r DROP NOT NULL");
    spark().sql("INSERT INTO " + table + " VALUES (1, 'longer', 5000000000, NULL, 2)");

    continuing.forEach(StreamingQuery::processAllAvailable);
    assertThat(rows(sink)).containsExactly("1 2", "2 1");
    assertThat(texts(spark().table("unread"))).containsExactly("insert 2");
    assertThat(texts(spark().table("sliding").drop("window"))).containsExactly("2", "2");
    assertThat(texts(spark().table("common"))).containsExactly("1", "2");
    assertThat(texts(spark().table("recent"))).containsExactly("2");
    assertFails(failing::processAllAvailable, "Column v of table");
  }

  @Test
  void upsertDoesNotReadItsSinkFromCache() throws Exception {
    String totals = keyedTable();
    put(totals, 1L, 10L);
    Dataset<Row> stored = spark().table("c." + totals).cache();
    assertThat(stored.count()).isOne();
    put(totals, 1L, 20L);
    insert(1);
    Dataset<Row> sums =
        stream(Map.of()).as("s").join(stored.as("t"), "id").selectExpr("id", "s.n + t.n AS n");
    finish(once(sums).option("upsert", true).toTable("c." + totals));
    spark().catalog().clearCache();
    assertThat(rows(totals)).containsExactly("1 21");
  }
}

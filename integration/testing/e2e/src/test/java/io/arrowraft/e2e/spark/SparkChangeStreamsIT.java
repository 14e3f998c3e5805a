package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.client.data.TableDefinition.ColumnDefinition;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.DataType;
import io.arrowraft.table.SchemaEdit;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.spark.api.java.function.VoidFunction2;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.streaming.DataStreamWriter;
import org.apache.spark.sql.streaming.StreamingQuery;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests change queries and change streams across restarts and DDL. */
class SparkChangeStreamsIT extends StreamingTestBase {
  private final List<String> received = new CopyOnWriteArrayList<>();

  private StreamingQuery collect(DataStreamWriter<Row> writer) throws Exception {
    VoidFunction2<Dataset<Row>, Long> add = (batch, id) -> received.addAll(shown(batch));
    return writer.foreachBatch(add).start();
  }

  private static List<String> shown(Dataset<Row> changes) {
    return texts(changes.drop("_commit_version", "_commit_timestamp"));
  }

  /** Runs the stream to the present and returns the changes that it received. */
  private List<String> resume(Dataset<Row> changes) throws Exception {
    received.clear();
    finish(collect(once(changes)));
    return List.copyOf(received);
  }

  private Dataset<Row> withoutOptions(String table) {
    return spark().readStream().changes("c." + table);
  }

  private Dataset<Row> changesSince(String table, long version) {
    return spark().read().option("startingVersion", version).changes("c." + table);
  }

  @Test
  void streamWithoutOptionsReadsChangesCommittedAfterStart() throws Exception {
    String table = keyedTable();
    put(table, 1L, 10L);
    StreamingQuery query = collect(writer(withoutOptions(table)));
    put(table, 2L, 20L);
    query.processAllAvailable();
    assertThat(received).containsExactly("2 20 insert");
    delete(table, 1);
    query.processAllAvailable();
    assertThat(received).containsExactly("2 20 insert", "1 10 delete");
    query.stop();
    assertThat(query.exception().isEmpty()).isTrue();
  }

  @Test
  void firstOffsetSurvivesCrashBeforeFirstBatchIsLogged() throws Exception {
    String table = keyedTable();
    put(table, 1L, 10L);
    assertThat(resume(withoutOptions(table))).isEmpty();
    deleteEntriesAfter("offsets", -1);
    deleteEntriesAfter("commits", -1);
    put(table, 2L, 20L);
    assertThat(resume(withoutOptions(table))).containsExactly("2 20 insert");
    forgetLastCommit();
    assertThat(resume(withoutOptions(table))).containsExactly("2 20 insert");
  }

  @Test
  @Tag("nightly")
  void statefulQueryRunsOverChangeStreamWithoutStartOption() throws Exception {
    String table = keyedTable();
    put(table, 1L, 10L);
    Dataset<Row> changes = withoutOptions(table);
    Dataset<Row> counts = changes.union(changes).groupBy("id").count();
    StreamingQuery query = collect(writer(counts).outputMode("update"));
    put(table, 2L, 20L);
    query.processAllAvailable();
    assertThat(received).containsExactly("2 2");
  }

  @Test
  void startingVersionOneFailsInsteadOfReturningCurrentRows() {
    String table = keyedTable();
    put(table, 1L, 10L);
    put(table, 1L, 11L);
    OldRows.awaitCollected(client, Timestamp.of(1, 0));
    Dataset<Row> changes = spark().readStream().option("startingVersion", 1).changes("c." + table);
    assertFails(() -> resume(changes), "have been garbage collected");
  }

  @Test
  void batchSecondsOptionLimitsCommitTimeSpanOfMicroBatch() throws Exception {
    String table = keyedTable();
    long before = now();
    put(table, 1L, 10L);
    Timestamp later = Timestamp.of(new Timestamp(now()).physicalMillis() + 1_100, 0);
    client.await(client.transactions().after(later));
    put(table, 2L, 20L);
    Dataset<Row> changes =
        spark()
            .readStream()
            .option("startingVersion", before)
            .option("changes.batch.seconds", 1)
            .changes("c." + table);
    assertThat(resume(changes)).containsExactly("1 10 insert", "2 20 insert");
    assertThat(lastBatch()).isPositive();
  }

  @Test
  void loggedBatchIsReplayedAfterDropColumnAndAddColumn() throws Exception {
    String table = create(counters(newName()).column("x", DataType.STRING).primaryKey("id"));
    put(table, 1L, 10L, "a");
    StreamingQuery query = collect(writer(feed(table)));
    query.processAllAvailable();
    alter(client.tables().alter().dropColumn(table, "x"));
    put(table, 2L, 20L);
    assertFails(query::processAllAvailable, "olumn x of table " + table);
    put(table, 3L, 30L);
    logBatchAndCrash(feed(table));

    alter(
        client.tables().alter().addColumn(table, new ColumnDefinition("y", DataType.BIGINT, true)));
    put(table, 4L, 40L, 4L);
    assertThat(resume(feed(table)))
        .containsExactly("2 20 null insert", "3 30 null insert", "4 40 4 insert");
  }

  @Test
  void changesCommittedBeforeRenameAreReadableUnderNewName() throws Exception {
    String table = keyedTable();
    put(table, 1L, 10L);
    put(table, 2L, 20L);
    resume(feed(table));
    long before = now();
    delete(table, 1);
    long deleted = now();
    logBatchAndCrash(feed(table));
    String renamed = rename(table);
    put(renamed, 3L, 30L);

    assertThat(shown(changesSince(renamed, before))).containsExactly("1 10 delete", "3 30 insert");
    assertThat(resume(feed(renamed))).containsExactly("1 10 delete", "3 30 insert");
    String range = " CHANGES FROM VERSION " + before + " TO VERSION " + deleted;
    assertThat(shown(spark().sql("SELECT * FROM c." + renamed + range)))
        .containsExactly("1 10 delete");
  }

  @Test
  void runningStreamFollowsRenamedTableAndColumns() throws Exception {
    String table = create(counters(newName()).column("m", DataType.BIGINT).primaryKey("id"));
    StreamingQuery query = collect(writer(feed(table)));
    query.processAllAvailable();
    long before = now();
    alter(
        client
            .tables()
            .alter()
            .edit(
                table,
                List.of(
                    new SchemaEdit.RenameColumn("n", "other"),
                    new SchemaEdit.RenameColumn("m", "n"))));
    String renamed = rename(table);
    create(counters(table).primaryKey("id"));
    put(table, 9L, 9L);
    put(renamed, 1L, 10L, 100L);
    query.processAllAvailable();
    assertThat(received).containsExactly("1 10 100 insert");
    query.stop();

    assertFails(() -> resume(feed(table)), "is not the table that this checkpoint follows");
    assertFails(() -> changesSince(table, before).count(), "was truncated, replaced or re-created");
  }

  @Test
  void checkpointIsRejectedAfterDropAndCreate() throws Exception {
    String table = keyedTable();
    put(table, 1L, 10L);
    resume(feed(table));
    drop(table);
    create(counters(table).primaryKey("id"));
    put(table, 2L, 20L);
    assertFails(() -> resume(feed(table)), "was dropped at");
    assertThat(received).isEmpty();
  }

  @Test
  void truncateFailsStreamBeforeBatchIsLogged() throws Exception {
    String table = keyedTable();
    put(table, 1L, 10L);
    resume(feed(table));
    alter(client.tables().alter().truncate(table));
    assertFails(() -> resume(feed(table)), "was truncated, replaced or re-created");
    assertThat(lastBatch()).isZero();
  }

  @Test
  void checkpointIsRejectedForRestoredCopyOfItsTable() throws Exception {
    String table = keyedTable();
    put(table, 1L, 10L);
    resume(feed(table));
    String copy = restoreAs(backUp(client, table), newName());
    assertFails(() -> resume(feed(copy)), "is not the table that this checkpoint follows");
  }

  @Test
  @Tag("nightly")
  void widenedColumnStopsRunningStreamUntilRestart() throws Exception {
    String table = create(counters(newName()).column("m", DataType.INTEGER).primaryKey("id"));
    StreamingQuery query = collect(writer(feed(table)));
    query.processAllAvailable();
    alter(
        client
            .tables()
            .alter()
            .edit(table, List.of(new SchemaEdit.WidenColumn("m", DataType.BIGINT))));
    put(table, 1L, 10L, 1L << 40);
    assertFails(query::processAllAvailable, "olumn m of table " + table);
    assertThat(resume(feed(table))).containsExactly("1 10 1099511627776 insert");
  }

  @Test
  void resumesLegacyCheckpointWhoseOffsetsHoldOnlyVersion() throws Exception {
    String table = keyedTable();
    put(table, 1L, 10L);
    resume(feed(table));
    Path entry = checkpoint.resolve("offsets/0");
    List<String> lines = Files.readAllLines(entry);
    Files.write(entry, List.of(lines.get(0), lines.get(1), Long.toString(now())));
    Files.deleteIfExists(checkpoint.resolve("offsets/.0.crc"));
    Files.deleteIfExists(checkpoint.resolve("sources/0/initial-offset"));
    put(table, 2L, 20L);
    assertThat(resume(feed(table))).containsExactly("2 20 insert");
    forgetLastCommit();
    assertThat(resume(feed(table))).containsExactly("2 20 insert");
  }

  /** Inserts the same ids into two tables, in one transaction each, while {@code reads} runs. */
  private void duringTransactions(String left, String right, Reads reads) throws Exception {
    List<TableHandle> tables = List.of(open(left), open(right));
    AtomicBoolean done = new AtomicBoolean();
    CompletableFuture<Void> writes =
        CompletableFuture.runAsync(
            () -> {
              for (long next = 0; !done.get(); next++) {
                long id = next;
                client.transact(
                    transaction -> {
                      tables.forEach(
                          table -> client.await(table.insert(transaction, table.row(id, 1L))));
                      return null;
                    });
              }
            },
            work -> new Thread(work, "transactions").start());
    try {
      reads.run();
    } finally {
      done.set(true);
      writes.join();
    }
  }

  private interface Reads {
    void run() throws Exception;
  }

  @Test
  void changeScansAndTableScansOfOneQueryUseOneTimestamp() throws Exception {
    String left = keyedTable();
    String right = keyedTable();
    String since = " CHANGES FROM VERSION " + now() + ")";
    String counts =
        "SELECT (SELECT count(*) FROM c.%s%s, (SELECT count(*) FROM c.%s%s, (SELECT count(*) FROM c.%s)"
            .formatted(left, since, right, since, right);
    duringTransactions(
        left,
        right,
        () -> {
          for (int round = 0; round < 4; round++) {
            Row row = spark().sql(counts).collectAsList().get(0);
            assertThat(List.of(row.getLong(1), row.getLong(2))).containsOnly(row.getLong(0));
          }
        });
  }

  @Test
  void changeScanEndsAtTimestampOfItsQueryEvenIfRowsCommitDuringPlanning() {
    String table = keyedTable();
    long before = now();
    put(table, 1L, 10L);
    Dataset<Row> both =
        spark().table("c." + table).select("id").union(changesSince(table, before).select("id"));
    both.queryExecution().optimizedPlan();
    put(table, 2L, 20L);
    assertThat(texts(both)).containsExactly("1", "1");
  }

  @Test
  void changeStreamsOfOneQueryNeverSplitTransaction() throws Exception {
    String left = keyedTable();
    String right = keyedTable();
    List<Long> sums = new CopyOnWriteArrayList<>();
    CompletableFuture<Void> enough = new CompletableFuture<>();
    VoidFunction2<Dataset<Row>, Long> sum =
        (batch, id) -> {
          sums.add(batch.collectAsList().stream().mapToLong(row -> row.getLong(0)).sum());
          if (id == 5) {
            enough.complete(null);
          }
        };
    Dataset<Row> signed = feed(left).selectExpr("n").union(feed(right).selectExpr("-n"));
    duringTransactions(
        left,
        right,
        () -> {
          StreamingQuery query = writer(signed).foreachBatch(sum).start();
          enough.get(2, TimeUnit.MINUTES);
          query.stop();
        });
    assertThat(sums).containsOnly(0L);
  }
}

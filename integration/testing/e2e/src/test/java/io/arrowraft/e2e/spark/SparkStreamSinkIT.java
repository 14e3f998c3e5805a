package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.embedded.EmbeddedCluster;
import io.arrowraft.embedded.EmbeddedOptions;
import io.arrowraft.table.DataType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.streaming.DataStreamWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests exactly-once delivery across restores, and update mode. */
class SparkStreamSinkIT extends StreamingTestBase {
  private static final String MISSING = "lacks batches";
  private static final String NOT_A_REPLAY = "is not a replay";

  private int files;

  /** Adds an input file with lines of the form {@code id,n}. */
  private void arrive(String... lines) throws IOException {
    Path input = Files.createDirectories(directory.resolve("in"));
    Files.write(input.resolve("file" + files++), List.of(lines));
  }

  private Dataset<Row> arrivals() {
    return spark()
        .readStream()
        .schema("id BIGINT, n BIGINT")
        .csv(directory.resolve("in").toString());
  }

  /** Creates a table without a key, so that a repeated batch is visible. */
  private String log() {
    return create(counters(newName()));
  }

  private void append(String table, String... lines) throws Exception {
    if (lines.length > 0) {
      arrive(lines);
    }
    finish(once(arrivals()).toTable("c." + table));
  }

  @Test
  void restoredCheckpointFailsInsteadOfSkippingNewRows() throws Exception {
    String table = log();
    append(table, "1,1");
    Path copy = copyCheckpoint();
    append(table, "2,2");
    restoreCheckpoint(copy);

    // The file source logs the same offset for batch 1 again, with one more file.
    String message = assertFails(() -> append(table, "3,3"), NOT_A_REPLAY).actual().getMessage();
    assertThat(rows(table)).containsExactly("1 1", "2 2");

    Matcher remedy = Pattern.compile("'stream.accept-batch' to '([^']+)'").matcher(message);
    assertThat(remedy.find()).as(message).isTrue();
    for (int run = 0; run < 2; run++) {
      finish(once(arrivals()).option("stream.accept-batch", remedy.group(1)).toTable("c." + table));
      assertThat(rows(table)).containsExactly("1 1", "2 2", "2 2", "3 3");
      forgetLastCommit();
    }
    restoreCheckpoint(copy);
    assertFails(
        () ->
            finish(
                once(arrivals())
                    .option("stream.accept-batch", remedy.group(1))
                    .toTable("c." + table)),
        NOT_A_REPLAY);
  }

  @Test
  void restoredTableFailsUntilCheckpointIsRewound() throws Exception {
    String table = log();
    append(table, "1,1");
    Path backup = backUp(client, table);
    append(table, "2,2");
    drop(table);
    restoreAs(backup, table);

    assertFails(() -> append(table), MISSING);
    assertFails(() -> append(table, "3,3"), MISSING).hasMessageContaining("after batch 0");
    assertThat(rows(table)).containsExactly("1 1");
    deleteEntriesAfter("offsets", 0);
    deleteEntriesAfter("commits", 0);
    append(table);
    assertThat(rows(table)).containsExactly("1 1", "2 2", "3 3");
  }

  @Test
  void checkpointContinuesIntoAnotherTableOnlyIfMissingBatchesAreAccepted() throws Exception {
    append(log(), "1,1");
    String other = log();
    String message = assertFails(() -> append(other, "2,2"), MISSING).actual().getMessage();
    Matcher remedy = Pattern.compile("session's '([^']+)' to '([^']+)'").matcher(message);
    assertThat(remedy.find()).as(message).isTrue();
    spark().conf().set(remedy.group(1), remedy.group(2));
    try {
      append(other);
    } finally {
      spark().conf().unset(remedy.group(1));
    }
    append(other, "3,3");
    assertThat(rows(other)).containsExactly("2 2", "3 3");
  }

  @Test
  void tableRestoredUnderAnotherNameHasItsOwnCommitMarker() throws Exception {
    String table = log();
    append(table, "1,1");
    Path backup = backUp(client, table);
    Path copy = copyCheckpoint();
    append(table, "2,2");
    String restored = restoreAs(backup, newName());

    restoreCheckpoint(copy);
    forgetLastCommit();
    append(restored, "3,3");
    assertThat(rows(restored)).containsExactly("1 1", "2 2", "3 3");

    // The original table also has a batch 1, but not the one that this checkpoint has logged.
    assertFails(() -> append(table, "4,4"), "different batch 1");
    assertThat(rows(table)).containsExactly("1 1", "2 2");
  }

  @Test
  void restoredClusterKeepsSinkCommitMarkersAndRejectsSourceOffsets() throws Exception {
    String table = newName();
    Path backup;
    try (EmbeddedCluster lost =
            EmbeddedCluster.start(
                EmbeddedOptions.defaults(directory.resolve("lost")).withStores(1));
        AsyncClient itsClient = AsyncClient.connect(ClientOptions.of(lost.pdAddress()))) {
      spark().conf().set("spark.sql.catalog.lost", "io.arrowraft.spark.TikvCatalog");
      spark().conf().set("spark.sql.catalog.lost.pd.addresses", lost.pdAddress());
      itsClient.await(itsClient.tables().createTable(counters(table).build()));
      arrive("1,1");
      finish(once(arrivals()).toTable("lost." + table));
      follow("lost." + table);
      backup = backUp(itsClient);
    }
    restoreAll(backup);

    forgetLastCommit();
    append(table, "2,2");
    assertThat(rows(table)).containsExactly("1 1", "2 2");
    assertFails(() -> follow("c." + table), "was written for cluster");
  }

  private void follow(String table) throws Exception {
    finish(
        once(spark().readStream().option("changes.start", "rows").changes(table))
            .option("checkpointLocation", directory.resolve("follower").toString())
            .format("noop")
            .start());
  }

  @Test
  void commitMarkerSurvivesRenameAndTruncateButNotDrop() throws Exception {
    String first = log();
    append(first, "1,1");
    String table = rename(first);
    forgetLastCommit();
    append(table);
    assertThat(rows(table)).containsExactly("1 1");

    spark().sql("TRUNCATE TABLE c." + table);
    forgetLastCommit();
    append(table, "2,2");
    assertThat(rows(table)).containsExactly("2 2");

    drop(table);
    create(counters(table));
    forgetLastCommit();
    assertFails(() -> append(table), MISSING);
  }

  @Test
  @Tag("nightly")
  void commitMarkerSurvivesInsertOverwriteButNotReplaceTable() throws Exception {
    String table = log();
    append(table, "1,1");
    spark().sql("INSERT OVERWRITE c." + table + " VALUES (7, 7)");
    append(table, "2,2");
    assertThat(rows(table)).containsExactly("2 2", "7 7");
    spark().sql("REPLACE TABLE c." + table + " (id BIGINT, n BIGINT)");
    assertFails(() -> append(table, "3,3"), MISSING);
  }

  @Test
  void completeModeRewritesTableThatLacksEarlierBatches() throws Exception {
    arrive("1,1");
    Dataset<Row> sums = arrivals().groupBy("id").sum("n").toDF("id", "n");
    finish(once(sums).outputMode("complete").toTable("c." + log()));
    String other = log();
    arrive("1,2");
    finish(once(sums).outputMode("complete").toTable("c." + other));
    assertThat(rows(other)).containsExactly("1 3");
  }

  private DataStreamWriter<Row> update(Dataset<Row> rows) {
    return once(rows).outputMode("update");
  }

  private Dataset<Row> changesSince(String table, long version) {
    return spark().readStream().option("startingVersion", version).changes("c." + table);
  }

  @Test
  void updateModeKeepsLastVersionOfKeyUpdatedRepeatedlyInOneBatch() throws Exception {
    String source = keyedTable();
    String sink = keyedTable();
    long before = now();
    for (long n = 0; n <= 3; n++) {
      put(source, 1L, n);
    }
    Dataset<Row> after =
        changesSince(source, before).where("_change_type <> 'update_preimage'").select("id", "n");
    finish(update(after).toTable("c." + sink));
    assertThat(rows(sink)).containsExactly("1 3");
  }

  @Test
  @Tag("newest-spark")
  void updateModePreservesCommitOrderThroughWithClause() throws Exception {
    String source = keyedTable();
    String sink = keyedTable();
    changesSince(source, now()).createOrReplaceTempView("feed");
    for (long n = 0; n <= 3; n++) {
      put(source, 1L, n);
    }
    String query =
        "WITH a AS (SELECT id, n FROM feed), b AS (SELECT id + 1, n FROM a) TABLE a UNION ALL TABLE"
            + " b";
    finish(update(spark().sql(query)).toTable("c." + sink));
    assertThat(rows(sink)).containsExactly("1 3", "2 3");
  }

  @Test
  void updateModePreservesCommitOrderThroughUnionJoinAndRepartition() throws Exception {
    List<String> sources = List.of(keyedTable(), keyedTable());
    String sink = create(counters(newName()).primaryKey("id").uniqueIndex("by_n", "n"));
    long before = now();
    for (long n = 0; n < 24; n++) {
      put(sources.get((int) (n % 5 % 2)), n % 4, n);
    }
    // Pre-images are not filtered out: each is superseded by its post-image.
    Dataset<Row> changes =
        changesSince(sources.get(0), before)
            .union(changesSince(sources.get(1), before))
            .select("id", "n")
            .repartition(3)
            .join(spark().range(4), "id")
            .selectExpr("id % 2 AS id", "n");
    finish(update(changes).option("distribution", "none").toTable("x." + sink));
    assertThat(rows(sink)).containsExactly("0 22", "1 23");
  }

  @Test
  void updateModeRejectsUnorderedVersionsUntilSequenceColumnIsNamed() throws Exception {
    String sink = keyedTable();
    arrive("1,2", "2,5");
    arrive("1,3", "2,5");
    arrive("1,1");
    assertFails(() -> finish(update(arrivals()).toTable("c." + sink)), "primary key (1)")
        .hasMessageContaining("stream.sequence-column");
    assertFails(
        () -> finish(once(arrivals()).option("upsert", true).toTable("c." + sink)),
        "primary key (1)");
    assertThat(rows(sink)).isEmpty();

    finish(
        update(arrivals().selectExpr("*", "n * 10 AS position"))
            .option("stream.sequence-column", "position")
            .toTable("c." + sink));
    assertThat(rows(sink)).containsExactly("1 3", "2 5");
  }

  @Test
  void updateModeRejectsStreamThatDoesNotSupplyKey() throws Exception {
    String identity = create(counters(newName()).primaryKey("id").autoIncrement());
    String hidden = create(TableDefinition.named(newName()).column("n", DataType.BIGINT));
    arrive("1,1");
    assertFails(
        () -> finish(update(arrivals().select("n")).toTable("c." + identity)),
        "does not supply primary key column id");
    assertFails(
        () ->
            finish(
                update(arrivals().selectExpr("bigint(NULL) AS id", "n")).toTable("c." + identity)),
        "does not supply primary key column id");
    assertFails(
        () -> finish(update(arrivals().select("n")).toTable("c." + hidden)), "has no primary key");
    assertFails(
        () -> finish(update(arrivals().selectExpr("id / 3 AS id", "n")).toTable("c." + identity)),
        "Cast the column");
    assertThat(rows(identity)).isEmpty();
  }
}

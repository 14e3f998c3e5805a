package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.plans.logical.AppendData;
import org.apache.spark.sql.connector.catalog.Identifier;
import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.connector.catalog.TableCatalog;
import org.apache.spark.sql.connector.catalog.TransactionalCatalogPlugin;
import org.apache.spark.sql.connector.catalog.transactions.Transaction;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.streaming.DataStreamWriter;
import org.apache.spark.sql.streaming.StreamingQuery;
import org.apache.spark.sql.streaming.Trigger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scala.Option;

/** Tests transactions that Spark opens for statements and for streaming micro-batches. */
class SparkTransactionsIT extends GuestTableTestBase {
  @TempDir private Path directory;

  @Test
  @Tag("nightly")
  void eachKindOfStatementCommits() {
    sql("INSERT INTO $x VALUES (5, 50, 'Gent')");
    sql("UPDATE $x SET seat = seat + (SELECT count(*) FROM $x) WHERE id = 1");
    sql("DELETE FROM $x WHERE id = 2");
    sql("MERGE INTO $x t USING $x s ON t.id = s.id + 2 WHEN MATCHED THEN UPDATE SET city = s.city");
    sql("INSERT INTO $x REPLACE WHERE id = 4 VALUES (6, 40, 'Wien')");
    assertGuests("1 15 Oslo", "3 30 Oslo", "5 50 Roma", "6 40 Wien");
  }

  @Test
  @Tag("nightly")
  void createsAndReplacesTablesFromQueries() {
    sql("CREATE TABLE x.party.made AS SELECT id FROM $x");
    sql("INSERT OVERWRITE x.party.made SELECT sum(id) FROM x.party.made");
    sql("REPLACE TABLE x.party.made AS SELECT id, 'a' AS more FROM x.party.made");
    assertThat(texts("SELECT * FROM c.party.made")).containsExactly("10 a");
  }

  @Test
  void failedCommitDoesNotBlockLaterStatements() {
    assertFails("UPDATE $x SET id = 4 WHERE id = 1", "TIKV_KEY_EXISTS", "primary key (4)");
    sql("DELETE FROM $x WHERE id < 3");
    assertGuests("3 30 Roma", "4 40 Roma");
  }

  @Test
  void rowsAreVisibleOnlyAfterSparkCommits() throws Exception {
    try (Transaction aborted = withRow(5);
        Transaction committed = withRow(6)) {
      assertGuests(INITIAL_ROWS);
      aborted.abort();
      committed.commit();
      committed.abort();
      assertThatThrownBy(aborted::commit).isInstanceOf(IllegalStateException.class);
    }
    assertThat(texts("SELECT id FROM $t WHERE id > 4")).containsExactly("6");
  }

  /** Returns an uncommitted transaction that has finished writing one row. */
  private Transaction withRow(long id) throws Exception {
    Transaction transaction =
        ((TransactionalCatalogPlugin) spark().sessionState().catalogManager().catalog("x"))
            .beginTransaction(() -> "row " + id);
    Table table =
        ((TableCatalog) transaction.catalog())
            .loadTable(Identifier.of(new String[] {"party"}, guests.schema().tableName().name()));
    org.apache.spark.sql.classic.Dataset.ofRows(
        (org.apache.spark.sql.classic.SparkSession) spark(),
        AppendData.byPosition(
            DataSourceV2Relation.create(table, Option.empty(), Option.empty()),
            sql("SELECT " + id + ", NULL, 'Gent'").queryExecution().analyzed(),
            scala.collection.immutable.Map$.MODULE$.empty(),
            false));
    return transaction;
  }

  @Test
  void transactionDoesNotReadCachedRows() throws Exception {
    Dataset<Row> cached = spark().table("x." + name).cache();
    assertThat(cached.collectAsList()).hasSize(4);
    client.await(guests.autoCommit().upsert(guests.row(1L, 15L, "Oslo")));
    cached.where("id = 1").selectExpr("5 AS id", "seat + 1 AS seat").writeTo("x." + name).append();
    assertThat(texts("SELECT seat FROM $x WHERE id = 5")).containsExactly("16");
    cached.unpersist();
  }

  @Test
  @Tag("newest-spark")
  void timeTravelSourcesKeepTheirTimestampInTransaction() throws Exception {
    long before = client.await(client.timestamp()).value();
    sql("DELETE FROM $x WHERE id > 0");
    sql("SELECT * FROM $x VERSION AS OF " + before + " WHERE id = 1").writeTo("x." + name).append();
    sql("INSERT INTO $x SELECT * FROM $x VERSION AS OF " + before + " WHERE id = 2");
    sql("SELECT * FROM $x VERSION AS OF " + before).createOrReplaceTempView("past");
    sql("INSERT INTO $x SELECT * FROM past WHERE id = 3");
    sql("SELECT id, seat, city FROM $x CHANGES FROM VERSION " + before + " WHERE id = 4")
        .writeTo("x." + name)
        .append();
    assertGuests(INITIAL_ROWS);
  }

  private void arrive(String file, String... ids) throws IOException {
    Files.write(Files.createDirectories(directory.resolve("in")).resolve(file), List.of(ids));
  }

  private Dataset<Row> arrivals() {
    return spark()
        .readStream()
        .text(directory.resolve("in").toString())
        .selectExpr("int(value) AS id");
  }

  private DataStreamWriter<Row> once(Dataset<Row> rows) {
    return rows.writeStream()
        .option("checkpointLocation", directory.resolve("checkpoint").toString())
        .trigger(Trigger.AvailableNow());
  }

  private static void finish(StreamingQuery query) throws Exception {
    assertThat(query.awaitTermination(120_000)).isTrue();
  }

  /** Simulates a driver crash after the table commit and before the checkpoint commit. */
  private void forgetFirstBatch() throws IOException {
    Files.delete(directory.resolve("checkpoint/commits/0"));
    Files.deleteIfExists(directory.resolve("checkpoint/commits/.0.crc"));
  }

  @Test
  void replayedMicroBatchIsWrittenOnce() throws Exception {
    arrive("a", "5");
    finish(once(arrivals()).toTable("x." + name));
    forgetFirstBatch();
    arrive("b", "6");
    finish(once(arrivals()).format("tikv").option("catalog", "c").start(name));
    assertThat(texts("SELECT * FROM $t WHERE id > 4"))
        .containsExactly("5 null Bern", "6 null Bern");
  }

  @Test
  @Tag("nightly")
  void failedMicroBatchIsWrittenOnRetry() throws Exception {
    arrive("a", "4", "5");
    assertThatThrownBy(() -> finish(once(arrivals()).toTable("c." + name)))
        .hasMessageContaining("primary key (4)");
    assertGuests(INITIAL_ROWS);
    finish(once(arrivals()).option("upsert", true).toTable("c." + name));
    // An upsert keeps the stored values of the columns that the stream omits.
    assertThat(texts("SELECT * FROM $t WHERE id > 3")).containsExactly("4 40 Roma", "5 null Bern");
  }

  private Dataset<Row> counts() {
    return arrivals().groupBy("id").count().selectExpr("id * 100 + count AS seat", "id");
  }

  @Test
  @Tag("nightly")
  void updateModeUpsertsAndKeepsStateAcrossReplay() throws Exception {
    arrive("a", "1", "5");
    finish(once(counts()).outputMode("update").toTable("c." + name));
    forgetFirstBatch();
    arrive("b", "5");
    finish(once(counts()).outputMode("update").toTable("c." + name));
    assertGuests("1 101 Oslo", "2 20 Oslo", "3 30 Roma", "4 40 Roma", "5 502 Bern");
  }

  @Test
  @Tag("nightly")
  void completeModeReplacesAllRows() throws Exception {
    arrive("a", "1", "5");
    finish(once(counts()).outputMode("complete").toTable("x." + name));
    assertGuests("1 101 Bern", "5 501 Bern");
  }

  @Test
  @Tag("nightly")
  void reportsStreamColumnsThatDoNotMatchTable() throws Exception {
    arrive("a", "5");
    assertThatThrownBy(() -> finish(once(arrivals().toDF("seat")).toTable("c." + name)))
        .hasMessageContaining("column id is NOT NULL and has no default value");
    assertThatThrownBy(() -> finish(once(arrivals().toDF("key")).toTable("c." + name)))
        .hasMessageContaining("has no column key");
  }
}

package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.holdenkarau.spark.testing.JavaDataFrameSuiteBase;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.e2e.SharedTestCluster;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.DataType;
import io.arrowraft.testkit.SparkTestDefaults;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import org.apache.spark.SparkConf;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.streaming.StreamingQuery;
import org.apache.spark.sql.streaming.Trigger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests reading a table's changes in batch and streaming queries. */
@ExtendWith(SharedTestCluster.Resolver.class)
@ExtendWith(SparkTestDefaults.class)
class SparkChangesIT extends JavaDataFrameSuiteBase {
  private static final String TABLE = "changed.orders";

  private AsyncClient client;
  private TableHandle orders;

  @Override
  public SparkConf conf() {
    return new SparkConf()
        .setMaster("local[2]")
        .setAppName("changes")
        .set("spark.sql.session.timeZone", "UTC")
        .set("spark.sql.codegen.wholeStage", "false")
        .set("spark.sql.codegen.factoryMode", "NO_CODEGEN")
        .set("spark.sql.catalog.c", "io.arrowraft.spark.TikvCatalog");
  }

  @Override
  public boolean enableHiveSupport() {
    return false;
  }

  @BeforeAll
  @AfterAll
  static void endSession() {
    runAfterClass();
  }

  @BeforeEach
  void open(SharedTestCluster cluster) {
    runBefore();
    spark().conf().set("spark.sql.catalog.c.pd.addresses", cluster.pdAddress());
    client = cluster.client();
    client.await(
        client
            .tables()
            .createTable(
                TableDefinition.named(TABLE)
                    .required("id", DataType.BIGINT)
                    .column("item", DataType.STRING)
                    .primaryKey("id")
                    .build()));
    orders = client.await(client.tables().open(TABLE));
  }

  @AfterEach
  void drop() {
    client.await(client.tables().dropTable(TABLE));
  }

  private long now() {
    return client.await(client.timestamp()).value();
  }

  private void upsert(long id, String item) {
    client.await(orders.autoCommit().upsert(orders.row(id, item)));
  }

  private void delete(long id) {
    client.await(orders.autoCommit().delete(id));
  }

  private List<String> changes(String range) {
    return texts(
        spark()
            .sql(
                "SELECT id, item, _change_type FROM c."
                    + TABLE
                    + " CHANGES "
                    + range
                    + " ORDER BY _commit_version, _change_type DESC"));
  }

  private static List<String> texts(Dataset<Row> rows) {
    return rows.collectAsList().stream().map(row -> row.mkString(" ")).toList();
  }

  @Test
  @Tag("newest-spark")
  void returnsChangesBetweenTwoVersions() {
    upsert(1, "ink");
    long before = now();
    upsert(1, "pen");
    upsert(2, "cup");
    long middle = now();
    delete(1);
    upsert(2, "mug");
    long after = now();
    upsert(3, "later");

    String range = "FROM VERSION " + before + " TO VERSION " + after;
    assertThat(changes(range))
        .containsExactly(
            "1 ink update_preimage",
            "1 pen update_postimage",
            "2 cup insert",
            "1 pen delete",
            "2 cup update_preimage",
            "2 mug update_postimage");
    assertThat(changes("FROM VERSION " + before + " TO VERSION " + middle)).hasSize(3);

    Dataset<Row> net =
        spark()
            .read()
            .option("startingVersion", before)
            .option("endingVersion", after)
            .option("deduplicationMode", "netChanges")
            .option("computeUpdates", true)
            .changes("c." + TABLE);
    assertThat(texts(net.select("id", "item", "_change_type")))
        .containsExactlyInAnyOrder("1 ink delete", "2 mug insert");

    Dataset<Row> all = spark().read().option("startingVersion", before).changes("c." + TABLE);
    List<Row> times = all.selectExpr("_commit_version", "_commit_timestamp").collectAsList();
    assertThat(times)
        .hasSize(7)
        .allSatisfy(
            row ->
                assertThat(((java.sql.Timestamp) row.get(1)).getTime())
                    .isEqualTo(row.getLong(0) >>> 18));
  }

  @Test
  void distinguishesEqualRowsByRowIdInTableWithoutKey() {
    spark().sql("CREATE TABLE c.changed.notes (text STRING)");
    long before = now();
    spark().sql("INSERT INTO c.changed.notes VALUES ('a'), ('a')");
    Dataset<Row> changes =
        spark().read().option("startingVersion", before).changes("c.changed.notes");
    assertThat(texts(changes.select("text", "_change_type")))
        .containsExactly("a insert", "a insert");
    assertThat(changes.select("_row_id").distinct().count()).isEqualTo(2);
    spark().sql("DROP TABLE c.changed.notes");
  }

  @Test
  void rejectsInvalidChangeRangesWithRemedy() {
    upsert(1, "ink");
    long before = now();
    client.await(client.await(client.tables().alter().truncate(TABLE)).done());
    long after = now();
    assertThatThrownBy(() -> changes("FROM VERSION " + before + " TO VERSION " + after))
        .hasMessageContaining("was truncated, replaced or re-created")
        .hasMessageContaining("query the changes from version");
    assertThatThrownBy(() -> changes("FROM VERSION " + after + " TO VERSION " + before))
        .hasMessageContaining("is after the ending version");
    assertThatThrownBy(() -> spark().read().changes("c." + TABLE).collectAsList())
        .hasMessageContaining("startingVersion");
    assertThatThrownBy(() -> changes("FROM VERSION 'x' TO VERSION 5"))
        .hasMessageContaining("a version must be a cluster timestamp");
  }

  /** A copy of the table, which the stream maintains by applying each batch's changes in order. */
  private final TreeMap<Long, String> copy = new TreeMap<>();

  private StreamingQuery follow(Path checkpoint, Trigger trigger) throws Exception {
    return spark()
        .readStream()
        .option("changes.start", "rows")
        .changes("c." + TABLE)
        .writeStream()
        .option("checkpointLocation", checkpoint.toString())
        .trigger(trigger)
        .foreachBatch(
            (Dataset<Row> batch, Long id) -> {
              for (Row row :
                  batch
                      .orderBy("_commit_version", "_change_type")
                      .selectExpr("id", "item", "_change_type")
                      .collectAsList()) {
                switch (row.getString(2)) {
                  case "delete" -> copy.remove(row.getLong(0));
                  case "insert", "update_postimage" -> copy.put(row.getLong(0), row.getString(1));
                  default -> {
                    // ignore update pre-images
                  }
                }
              }
            })
        .start();
  }

  @Test
  void streamStartsWithExistingRowsAndResumesFromCheckpoint(@TempDir Path checkpoint)
      throws Exception {
    upsert(1, "ink");
    upsert(2, "cup");
    delete(2);
    follow(checkpoint, Trigger.AvailableNow()).awaitTermination();
    assertThat(copy).hasToString("{1=ink}");

    upsert(1, "pen");
    upsert(3, "mug");
    follow(checkpoint, Trigger.AvailableNow()).awaitTermination();
    assertThat(copy).hasToString("{1=pen, 3=mug}");

    StreamingQuery running = follow(checkpoint, Trigger.ProcessingTime(0));
    delete(3);
    upsert(4, "jar");
    while (!copy.containsKey(4L) && running.isActive()) {
      running.processAllAvailable();
    }
    running.stop();
    assertThat(copy).hasToString("{1=pen, 4=jar}");
  }
}

package io.arrowraft.e2e.spark;

import static io.arrowraft.testkit.Waiting.awaitCondition;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.embedded.EmbeddedCluster;
import io.arrowraft.embedded.EmbeddedOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.bulk.ImportOptions;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableSchema;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.spark.api.java.JavaFutureAction;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.execution.datasources.v2.BatchScanExec;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests Spark reads of an imported table on a cluster with two voters and a columnar learner. */
class SparkReplicasIT extends SparkClusterTestBase {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final String TABLE = "replicas.texts";
  private static final long ROWS = 30_000;

  private static EmbeddedCluster stores;
  private static AsyncClient client;
  private static TableHandle table;

  @BeforeAll
  static void importIntoClusterWithLearner(@TempDir Path data) {
    stores =
        EmbeddedCluster.start(EmbeddedOptions.defaults(data).withStores(2).withColumnarStores(1));
    client = AsyncClient.connect(ClientOptions.of(stores.pdAddress()));
    awaitCondition(
        "three replicas",
        TIMEOUT,
        () ->
            client
                .await(client.placement().region(Bytes.EMPTY))
                .filter(region -> region.peers().size() < 3)
                .map(String::valueOf));
    TableDefinition texts =
        TableDefinition.named(TABLE)
            .required("id", DataType.BIGINT)
            .required("amount", DataType.BIGINT)
            .required("text", DataType.STRING)
            .primaryKey("id")
            .build();
    table = client.tables().handle(client.await(client.tables().createTable(texts)));
    client.await(
        table
            .bulk()
            .importRows(
                LongStream.range(0, ROWS)
                    .mapToObj(id -> table.row(id, 1L, "a".repeat(200) + id))
                    .iterator(),
                ImportOptions.defaults(),
                done -> {}),
        TIMEOUT);
  }

  @AfterAll
  static void stop() {
    client.close();
    stores.close();
    stores.check();
  }

  @ParameterizedTest
  @CsvSource({"learner, 10, true", "auto, 20, true", "follower, 30, true", "leader, 40, false"})
  void everyReplicaSeesLatestCommit(String replica, long amount, boolean replicaRead) {
    client.await(table.autoCommit().upsert(table.row(7L, amount, "changed")));
    Dataset<Row> sum = texts(replica).selectExpr("sum(amount)");
    assertThat(sum.collectAsList().get(0).getLong(0)).isEqualTo(ROWS - 1 + amount);
    BatchScanExec scan = scansOf(sum).get(0);
    assertThat(metric(scan, "replicaRegions")).isEqualTo(replicaRead ? metric(scan, "regions") : 0);
    assertThat(metric(scan, "freshnessMicros")).isPositive();
  }

  @Test
  void everyReplicaBuildsChunksOfEagerTableAfterImport() {
    TableDefinition definition =
        TableDefinition.named("replicas.eager")
            .required("id", DataType.BIGINT)
            .required("price", DataType.BIGINT)
            .primaryKey("id")
            .properties(Map.of("columnar", "eager"))
            .build();
    TableSchema schema = client.await(client.tables().createTable(definition));
    TableHandle eager = client.tables().handle(schema);
    // Too few rows for a scan to start a build, so the scans that wait below cannot cause one.
    long rows = 1000;
    client.await(
        eager
            .bulk()
            .importRows(
                LongStream.range(0, rows).mapToObj(id -> eager.row(id, 2L)).iterator(),
                ImportOptions.defaults(),
                done -> {}),
        TIMEOUT);

    for (String replica : List.of("leader", "follower", "learner")) {
      Map<String, String> options =
          Map.of(
              "pd.addresses",
              stores.pdAddress(),
              "replica.read",
              replica,
              "freshness.millis",
              "30000");
      awaitCondition(
          "chunks on the " + replica,
          TIMEOUT,
          () -> {
            Dataset<Row> sum = read("replicas.eager", options).selectExpr("sum(price)");
            assertThat(sum.collectAsList().get(0).getLong(0)).isEqualTo(2 * rows);
            return Optional.of(metric(scansOf(sum).get(0), "rowsFromChunks"))
                .filter(fromChunks -> fromChunks != rows)
                .map(fromChunks -> fromChunks + " rows were read from chunks");
          });
    }
  }

  @Test
  void cancellingJobStopsPlansInStores() {
    disableCodegen();
    // This filter keeps a store busy for seconds, during which it has no output to send.
    String slow =
        LongStream.range(0, 200)
            .mapToObj(i -> "contains(text, '" + "a".repeat(50) + "b" + i + "')")
            .collect(Collectors.joining(" AND NOT ", "NOT ", ""));
    set("spark.sql.adaptive.enabled", "false");
    Dataset<Row> sum = texts("learner").where(slow).selectExpr("sum(amount)");
    assertThat(scansOf(sum).get(0).schema().fieldNames()).doesNotContain("text", "amount");
    JavaRDD<Row> planned = sum.javaRDD();
    long before = stores.coprocessorCounters().rowsScanned();

    JavaFutureAction<Long> job = planned.countAsync();
    awaitPlans(true);
    job.cancel(false);
    awaitPlans(false);

    assertThat(stores.coprocessorCounters().rowsScanned() - before).isLessThan(ROWS);
  }

  private static void awaitPlans(boolean any) {
    awaitCondition(
        any ? "a plan to start" : "all plans to finish",
        TIMEOUT,
        () ->
            Optional.of(stores.openPlans())
                .filter(open -> (open > 0) != any)
                .map(open -> open + " are open"));
  }

  private Dataset<Row> texts(String replica) {
    return read(
        TABLE,
        Map.of(
            "pd.addresses",
            stores.pdAddress(),
            "replica.read",
            replica,
            "freshness.millis",
            "30000"));
  }
}

package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.holdenkarau.spark.testing.JavaDataFrameSuiteBase;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.embedded.EmbeddedCluster;
import io.arrowraft.embedded.EmbeddedOptions;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.testkit.SparkTestDefaults;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.api.java.UDF1;
import org.apache.spark.sql.streaming.StreamingQuery;
import org.apache.spark.sql.streaming.Trigger;
import org.apache.spark.sql.types.DataTypes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests queries that run for longer than the GC life time. */
@ExtendWith(SparkTestDefaults.class)
class SparkGarbageCollectionIT extends JavaDataFrameSuiteBase {
  private static final long SECONDS_MAX = 90;

  /**
   * Released when a task starts reading. A static latch works because the tasks run in this JVM.
   */
  private static final CountDownLatch READING = new CountDownLatch(1);

  private static final CountDownLatch MAY_CONTINUE = new CountDownLatch(1);

  @TempDir private Path directory;

  @Override
  public boolean enableHiveSupport() {
    return false;
  }

  @BeforeEach
  void openSession() {
    runBefore();
  }

  @Test
  void safePointPassesQueryTimestampOnlyAfterQueryEnds() throws Exception {
    ExecutorService queries = Executors.newSingleThreadExecutor();
    try (EmbeddedCluster cluster =
            EmbeddedCluster.start(EmbeddedOptions.defaults(directory).withStores(1));
        AsyncClient client = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()))) {
      TableHandle table = OldRows.load(client);
      UDF1<Long, Boolean> slow =
          id -> {
            READING.countDown();
            return MAY_CONTINUE.await(SECONDS_MAX, TimeUnit.SECONDS);
          };
      spark().udf().register("slow", slow, DataTypes.BooleanType);
      // Release the safe point when the query ends, even though the test still references its plan.
      read(cluster, Map.of("hold.seconds.idle", "0")).createOrReplaceTempView("old_rows");
      Dataset<Row> query =
          spark().sql("SELECT max(version), count(*) FROM old_rows WHERE slow(id)");

      Future<Row> result = queries.submit(() -> query.head());
      assertThat(READING.await(SECONDS_MAX, TimeUnit.SECONDS)).isTrue();
      Timestamp read = client.await(client.timestamp());
      OldRows.overwrite(cluster, client, table);

      assertThat(OldRows.safePoint(client)).isLessThan(read.value());
      MAY_CONTINUE.countDown();
      assertThat(result.get(SECONDS_MAX, TimeUnit.SECONDS).mkString(" "))
          .isEqualTo("1 " + OldRows.COUNT);
      OldRows.awaitCollected(client, read);
      cluster.check();
    } finally {
      MAY_CONTINUE.countDown();
      queries.shutdownNow();
    }
  }

  @Test
  void rerunOfDatasetReadsSameSnapshot() throws Exception {
    try (EmbeddedCluster cluster =
            EmbeddedCluster.start(EmbeddedOptions.defaults(directory).withStores(1));
        AsyncClient client = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()))) {
      TableHandle table = OldRows.load(client);
      Dataset<Row> rows = read(cluster, Map.of());
      List<Row> before = rows.collectAsList();

      OldRows.overwrite(cluster, client, table);

      assertThat(rows.collectAsList()).hasSize(OldRows.COUNT).isEqualTo(before);
      assertThat(rows.filter("version = 2").count()).isEqualTo(OldRows.COUNT);
      cluster.check();
    }
  }

  @Test
  void retainedChangesOutliveGcLifetime() throws Exception {
    try (EmbeddedCluster cluster =
            EmbeddedCluster.start(
                EmbeddedOptions.defaults(directory.resolve("cluster"))
                    .withStores(1)
                    .withSetting("gc.poll-interval", "100ms"));
        AsyncClient client = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()))) {
      spark().conf().set("spark.sql.catalog.kept", "io.arrowraft.spark.TikvCatalog");
      spark().conf().set("spark.sql.catalog.kept.pd.addresses", cluster.pdAddress());
      TableHandle table = OldRows.load(client);
      String name = "kept." + OldRows.TABLE;
      String setRetention =
          "ALTER TABLE " + name + " SET TBLPROPERTIES ('changes.retention' = '%s')";
      assertThatThrownBy(() -> spark().sql(setRetention.formatted("soon")))
          .hasMessageContaining("must be a duration");
      spark().sql(setRetention.formatted("1 day"));
      Timestamp start = client.await(client.timestamp());
      OldRows.overwrite(cluster, client, table);
      spark().sql("ALTER TABLE " + name + " ADD COLUMN note STRING");
      OldRows.awaitCollected(client, client.await(client.timestamp()));

      Dataset<Row> changes = spark().read().option("startingVersion", start.value()).changes(name);
      assertThat(changes.filter("version = 1").count()).isEqualTo(OldRows.COUNT);
      StreamingQuery stream =
          spark()
              .readStream()
              .option("startingVersion", start.value())
              .changes(name)
              .writeStream()
              .format("memory")
              .queryName("retained")
              .option("checkpointLocation", directory.resolve("checkpoint").toString())
              .trigger(Trigger.AvailableNow())
              .start();
      assertThat(stream.awaitTermination(TimeUnit.SECONDS.toMillis(SECONDS_MAX))).isTrue();
      assertThat(spark().table("retained").count()).isEqualTo(2 * OldRows.COUNT);
      cluster.check();
    }
  }

  private Dataset<Row> read(EmbeddedCluster cluster, Map<String, String> options) {
    return spark()
        .read()
        .format("tikv")
        .option("pd.addresses", cluster.pdAddress())
        .option("table", OldRows.TABLE)
        .options(options)
        .load();
  }
}

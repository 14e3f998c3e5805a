package io.arrowraft.e2e.spark;

import static io.arrowraft.testkit.Waiting.awaitCondition;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.holdenkarau.spark.testing.JavaDataFrameSuiteBase;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.embedded.EmbeddedCluster;
import io.arrowraft.embedded.EmbeddedOptions;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.testkit.SparkTestDefaults;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.spark.SparkEnv;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.execution.columnar.InMemoryRelation;
import org.apache.spark.storage.RDDBlockId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests cached data whose read timestamp has been garbage collected. */
@ExtendWith(SparkTestDefaults.class)
class SparkExpiredCachesIT extends JavaDataFrameSuiteBase {
  private static final String TABLE = "aging." + OldRows.TABLE;

  private EmbeddedCluster cluster;
  private AsyncClient client;
  private TableHandle table;

  @Override
  public boolean enableHiveSupport() {
    return false;
  }

  @BeforeEach
  void open(@TempDir Path directory) {
    runBefore();
    cluster = EmbeddedCluster.start(EmbeddedOptions.defaults(directory).withStores(1));
    client = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()));
    table = OldRows.load(client);
    client.await(client.split(KeySpace.TRANSACTIONAL, List.of(table.rowKey(OldRows.COUNT / 2L))));
    spark().conf().set("spark.sql.catalog.aging", "io.arrowraft.spark.TikvCatalog");
    spark().conf().set("spark.sql.catalog.aging.pd.addresses", cluster.pdAddress());
    spark().conf().set("spark.sql.catalog.aging.hold.seconds.idle", "0");
    spark().conf().set("spark.sql.catalog.aging.partition.bytes", "1");
    spark().sessionState().catalogManager().reset();
  }

  @AfterEach
  void close() {
    spark().catalog().clearCache();
    client.close();
    cluster.close();
  }

  @Test
  void rebuildsIncompleteCacheAndKeepsCompleteOne() throws Exception {
    cached("renewed").count();
    spark().sql("UPDATE " + TABLE + " SET version = 1 WHERE id = 0");
    cached("whole").count();
    cached("declared");
    cached("shown").head();
    evictOnePartition(cached("evicted"));
    cached("below");
    spark().sql("CACHE LAZY TABLE above AS SELECT id, max(version) version FROM below GROUP BY id");
    cached("twice");
    cached("inner_one");
    spark()
        .sql(
            "CACHE LAZY TABLE outer_one AS SELECT (SELECT max(version) FROM %s) version"
                .formatted(TABLE));

    collectAllVersions();

    assertThat(versionsIn("whole")).isEqualTo("1 1");
    List<String> incomplete =
        List.of(
            "renewed",
            "declared",
            "shown",
            "evicted",
            "above",
            "twice JOIN (SELECT id FROM twice) USING (id)",
            "(SELECT (SELECT max(version) FROM inner_one) version)",
            "outer_one");
    assertThat(incomplete).allSatisfy(rows -> assertThat(versionsIn(rows)).isEqualTo("2 2"));
    client.await(table.autoCommit().upsert(table.row(0L, 3L)));
    assertThat(incomplete)
        .as("cached again")
        .allSatisfy(rows -> assertThat(versionsIn(rows)).isEqualTo("2 2"));
  }

  @Test
  @Tag("nightly")
  void cacheOfGarbageCollectedVersionDoesNotFailLaterUpdate() throws Exception {
    String past = TABLE + " VERSION AS OF " + client.await(client.timestamp()).value();
    String both = "SELECT now.version FROM " + TABLE + " now JOIN " + past + " USING (id)";
    Dataset<Row> cached = spark().sql(both).cache();
    cached.count();

    collectAllVersions();
    awaitCondition(
        "stores to learn of the safe point",
        OldRows.TIMEOUT,
        () ->
            catchThrowable(() -> spark().sql(both)) == null
                ? Optional.of("the old version is still readable")
                : Optional.empty());
    spark().sql("UPDATE " + TABLE + " SET version = version + 1");

    assertThat(versionsIn(TABLE)).isEqualTo("3 3");
    assertThatThrownBy(() -> cached.select("*").collect())
        .as("the stale cache is gone")
        .hasStackTraceContaining("safe point");
    assertThatThrownBy(() -> spark().sql(both)).hasMessageContaining("safe point");
  }

  private void collectAllVersions() throws Exception {
    Timestamp now = client.await(client.timestamp());
    OldRows.overwrite(cluster, client, table);
    OldRows.awaitCollected(client, now);
  }

  /** Caches all rows as a view, using a plan that differs from those of all other caches. */
  private Dataset<Row> cached(String name) {
    Dataset<Row> rows = spark().table(TABLE).filter("id <> -" + (name.hashCode() >>> 1)).cache();
    rows.createOrReplaceTempView(name);
    return rows;
  }

  private static void evictOnePartition(Dataset<Row> rows) {
    rows.count();
    InMemoryRelation cache = (InMemoryRelation) rows.queryExecution().withCachedData();
    int parts = cache.cacheBuilder().cachedColumnBuffers().id();
    SparkEnv.get().blockManager().removeBlock(new RDDBlockId(parts, 1), true);
  }

  private String versionsIn(String rows) {
    return spark().sql("SELECT min(version), max(version) FROM " + rows).head().mkString(" ");
  }
}

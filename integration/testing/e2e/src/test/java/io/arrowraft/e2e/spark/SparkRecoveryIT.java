package io.arrowraft.e2e.spark;

import static io.arrowraft.testkit.Waiting.awaitCondition;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.backup.Backup;
import io.arrowraft.backup.job.BackupListener;
import io.arrowraft.backup.job.BackupOptions;
import io.arrowraft.backup.job.RowFormat;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.recovery.CounterRepair;
import io.arrowraft.client.Database;
import io.arrowraft.embedded.EmbeddedCluster;
import io.arrowraft.embedded.EmbeddedOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.PeerRole;
import io.arrowraft.table.TableName;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.streaming.StreamingQuery;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Uses a cluster after a real unsafe recovery, and while its timestamps are ahead of its clock. */
@Tag("nightly")
class SparkRecoveryIT extends StreamingTestBase {
  private static final String RECOVERY = "admin/unsafe/remove-failed-stores";
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final HttpClient http = HttpClient.newHttpClient();
  private final SoftAssertions softly = new SoftAssertions();

  @Test
  void failsStreamsAndAmbiguousTimesButServesLargeColumnIds() throws Exception {
    AsyncClient shared = client;
    EmbeddedOptions options =
        EmbeddedOptions.defaults(directory.resolve("cluster"))
            .withSetting("raftstore.pd-store-heartbeat-tick-interval", "200ms")
            .withSetting("schedule.store-disconnect-time", "2s");
    long before;
    long failed;
    try (EmbeddedCluster cluster = EmbeddedCluster.start(options.withStores(2));
        AsyncClient own = AsyncClient.connect(cluster.clientOptions())) {
      connect("healthy", cluster, own);
      put(create(counters("shop.t").primaryKey("id")), 1L, 10L);
      before = now();
      finish(copy("healthy"));
      awaitCondition(
          "two voters",
          TIMEOUT,
          () -> hasTwoVoters() ? Optional.empty() : Optional.of("one voter"));
      failed =
          own.await(own.placement().stores()).stream()
              .filter(store -> store.meta().getAddress().equals(cluster.storeAddresses().get(1)))
              .findFirst()
              .orElseThrow()
              .meta()
              .getId();
    }
    try (EmbeddedCluster cluster = EmbeddedCluster.start(options.withStores(1));
        AsyncClient own = AsyncClient.connect(cluster.clientOptions())) {
      connect("r", cluster, own);
      awaitCondition(
          "the recovery",
          TIMEOUT,
          () -> lacking("accepted", cluster, RECOVERY, "{\"stores\":[" + failed + "]}"));
      awaitCondition(
          "its end", TIMEOUT, () -> lacking("\"finished\"", cluster, RECOVERY + "/show", ""));
      assertThat(
              new CounterRepair(own.transactions(), own.tables().records(), own::await)
                  .run(table -> {}))
          .isTrue();

      softly.assertThatThrownBy(() -> finish(copy("r"))).hasMessageContaining("unsafe recovery");
      softly
          .assertThatThrownBy(() -> sql("SELECT * FROM r.shop.t CHANGES FROM VERSION " + before))
          .hasMessageContaining("Rebuild the destination");
      readsAndWritesColumnsWithLargeIds(shared);
      rejectsTimesWhileTimestampsAreAhead(cluster);
      softly.assertAll();
      cluster.check();
    }
  }

  private void readsAndWritesColumnsWithLargeIds(AsyncClient other) throws Exception {
    sql("ALTER TABLE r.shop.t ADD COLUMNS (m BIGINT DEFAULT 3, s STRUCT<x: INT>, w STRING)");
    sql("CREATE INDEX by_w ON r.shop.t (w)");
    assertThat(open("shop.t").schema().column("m").orElseThrow().id()).isGreaterThan(1L << 27);
    long start = now();
    sql("INSERT INTO r.shop.t SELECT id, 1, 2, struct(4), concat('w', id) FROM range(2, 5001)");
    String sums = "SELECT sum(m), sum(s.x), count(w) FROM ";
    assertThat(sql(sums + "r.shop.t")).containsExactly("10001 19996 4999");

    assertThat(sql("CALL r.system.warm('shop.t')").get(0)).endsWith(" 5000 5000");
    sql("UPDATE r.shop.t SET m = 9, s = NULL WHERE w = 'w7'");
    Dataset<Row> query = spark().sql(sums + "r.shop.t");
    assertThat(texts(query)).containsExactly("10008 19992 4999");
    assertThat(
            SparkClusterTestBase.metric(
                SparkClusterTestBase.scansOf(query).get(0), "rowsFromChunks"))
        .isPositive();
    assertThat(
            sql(
                "SELECT _change_type, m, s.x FROM r.shop.t CHANGES FROM VERSION %d WHERE id = 7"
                    .formatted(start)))
        .containsExactly("insert 2 4", "update_postimage 9 null", "update_preimage 2 4");
    checkpoint = directory.resolve("new-checkpoint");
    finish(copy("r"));

    AsyncClient recovered = client;
    client = other;
    for (RowFormat format : RowFormat.values()) {
      Path backup = directory.resolve(format.name());
      BackupOptions options =
          BackupOptions.defaults()
              .withFormat(format)
              .withTables(List.of(TableName.parse("shop.t")));
      Backup.run(recovered, backup, options, BackupListener.SILENT);
      String copy = "c." + restoreAs(backup, newName());
      assertThat(sql(sums + copy)).containsExactly("10008 19992 4999");
      assertThat(sql("SELECT id, m FROM " + copy + " WHERE w = 'w7'")).containsExactly("7 9");
    }
    client = recovered;
  }

  private void rejectsTimesWhileTimestampsAreAhead(EmbeddedCluster cluster) {
    Timestamp ahead = Timestamp.of(new Timestamp(now()).physicalMillis() + 200_000, 0);
    assertThat(lacking("now start", cluster, "admin/reset-ts", "{\"tso\":\"" + ahead + "\"}"))
        .isEmpty();
    put("shop.t", 0L, 0L);
    Instant time = Instant.now();
    String error = "run ahead of its clock";

    for (String statement :
        List.of(
            "CALL r.system.restore_table('shop.t', TIMESTAMP '%s', 'shop.restored')",
            "SELECT * FROM r.shop.t TIMESTAMP AS OF '%s'",
            "SELECT * FROM r.shop.t CHANGES FROM TIMESTAMP '%s'")) {
      softly.assertThatThrownBy(() -> sql(statement.formatted(time))).hasMessageContaining(error);
    }
    checkpoint = directory.resolve("timed-checkpoint");
    Dataset<Row> stream =
        spark().readStream().option("startingTimestamp", time.toString()).table("r.shop.t");
    softly
        .assertThatThrownBy(() -> finish(once(stream).format("noop").start()))
        .hasMessageContaining(error);
    try (Database database = cluster.connect()) {
      softly.assertThatThrownBy(() -> database.snapshotAt(time)).hasMessageContaining(error);
    }
  }

  /** Spark caches catalogs, so each start of the cluster needs a new name. */
  private void connect(String catalog, EmbeddedCluster cluster, AsyncClient own) {
    spark().conf().set("spark.sql.catalog." + catalog, "io.arrowraft.spark.TikvCatalog");
    spark().conf().set("spark.sql.catalog." + catalog + ".pd.addresses", cluster.pdAddress());
    client = own;
  }

  private StreamingQuery copy(String catalog) throws Exception {
    return once(spark().readStream().table(catalog + ".shop.t")).format("noop").start();
  }

  private List<String> sql(String statement) {
    return texts(spark().sql(statement));
  }

  private boolean hasTwoVoters() {
    return client.await(client.placement().scanRegions(Bytes.EMPTY, Bytes.EMPTY, 100)).stream()
        .allMatch(
            region ->
                region.peers().stream().map(Peer::getRole).filter(PeerRole.Voter::equals).count()
                    == 2);
  }

  /** Calls the HTTP API, and returns the response unless it contains the expected text. */
  private Optional<String> lacking(
      String expected, EmbeddedCluster cluster, String path, String body) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + cluster.pdAddress() + "/pd/api/v1/" + path))
            .method(body.isEmpty() ? "GET" : "POST", HttpRequest.BodyPublishers.ofString(body))
            .build();
    String response = http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join().body();
    return Optional.of(response).filter(text -> !text.contains(expected));
  }
}

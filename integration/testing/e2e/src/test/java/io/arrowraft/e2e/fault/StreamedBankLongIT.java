package io.arrowraft.e2e.fault;

import static io.arrowraft.testkit.Waiting.awaitCondition;
import static org.assertj.core.api.Assertions.assertThat;

import com.holdenkarau.spark.testing.JavaDataFrameSuiteBase;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.OutcomeUnknownException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.pd.client.PdRegion;
import io.arrowraft.proto.metapb.PeerRole;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.StoredRow;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.DataType;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.spark.SparkConf;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.streaming.StreamingQuery;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Maintains a copy of a bank table with a Spark change stream while regions split, leaders change
 * and stores are killed. The copy sums the changes, so a lost or duplicated change leaves a
 * permanent difference.
 */
@Tag("nightly")
class StreamedBankLongIT extends JavaDataFrameSuiteBase {
  private static final int ACCOUNTS = 40;
  private static final long OPENING = 100;
  private static final String STORE_JVM =
      "-Xmx512m -XX:MaxDirectMemorySize=256m -XX:TieredStopAtLevel=1";
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final AtomicLong transfers = new AtomicLong();
  private final AtomicLong unknown = new AtomicLong();
  private final Set<Long> compared = new TreeSet<>();
  private final CountDownLatch closed = new CountDownLatch(1);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path data;

  private AsyncClient client;
  private TableHandle accounts;
  private TableHandle copy;
  private StreamingQuery stream;

  @Override
  public SparkConf conf() {
    return new SparkConf()
        .setMaster("local[2,4]")
        .setAppName("bank")
        .set("spark.driver.host", "127.0.0.1")
        .set("spark.ui.enabled", "false")
        .set("spark.sql.shuffle.partitions", "2")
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

  @Test
  void streamedCopyMatchesSourceAtEveryVersion() throws Exception {
    runBefore();
    ExecutorService teller = Executors.newSingleThreadExecutor();
    try (FaultCluster cluster =
            FaultCluster.start(
                data, 3, FaultCluster.Options.of(Optional.empty(), 3).withStoreJvm(STORE_JVM));
        AsyncClient connected = cluster.connect()) {
      client = connected;
      spark().conf().set("spark.sql.catalog.c.pd.addresses", cluster.pdAddress());
      openBank();
      Future<?> transferTask =
          teller.submit(
              () -> {
                transferUntilClosed();
                return null;
              });
      follow();
      for (int round = 0; round < 3; round++) {
        long account = 10L * (round + 1);
        client.await(
            client.split(
                KeySpace.TRANSACTIONAL, List.of(accounts.rowKey(account), copy.rowKey(account))));
        catchUp(transferTask);
        moveLeaders(cluster);
        ServerNode victim = cluster.stores().get(round);
        victim.kill();
        catchUp(transferTask);
        victim.start().awaitReady();
        if (round == 1) {
          stream.stop();
          follow();
        }
      }
      closed.countDown();
      transferTask.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      Map<Object, Object> last = balances(rows(accounts, client.await(client.snapshot())));
      awaitCondition(
          "the last transfer in the copy",
          TIMEOUT,
          () -> {
            long version = compare();
            return bankAt(version).equals(last) ? Optional.empty() : Optional.of("at " + version);
          });
      stream.stop();
      System.out.printf(
          "%s transfers, %s of unknown outcome, %d versions compared%n",
          transfers, unknown, compared.size());
    } finally {
      closed.countDown();
      teller.shutdownNow();
    }
  }

  private void openBank() {
    awaitCondition(
        "three voters",
        TIMEOUT,
        () ->
            regions().stream()
                .filter(
                    region ->
                        region.meta().getPeersList().stream()
                                .filter(peer -> peer.getRole() == PeerRole.Voter)
                                .count()
                            < 3)
                .findAny()
                .map(String::valueOf));
    accounts = create(TableDefinition.named("bank.accounts"));
    copy = create(TableDefinition.named("bank.copy").required("version", DataType.BIGINT));
    List<Row> opened =
        LongStream.range(0, ACCOUNTS).mapToObj(id -> accounts.row(id, OPENING)).toList();
    client.transact(transaction -> client.await(accounts.insertAll(transaction, opened)));
  }

  private TableHandle create(TableDefinition.Builder table) {
    table.required("id", DataType.BIGINT).required("balance", DataType.BIGINT).primaryKey("id");
    return client.tables().handle(client.await(client.tables().createTable(table.build())));
  }

  private void transferUntilClosed() throws InterruptedException {
    Random random = new Random(1);
    while (!closed.await(30, TimeUnit.MILLISECONDS)) {
      long from = random.nextInt(ACCOUNTS);
      long to = (from + 1 + random.nextInt(ACCOUNTS - 1)) % ACCOUNTS;
      try {
        client.transact(
            transaction -> {
              move(transaction, from, to, random.nextInt(8) == 0);
              return null;
            });
        transfers.incrementAndGet();
      } catch (OutcomeUnknownException unknownOutcome) {
        unknown.incrementAndGet();
      }
    }
  }

  /**
   * Transfers money between two accounts. If {@code closes} is set, moves the whole balance and
   * deletes the source account; otherwise moves half. The target account is created if necessary.
   */
  private void move(OptimisticTransaction transaction, long from, long to, boolean closes) {
    long had = balance(transaction, from);
    long amount = closes ? had : had / 2 + 1;
    if (closes) {
      client.await(accounts.delete(transaction, from));
    } else {
      client.await(accounts.upsert(transaction, accounts.row(from, had - amount)));
    }
    client.await(accounts.upsert(transaction, accounts.row(to, balance(transaction, to) + amount)));
  }

  private long balance(OptimisticTransaction transaction, long id) {
    return client
        .await(accounts.get(transaction, id))
        .map(row -> (Long) row.get("balance"))
        .orElse(0L);
  }

  private void follow() throws Exception {
    stream =
        spark()
            .readStream()
            .option("changes.start", "rows")
            .changes("c.bank.accounts")
            .groupBy("id")
            .agg(
                functions
                    .expr(
                        "sum(if(_change_type IN ('delete', 'update_preimage'), -balance, balance))")
                    .as("balance"),
                functions.max("_commit_version").as("version"))
            .writeStream()
            .outputMode("update")
            .option("checkpointLocation", data.resolve("checkpoint").toString())
            .toTable("c.bank.copy");
  }

  private List<PdRegion> regions() {
    return client.await(client.placement().scanRegions(Bytes.EMPTY, Bytes.EMPTY, 100));
  }

  /**
   * Requests leader transfers until one succeeds. A request is rejected if its region already has
   * an operator.
   */
  private void moveLeaders(FaultCluster cluster) {
    List<PdRegion> before =
        regions().stream().filter(region -> region.leader().isPresent()).toList();
    HttpClient http = HttpClient.newHttpClient();
    URI operators = URI.create("http://" + cluster.pdAddress() + "/pd/api/v1/operators");
    awaitCondition(
        "another leader",
        TIMEOUT,
        () -> {
          List<String> responses = new ArrayList<>();
          for (PdRegion region : before) {
            long store =
                region.meta().getPeersList().stream()
                    .mapToLong(peer -> peer.getStoreId())
                    .filter(id -> id != region.leader().orElseThrow().getStoreId())
                    .findFirst()
                    .orElseThrow();
            String body =
                "{\"name\":\"transfer-leader\",\"region_id\":%d,\"to_store_id\":%d}"
                    .formatted(region.meta().getId(), store);
            HttpRequest request =
                HttpRequest.newBuilder(operators)
                    .POST(HttpRequest.BodyPublishers.ofString(body))
                    .build();
            responses.add(
                client.await(http.sendAsync(request, HttpResponse.BodyHandlers.ofString())).body());
          }
          return regions().containsAll(before)
              ? Optional.of(responses.toString())
              : Optional.empty();
        });
  }

  /**
   * Compares the tables repeatedly until the copy includes a transfer that committed after this
   * call.
   */
  private void catchUp(Future<?> transferTask) throws Exception {
    long now = client.await(client.timestamp()).value();
    awaitCondition(
        "the copy to catch up",
        TIMEOUT,
        () ->
            transferTask.isDone() || compare() > now
                ? Optional.empty()
                : Optional.of(stream.status().toString()));
    if (transferTask.isDone()) {
      transferTask.get();
    }
  }

  /**
   * Checks that the copy equals the source at the copy's version. Returns that version, or 0 if the
   * copy is empty.
   */
  private long compare() {
    if (stream.exception().isDefined()) {
      throw new AssertionError("the stream has failed", stream.exception().get());
    }
    List<Row> rows = rows(copy, client.await(client.snapshot()));
    long version = rows.stream().mapToLong(row -> (Long) row.get("version")).max().orElse(0);
    if (version > 0) {
      assertThat(balances(rows)).as("at version %d", version).isEqualTo(bankAt(version));
      assertThat(rows.stream().mapToLong(row -> (Long) row.get("balance")).sum())
          .isEqualTo(ACCOUNTS * OPENING);
      compared.add(version);
    }
    return version;
  }

  private Map<Object, Object> bankAt(long version) {
    return balances(rows(accounts, client.snapshotAt(new Timestamp(version))));
  }

  private List<Row> rows(TableHandle table, SnapshotReader snapshot) {
    return client.await(table.scan(snapshot, RowQuery.all(), 2 * ACCOUNTS)).rows().stream()
        .map(StoredRow::row)
        .toList();
  }

  /**
   * Returns the non-zero balances by account id, so that a closed account compares equal to one
   * with a zero balance.
   */
  private static Map<Object, Object> balances(List<Row> rows) {
    return rows.stream()
        .filter(row -> !row.get("balance").equals(0L))
        .collect(Collectors.toMap(row -> row.get("id"), row -> row.get("balance")));
  }
}

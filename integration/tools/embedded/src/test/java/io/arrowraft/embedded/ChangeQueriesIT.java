package io.arrowraft.embedded;

import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.keyvalue.ChangePage;
import io.arrowraft.kv.keyvalue.ChangeRange;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.region.RegionRequest;
import io.arrowraft.proto.kvrpcpb.MvccGetByKeyRequest;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.table.ChangeRetention;
import io.arrowraft.table.DataType;
import io.arrowraft.table.row.TableKeys;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests change queries over many regions, and below the GC safe point. */
class ChangeQueriesIT {
  private static final int STORES = 3;

  private final MeterRegistry meters = new SimpleMeterRegistry();
  @TempDir private Path directory;
  private EmbeddedCluster cluster;
  private AsyncClient client;

  private void start() {
    cluster =
        EmbeddedCluster.start(
            EmbeddedOptions.defaults(directory)
                .withStores(STORES)
                .withSetting("gc.poll-interval", "100ms"));
    client = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()), meters);
  }

  @AfterEach
  void stop() {
    client.close();
    cluster.check();
    cluster.close();
  }

  @Test
  void readsAllRegionsOfAStoreWithOneRequestAndLetsThemHibernate() {
    start();
    TableHandle table = create("shop.orders", Optional.empty());
    split(table, LongStream.range(1, 60).map(region -> 10 * region));
    put(table, 0, LongStream.range(0, 600));
    Timestamp before = now();

    put(table, 1, LongStream.of(5));
    put(table, 1, LongStream.of(301));
    put(table, 2, LongStream.of(301));
    put(table, 1, LongStream.of(599));

    // A region needs its own request after its leader has moved, as leaders do after a split.
    await("one request for each store")
        .until(
            () -> {
              double earlier = requests();
              assertThat(changes(table, before)).containsExactly(5L, 301L, 301L, 599L);
              return requests() - earlier <= 1 + STORES;
            });

    // Polling lets all regions but the first hibernate, and then needs a second round of requests.
    await("hibernation")
        .until(
            () -> {
              assertThat(changes(table, before)).containsExactly(5L, 301L, 301L, 599L);
              return cluster.awakeReplicas() <= 30;
            });
    put(table, 3, LongStream.of(302));
    assertThat(changes(table, before)).containsExactly(5L, 301L, 301L, 302L, 599L);
  }

  @Test
  void tableRetainsItsChangesAcrossSplitAndRestartWhileOthersAreCollected() {
    start();
    TableHandle kept = create("shop.kept", Optional.of("1 day"));
    TableHandle other = create("shop.other", Optional.empty());
    Timestamp before = now();
    for (long version = 0; version < 2; version++) {
      put(kept, version, LongStream.of(1, 2));
      put(other, version, LongStream.of(1, 2));
    }

    collect(other, before);
    split(kept, LongStream.of(2));
    put(kept, 2, LongStream.of(2));
    Timestamp later = now();
    collect(other, later);
    stop();
    start();

    assertThat(changes(kept, before)).containsExactly(1L, 1L, 2L, 2L, 2L);
    assertThatThrownBy(() -> changes(other, before))
        .isInstanceOfSatisfying(
            ArrowraftException.class,
            failure -> assertThat(failure.code()).isEqualTo(ErrorCode.TIMESTAMP_TOO_OLD));
  }

  /** Prints the figures of decision record 0069. */
  @Test
  @Tag("nightly")
  void costAtAThousandRegions() {
    start();
    TableHandle table = create("shop.large", Optional.empty());
    LongStream.range(0, 100)
        .forEach(
            batch ->
                client.await(
                    table
                        .autoCommit()
                        .insertAll(
                            LongStream.range(2_000 * batch, 2_000 * (batch + 1))
                                .mapToObj(id -> table.row(id, 0L))
                                .toList())));
    LongStream.range(0, 10)
        .forEach(
            part ->
                split(
                    table,
                    LongStream.range(100 * part, 100 * (part + 1))
                        .map(region -> 200 * region + 1)));
    Timestamp before = now();
    put(table, 1, LongStream.range(0, 10).map(row -> 20_000 * row));
    stop();
    start();
    Duration interval = Duration.ofSeconds(15);
    await("hibernation", Duration.ofMinutes(3).plus(interval))
        .pollDelay(interval)
        .pollInterval(interval)
        .until(() -> cluster.awakeReplicas() <= 30);

    report("no query", 20, () -> LockSupport.parkNanos(Duration.ofSeconds(1).toNanos()));
    report("first query", 1, () -> assertThat(changes(table, before)).hasSize(10));
    report("warm-up", 200, () -> changes(table, before));
    double requests = requests();
    report("later query", 100, () -> assertThat(changes(table, before)).hasSize(10));
    assertThat(requests() - requests).isLessThan(100 * 100);
    report(
        "one query per second",
        20,
        () -> {
          changes(table, before);
          LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
        });
  }

  private void report(String name, int runs, Runnable run) {
    Duration cpu = processCpu();
    double requests = requests();
    long nanos = System.nanoTime();
    IntStream.range(0, runs).forEach(i -> run.run());
    System.out.printf(
        "%s: %d ms, %d ms of CPU time, %.1f requests%n",
        name,
        (System.nanoTime() - nanos) / 1_000_000 / runs,
        processCpu().minus(cpu).toMillis() / runs,
        (requests() - requests) / runs);
  }

  private static Duration processCpu() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
  }

  /** Advances the safe point, and waits until the leaders have collected a table. */
  private void collect(TableHandle table, Timestamp passed) {
    client.await(client.placement().advanceGcSafePoint(now()));
    await("garbage collection")
        .pollInterval(Duration.ofMillis(100))
        .until(() -> versions(table) <= 1 && !isReadable(table, passed));
  }

  private int versions(TableHandle table) {
    Bytes key = Bytes.wrap(TableKeys.rowKey(table.schema().tableId(), 1));
    return client
        .await(
            client
                .transactions()
                .call(
                    key,
                    new RegionRequest<>(
                        RpcMethods.of(TikvGrpc.getMvccGetByKeyMethod()),
                        context ->
                            MvccGetByKeyRequest.newBuilder()
                                .setContext(context)
                                .setKey(ByteString.copyFrom(key.unsafeArray()))
                                .build(),
                        response ->
                            response.hasRegionError()
                                ? Optional.of(response.getRegionError())
                                : Optional.empty())))
        .getInfo()
        .getWritesCount();
  }

  private boolean isReadable(TableHandle table, Timestamp after) {
    try {
      changes(table, after);
      return true;
    } catch (ArrowraftException rejected) {
      assertThat(rejected.code()).isEqualTo(ErrorCode.TIMESTAMP_TOO_OLD);
      return false;
    }
  }

  private TableHandle create(String name, Optional<String> retention) {
    TableDefinition.Builder table =
        TableDefinition.named(name)
            .required("id", DataType.BIGINT)
            .required("version", DataType.BIGINT)
            .primaryKey("id");
    retention.ifPresent(period -> table.properties(Map.of(ChangeRetention.PROPERTY, period)));
    client.await(client.tables().createTable(table.build()));
    return client.await(client.tables().open(name));
  }

  private void split(TableHandle table, LongStream ids) {
    client.await(
        client.split(
            KeySpace.TRANSACTIONAL,
            ids.mapToObj(id -> Bytes.wrap(TableKeys.rowKey(table.schema().tableId(), id)))
                .toList()));
  }

  private void put(TableHandle table, long version, LongStream ids) {
    List<Long> all = ids.boxed().toList();
    client.transact(
        transaction -> {
          all.forEach(id -> client.await(table.upsert(transaction, table.row(id, version))));
          return null;
        });
  }

  private Timestamp now() {
    return client.await(client.timestamp());
  }

  private double requests() {
    return meters.counter("arrowraft_client_requests_total", "method", "ScanChanges").count();
  }

  /** Returns the id of the row of each change. */
  private List<Long> changes(TableHandle table, Timestamp after) {
    KeyRange rows = TableKeys.tableRange(table.schema().tableId());
    List<Long> ids = new ArrayList<>();
    Optional<ChangeRange> left =
        Optional.of(ChangeRange.of(rows.start(), rows.end(), after, now()));
    while (left.isPresent()) {
      ChangePage page = client.await(client.transactions().changes(left.get()));
      page.changes().forEach(change -> ids.add(TableKeys.handleOf(change.key().unsafeArray())));
      left = page.rest();
    }
    return ids;
  }
}

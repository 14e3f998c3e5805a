package io.arrowraft.catalog;

import static io.arrowraft.catalog.SchemaChangeFixture.assertFails;
import static io.arrowraft.catalog.SchemaChangeFixture.person;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.arrowraft.catalog.stage.StageWriter;
import io.arrowraft.catalog.stage.TableStage;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.client.options.Timeouts;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.fake.FakeCluster;
import io.arrowraft.kv.fake.FakeCluster.Fault;
import io.arrowraft.kv.fake.VirtualWorld;
import io.arrowraft.kv.txn.DistributedTransaction;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.TaskWriteSet;
import io.arrowraft.proto.kvrpcpb.BatchGetRequest;
import io.arrowraft.proto.kvrpcpb.CommandPri;
import io.arrowraft.proto.kvrpcpb.CommitRequest;
import io.arrowraft.proto.kvrpcpb.FlushRequest;
import io.arrowraft.proto.kvrpcpb.PrewriteRequest;
import io.arrowraft.proto.kvrpcpb.ResolveLockRequest;
import io.arrowraft.proto.kvrpcpb.TxnHeartBeatRequest;
import io.arrowraft.rows.LoadOptions;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.TableHandle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests batch writes to stores that stay overloaded for minutes of simulated time. */
class OverloadTest {
  private static final int ROWS = 3_000;
  private static final Duration OVERLOAD = Duration.ofMinutes(5);
  private static final ClientOptions OPTIONS = ClientOptions.of(FakeCluster.PD_ADDRESS);

  private final SchemaChangeFixture fixture = new SchemaChangeFixture();
  private final VirtualWorld world = fixture.world;
  private final FakeCluster cluster = fixture.cluster;
  private final TableHandle people = fixture.people(0);

  private static List<Row> rows() {
    return LongStream.rangeClosed(1, ROWS).mapToObj(id -> person(id, "m" + id, "Ulm")).toList();
  }

  private DistributedTransaction begin(AsyncClient client) {
    DistributedTransaction all =
        world.await(
            client.beginDistributed(
                world.await(client.timestamp()),
                1,
                List.of(SchemaChangeFixture.keysOf(people.schema().tableId()))));
    all.keepAlive();
    return all;
  }

  private CompletableFuture<Void> write(DistributedTransaction all) {
    return all.writeSet(0, 1).thenCompose(this::write);
  }

  private CompletableFuture<Void> write(TaskWriteSet writeSet) {
    OptimisticTransaction part = writeSet.part();
    return people
        .insertAll(part, rows())
        .thenCompose(buffered -> writeSet.prewrite(part))
        .thenCompose(sent -> writeSet.finish());
  }

  /**
   * Asserts that the work is still pending after a long overload, and returns its result once the
   * stores recover.
   */
  private <T> T surviveOverload(Predicate<Message> rejected, CompletableFuture<T> work) {
    cluster.busyFor(rejected);
    world.advance(OVERLOAD);
    assertThat(work).isNotDone();
    cluster.busyFor(request -> false);
    return world.await(work);
  }

  private void assertAllRowsAreThere() {
    assertThat(world.await(people.scan(fixture.snapshot(), RowQuery.all(), 2 * ROWS)).rows())
        .hasSize(ROWS);
  }

  private static boolean carriesRows(Message request) {
    return request instanceof FlushRequest flush && flush.getMutations(0).getKey().byteAt(0) == 't';
  }

  @Test
  void survivesOverloadInEveryPhaseOfDistributedTransaction() {
    DistributedTransaction all = begin(fixture.client);
    surviveOverload(FlushRequest.class::isInstance, write(all));
    CompletableFuture<Timestamp> committed = all.commit();
    cluster.busyFor(request -> request instanceof CommitRequest);
    world.advance(OVERLOAD);
    cluster.busyFor(request -> request instanceof ResolveLockRequest);
    world.await(committed);
    surviveOverload(ResolveLockRequest.class::isInstance, fixture.client.transactions().idle());
    assertThat(cluster.locks()).isZero();
    assertAllRowsAreThere();
  }

  @Test
  void locksStayAliveWhileOnlyHighPriorityWritesAreAdmitted() {
    DistributedTransaction all = begin(fixture.client);
    world.await(write(all));
    cluster.busyFor(
        request ->
            request instanceof TxnHeartBeatRequest beat
                && beat.getContext().getPriority() != CommandPri.High);
    world.advance(OVERLOAD);
    // This reader would roll an expired transaction back.
    assertThat(world.await(people.scan(fixture.snapshot(), RowQuery.all(), 1)).rows()).isEmpty();
    world.await(all.commit());
    assertAllRowsAreThere();
  }

  @Test
  void shrinksRequestsUnderOverloadAndGrowsThemAfterwards() {
    DistributedTransaction all = begin(fixture.client);
    List<Integer> accepted = new ArrayList<>();
    cluster.busyFor(
        request -> {
          int rows = carriesRows(request) ? ((FlushRequest) request).getMutationsCount() : 0;
          boolean rejected = accepted.size() < 5 && rows > 40;
          if (rows > 0 && !rejected) {
            accepted.add(rows);
          }
          return rejected;
        });
    world.await(write(all));
    world.await(all.commit());
    assertAllRowsAreThere();
    assertThat(accepted).anyMatch(rows -> rows > 200);
  }

  @Test
  void sendsOneRequestAtATimeToOverloadedStore() {
    fixture.splitAt(people, LongStream.range(1, 30).map(i -> 100 * i).toArray());
    DistributedTransaction all = begin(fixture.client);
    cluster.busyFor(OverloadTest::carriesRows);
    CompletableFuture<Void> written = write(all);
    world.advance(Duration.ofMinutes(1));
    long before = cluster.calls("KvFlush");
    world.advance(Duration.ofMinutes(1));
    assertThat(cluster.calls("KvFlush") - before).as("requests in a minute").isBetween(1L, 60L);
    surviveOverload(OverloadTest::carriesRows, written);
  }

  @Test
  void progressRestartsTheStallTimeout() {
    Timeouts timeouts = Timeouts.defaults().withStall(Duration.ofMinutes(1));
    DistributedTransaction all = begin(TestClients.of(cluster, OPTIONS.withTimeouts(timeouts)));
    long startNanos = world.nanos();
    AtomicLong nextTurnNanos = new AtomicLong(startNanos);
    cluster.busyFor(
        request -> {
          boolean rejected = carriesRows(request) && world.nanos() < nextTurnNanos.get();
          if (carriesRows(request) && !rejected) {
            nextTurnNanos.set(world.nanos() + Duration.ofSeconds(45).toNanos());
          }
          return rejected;
        });
    CompletableFuture<Void> written = write(all);
    world.advance(Duration.ofMinutes(30));
    assertThat(written).isNotDone();
    cluster.busyFor(request -> false);
    world.await(written);
  }

  @Test
  void failsWithStalledErrorAfterStallTimeout() {
    Timeouts timeouts = Timeouts.defaults().withStall(Duration.ofMinutes(2));
    DistributedTransaction all = begin(TestClients.of(cluster, OPTIONS.withTimeouts(timeouts)));
    cluster.busyFor(OverloadTest::carriesRows);
    long startNanos = world.nanos();
    assertFails(() -> world.await(write(all)), ErrorCode.STALLED, "no progress for 120 s");
    assertThat(Duration.ofNanos(world.nanos() - startNanos).toSeconds()).isBetween(115L, 121L);
  }

  @Test
  void requestsThatTimeOutCountAsOverload() {
    DistributedTransaction all = begin(fixture.client);
    for (int request = 0; request < 30; request++) {
      cluster.fault("KvFlush", Fault.LOSE_REQUEST);
    }
    world.await(write(all));
    world.await(all.commit());
    assertAllRowsAreThere();
  }

  @Test
  void failsAfterOperationTimeoutWhenClusterIsDown() {
    DistributedTransaction all = begin(fixture.client);
    LongStream.rangeClosed(1, 3).forEach(cluster::stop);
    long startNanos = world.nanos();
    assertFails(() -> world.await(write(all)), ErrorCode.REGION_UNAVAILABLE);
    assertThat(Duration.ofNanos(world.nanos() - startNanos).toSeconds()).isLessThanOrEqualTo(20);
  }

  @Test
  void bulkLoadSurvivesOverload() {
    cluster.busyFor(PrewriteRequest.class::isInstance);
    CompletableFuture<Long> loaded =
        people.bulk().load(rows().iterator(), LoadOptions.defaults(), rows -> {});
    assertThat(surviveOverload(PrewriteRequest.class::isInstance, loaded)).isEqualTo(ROWS);
    assertAllRowsAreThere();
  }

  @Test
  void stagingTableWriterSurvivesOverload() {
    TableStage stage = world.await(fixture.tables.stages().stageLike(people.schema()));
    StageWriter writer = fixture.tables.stages().stageWriter(stage.state(), 1 << 20);
    world.await(writer.add(1L, "m1", "Ulm"));
    assertThat(surviveOverload(PrewriteRequest.class::isInstance, writer.finish())).hasSize(1);
  }

  @Test
  void nonBulkOperationsWaitForBusyStoresOnlyWhenConfigured() {
    cluster.busyFor(PrewriteRequest.class::isInstance);
    assertFails(
        () -> world.await(people.autoCommit().insert(person(1, "m", "c"))), ErrorCode.SERVER_BUSY);

    AsyncClient batch = TestClients.of(cluster, OPTIONS.withWaitsForBusyStores(true));
    TableHandle table = world.await(batch.tables().open(SchemaChangeFixture.PEOPLE));
    surviveOverload(
        PrewriteRequest.class::isInstance, table.autoCommit().insert(person(1, "m", "c")));
    List<List<Long>> keys = List.of(List.of(1L), List.of(2L));
    assertThat(
            surviveOverload(
                BatchGetRequest.class::isInstance,
                table.getAll(world.await(batch.snapshot()), keys)))
        .hasSize(1);
  }

  /**
   * Simulated time does not advance while the caller blocks in {@code await}, so the client still
   * considers the cluster overloaded.
   */
  @Test
  void extendsAwaitTimeoutOnlyDuringOverload() {
    Duration brief = Duration.ofMillis(50);
    AsyncClient client =
        TestClients.of(cluster, OPTIONS.withTimeouts(new Timeouts(brief, brief, brief, brief)));
    assertFails(() -> client.await(new CompletableFuture<String>()), ErrorCode.OUTCOME_UNKNOWN);
    assertFails(
        () -> client.awaitRead(new CompletableFuture<String>()), ErrorCode.REGION_UNAVAILABLE);

    DistributedTransaction all = begin(client);
    cluster.busyFor(OverloadTest::carriesRows);
    CompletableFuture<Void> written = write(all);
    world.advance(OVERLOAD);
    assertThat(written).isNotDone();
    assertThat(
            client.await(
                new CompletableFuture<String>()
                    .completeOnTimeout("done", 400, TimeUnit.MILLISECONDS)))
        .isEqualTo("done");
  }
}

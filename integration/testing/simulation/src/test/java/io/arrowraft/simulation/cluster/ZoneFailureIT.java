package io.arrowraft.simulation.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.keyvalue.ChangeRange;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.txn.PessimisticTransaction;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.simulation.fault.ZonePartition;
import io.arrowraft.simulation.workload.SimulatedAdminClient;
import io.arrowraft.simulation.world.SimulatedWorld;
import io.arrowraft.simulation.world.WorldOptions;
import io.arrowraft.table.DataType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests how long transactions wait during a fault, in simulated time and with the default timeouts.
 * Each of three zones has a store, a placement driver member and a client, and leads one table.
 */
class ZoneFailureIT {
  private static final ClientOptions DEFAULTS = ClientOptions.of("pd:2379");
  private static final Duration FAILOVER_MAX = Duration.ofSeconds(3);
  private static final Duration NO_PAUSE = Duration.ofMillis(400);
  private static final Duration FAULT = Duration.ofSeconds(8);
  private static final int SEEDS = Integer.getInteger("zones.seeds", 1);

  @ParameterizedTest
  @EnumSource(names = {"LINK", "ONE_WAY_LINK", "CLIENT_LINKS"})
  void forwardsAroundFailedLinksAndReturnsToThemAfterRepair(ZonePartition partition) {
    for (Run run : runs()) {
      int zone = run.pdLeaderZone();
      partition.begin(run.cluster, zone, (zone + 1) % 3);
      assertThat(run.longestWait(FAULT, writer -> true)).isLessThan(FAILOVER_MAX);
      assertThat(run.longestWait(Duration.ofSeconds(2), writer -> true)).isLessThan(NO_PAUSE);
      assertThat(run.forwardedMessages(Duration.ofSeconds(1))).isPositive();

      run.world.network().heal();
      assertThat(run.longestWait(FAULT, writer -> true)).isLessThan(NO_PAUSE);
      assertThat(run.forwardedMessages(Duration.ofSeconds(1))).isZero();
    }
  }

  @Test
  void detectsDeadlocksReadsChangesAndReceivesHeartbeatsAcrossFailedLink() {
    for (Run run : runs()) {
      run.paused = true;
      // The leader of the first region detects deadlocks.
      SimulatedStore far = run.leader(Bytes.EMPTY);
      int zone = run.cluster.zoneOf(far);
      String member = run.inZone(run.cluster.placement(), zone).node().name();
      run.admin("POST", "/leader/transfer/" + member, "");
      run.world.runFor(Duration.ofSeconds(1));
      assertThat(run.pdLeaderZone()).isEqualTo(zone);
      AsyncClient client = run.inZone(run.cluster.clients(), (zone + 1) % 3).client();
      List<Bytes> there = List.of(run.keyLedBy(far));
      List<Bytes> here = List.of(run.keyLedBy(run.inZone(run.cluster.stores(), (zone + 1) % 3)));
      ZonePartition.LINK.begin(run.cluster, zone, (zone + 1) % 3);

      PessimisticTransaction first = run.await(client.beginPessimistic());
      PessimisticTransaction second = run.await(client.beginPessimistic());
      first.setLockTimeout(Duration.ofMinutes(1));
      second.setLockTimeout(Duration.ofMinutes(1));
      run.await(first.lock(here));
      run.await(second.lock(there));
      CompletableFuture<Object> firstEnded =
          CompletableFuture.anyOf(first.lock(there), second.lock(here));
      assertThat(run.world.runUntil(firstEnded::isDone, FAILOVER_MAX)).isTrue();
      assertThatThrownBy(firstEnded::join)
          .cause()
          .isInstanceOfSatisfying(
              ArrowraftException.class,
              failure -> assertThat(failure.code()).isEqualTo(ErrorCode.DEADLOCK));

      KeyRange table = KeyRange.prefix(there.get(0).toByteArray());
      ChangeRange all = ChangeRange.state(table.start(), table.end(), first.timestamp());
      assertThat(run.await(client.transactions().changes(all)).changes()).isNotEmpty();

      run.world.runFor(Duration.ofSeconds(21));
      assertThat(run.admin("GET", "/stores", "")).contains("\"Up\"").doesNotContain("Disconnected");
    }
  }

  @Test
  void failsOverFromZoneWithPlacementLeader() {
    for (Run run : runs()) {
      ZonePartition.ISOLATION.begin(run.cluster, run.pdLeaderZone(), 0);
      assertThat(run.longestWait(FAULT, writer -> true)).isLessThan(FAILOVER_MAX.plusMillis(500));
    }
  }

  @Test
  void pausesOnlyTheTablesOfIsolatedStoreThatLeadsCatalog() {
    for (Run run : runs()) {
      SimulatedStore lost = run.leader(MetaKeys.tables());
      List<Writer> affected =
          run.writers.stream().filter(w -> run.leader(w.key()) == lost).toList();
      run.isolate(lost);
      assertThat(run.longestWait(FAULT, affected::contains)).isLessThan(FAILOVER_MAX);
      assertThat(run.longestWait(writer -> !affected.contains(writer))).isLessThan(NO_PAUSE);
    }
  }

  @Test
  void servesStaleReadsInIsolatedZoneAfterOtherRequestsHaveFailed() {
    for (Run run : runs()) {
      int zone = (run.pdLeaderZone() + 1) % 3;
      AsyncClient client = run.inZone(run.cluster.clients(), zone).client();
      Bytes key = run.keyLedBy(run.inZone(run.cluster.stores(), run.pdLeaderZone()));
      Supplier<CompletableFuture<?>> staleRead =
          () ->
              client
                  .transactions()
                  .staleSnapshot(Duration.ofMinutes(1), "")
                  .thenCompose(snapshot -> snapshot.get(key));
      run.paused = true;
      run.await(staleRead.get());
      run.world.runFor(Duration.ofSeconds(3));
      SnapshotReader current = run.await(client.snapshot());
      ZonePartition.LINK.begin(run.cluster, zone, (zone + 1) % 3);
      ZonePartition.LINK.begin(run.cluster, zone, (zone + 2) % 3);

      // This read tries every replica, and then invalidates the cached region.
      current.get(key);
      run.world.runFor(FAULT.multipliedBy(3));

      assertThat(run.world.runUntil(staleRead.get()::isDone, NO_PAUSE)).isTrue();
      run.await(staleRead.get());
    }
  }

  @Test
  void failsOverHibernatingRegion() {
    for (Run run : runs()) {
      run.paused = true;
      run.world.runFor(Duration.ofSeconds(6));
      run.isolate(run.leader(run.writers.get(0).key()));
      run.paused = false;
      assertThat(run.longestWait(FAULT, writer -> true)).isLessThan(FAILOVER_MAX);
    }
  }

  @Test
  void restartsServersWithoutPause() {
    for (Run run : runs()) {
      List<SimulatedMachine> servers = new ArrayList<>(run.cluster.stores());
      servers.addAll(run.cluster.placement());
      for (SimulatedMachine server : servers) {
        server.restartGracefully();
        assertThat(run.longestWait(Duration.ofSeconds(4), writer -> true))
            .as(server.node().name())
            .isLessThan(NO_PAUSE);
      }
    }
  }

  @Test
  void balancerMovesNoLeaderToStoreThatIsShuttingDown() {
    for (Run run : runs()) {
      run.admin("POST", "/schedulers/balance-leader-scheduler", "{\"delay\":0}");
      SimulatedStore leaving = run.leader(MetaKeys.tables());
      run.await(leaving.leave());

      List<Bytes> keys =
          Stream.concat(Stream.of(MetaKeys.tables()), run.writers.stream().map(Writer::key))
              .map(Run::encoded)
              .toList();
      assertThat(
              run.world.runUntil(
                  () -> keys.stream().anyMatch(key -> leaving.leads(key.toByteArray())), FAULT))
          .isFalse();
    }
  }

  @Test
  void neitherForwardsNorFailsWhenProcessesPause() {
    for (Run run : runs()) {
      for (SimulatedMachine machine : run.cluster.machines()) {
        machine.node().pause(Duration.ofMillis(1_500));
        assertThat(run.forwardedMessages(Duration.ofSeconds(2))).as(machine.node().name()).isZero();
      }
      assertThat(run.failures).isEmpty();
    }
  }

  private static Iterable<Run> runs() {
    return () -> LongStream.rangeClosed(1, SEEDS).mapToObj(Run::new).iterator();
  }

  /** Updates one row of one table repeatedly. */
  private static final class Writer {
    private final AsyncClient client;
    private final TableHandle table;
    private final long id;
    private long begunNanos;
    private long longestNanos;

    Writer(AsyncClient client, TableHandle table, long id) {
      this.client = client;
      this.table = table;
      this.id = id;
    }

    Bytes key() {
      return Bytes.wrap(table.range().start().toByteArray());
    }
  }

  private static final class Run {
    private final SimulatedWorld world;
    private final SimulatedCluster cluster;
    private final List<Writer> writers = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();
    private boolean paused;

    Run(long seed) {
      world = new SimulatedWorld(seed, WorldOptions.calm().withZoneDelayMax(Duration.ofMillis(10)));
      cluster =
          new SimulatedCluster(
              world,
              new ClusterOptions(
                  3,
                  3,
                  StoreTuning.defaults(),
                  3,
                  DEFAULTS.timeouts().request(),
                  DEFAULTS.timeouts().operation(),
                  DEFAULTS.locks().ttl(),
                  SimulatedClientModes.uniform(true),
                  UnaryOperator.identity()));
      world.runFor(Duration.ofSeconds(10));
      admin("POST", "/schedulers/balance-leader-scheduler", "{\"delay\":3600}");
      for (int store = 0; store < 3; store++) {
        addTable("zones.t" + store, (SimulatedStore) cluster.stores().get(store));
      }
      writers.forEach(this::write);
      world.runFor(Duration.ofMillis(2_000 + world.newGenerator("start").nextInt(2_000)));
    }

    private void addTable(String name, SimulatedStore leader) {
      AsyncClient first = cluster.clients().get(0).client();
      await(
          first
              .tables()
              .createTableIfAbsent(
                  TableDefinition.named(name)
                      .required("id", DataType.BIGINT)
                      .required("n", DataType.BIGINT)
                      .primaryKey("id")
                      .build()));
      for (SimulatedClientMachine machine : cluster.clients()) {
        AsyncClient client = machine.client();
        writers.add(new Writer(client, await(client.tables().open(name)), writers.size()));
      }
      Bytes key = writers.get(writers.size() - 1).key();
      await(first.split(KeySpace.TRANSACTIONAL, List.of(key)));
      world.runFor(Duration.ofSeconds(1));
      long region = await(first.placement().region(encoded(key))).orElseThrow().id();
      admin(
          "POST",
          "/operators",
          "{\"name\":\"transfer-leader\",\"region_id\":%d,\"to_store_id\":%d}"
              .formatted(region, leader.storeId()));
      assertThat(world.runUntil(() -> leader.leads(encoded(key).toByteArray()), FAULT)).isTrue();
    }

    private static Bytes encoded(Bytes key) {
      return KeySpace.TRANSACTIONAL.regionKey(key);
    }

    private <T> T await(CompletableFuture<T> future) {
      assertThat(world.runUntil(future::isDone, Duration.ofSeconds(60))).isTrue();
      return future.join();
    }

    private void write(Writer writer) {
      writer.begunNanos = world.nowNanos();
      CompletableFuture<?> written =
          paused
              ? CompletableFuture.completedFuture(null)
              : writer.client.retrying(
                  transaction ->
                      writer
                          .table
                          .get(transaction, writer.id)
                          .thenCompose(
                              row ->
                                  writer.table.upsert(
                                      transaction, writer.table.row(writer.id, 1L))));
      written.whenComplete(
          (done, failure) -> {
            if (failure != null) {
              failures.add(failure);
            }
            writer.longestNanos =
                Math.max(writer.longestNanos, world.nowNanos() - writer.begunNanos);
            writer.begunNanos = Long.MAX_VALUE;
            world.at(Duration.ofMillis(150), () -> write(writer));
          });
    }

    /** Runs the simulation, and returns the duration of the slowest transaction in that time. */
    Duration longestWait(Duration period, Predicate<Writer> which) {
      writers.forEach(writer -> writer.longestNanos = 0);
      world.runFor(period);
      return longestWait(which);
    }

    Duration longestWait(Predicate<Writer> which) {
      Duration longest =
          Duration.ofNanos(
              writers.stream()
                  .filter(which)
                  .mapToLong(w -> Math.max(w.longestNanos, world.nowNanos() - w.begunNanos))
                  .max()
                  .orElseThrow());
      assertThat(failures).isEmpty();
      assertThat(world.faults()).isEmpty();
      return longest;
    }

    long forwardedMessages(Duration period) {
      long before = world.network().forwardedMessages();
      world.runFor(period);
      return world.network().forwardedMessages() - before;
    }

    SimulatedStore leader(Bytes key) {
      return cluster.stores().stream()
          .map(SimulatedStore.class::cast)
          .filter(store -> store.leads(encoded(key).toByteArray()))
          .findFirst()
          .orElseThrow();
    }

    Bytes keyLedBy(SimulatedMachine store) {
      return writers.stream()
          .map(Writer::key)
          .filter(key -> leader(key) == store)
          .findFirst()
          .orElseThrow();
    }

    <M extends SimulatedMachine> M inZone(List<M> machines, int zone) {
      return machines.stream()
          .filter(each -> cluster.zoneOf(each) == zone)
          .findFirst()
          .orElseThrow();
    }

    int pdLeaderZone() {
      String leader = admin("GET", "/leader", "");
      return cluster.zoneOf(
          cluster.placement().stream()
              .filter(member -> leader.contains(member.node().name()))
              .findFirst()
              .orElseThrow());
    }

    private String admin(String method, String path, String body) {
      return await(cluster.desk().send(new SimulatedAdminClient.Request(method, path, body)))
          .getBody();
    }

    void isolate(SimulatedMachine lost) {
      for (SimulatedMachine other : cluster.machines()) {
        world.network().drop(lost.node(), other.node());
        world.network().drop(other.node(), lost.node());
      }
    }
  }
}

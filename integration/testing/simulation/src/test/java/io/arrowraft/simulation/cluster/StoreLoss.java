package io.arrowraft.simulation.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.keyvalue.ScanPage;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.pd.rebuild.ClusterSurvey;
import io.arrowraft.pd.rebuild.RebuildPlan;
import io.arrowraft.proto.metapb.PeerRole;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.proto.store.RegionState;
import io.arrowraft.raft.core.Entry;
import io.arrowraft.raft.log.GroupLogState;
import io.arrowraft.server.replica.CommandCodec;
import io.arrowraft.server.state.KeyRanges;
import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.simulation.workload.SimulatedAdminClient.Request;
import io.arrowraft.simulation.workload.admin.MergeWorkload;
import io.arrowraft.simulation.world.SimulatedWorld;
import io.arrowraft.simulation.world.TraceHash;
import io.arrowraft.simulation.world.WorldOptions;
import io.arrowraft.storage.engine.ColumnFamily;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** A simulated cluster that permanently loses stores under load, and is then recovered. */
final class StoreLoss {
  private static final String PATH = "/admin/unsafe/remove-failed-stores";
  private static final Duration STEP = Duration.ofMillis(500);
  private static final int PREFIXES = 20;

  final SimulatedWorld world;
  final SimulatedCluster cluster;
  final List<SimulatedStore> stores;
  private final RandomGenerator random;
  private final AsyncClient client;
  private final List<SimulatedStore> failed = new ArrayList<>();
  private final Set<Bytes> acknowledged = new TreeSet<>();

  /** The acknowledged keys that the recovery must not lose. */
  private final Set<Bytes> required = new TreeSet<>();

  private boolean loaded;
  private int writes;

  StoreLoss(long seed, int members, int storeCount) {
    random = SimulatedWorld.generator(seed, "store-loss");
    world = new SimulatedWorld(seed, seed % 3 == 0 ? WorldOptions.calm() : WorldOptions.rough());
    cluster =
        new SimulatedCluster(
            world,
            ClusterOptions.defaults().withMembers(members).withStores(storeCount).withClients(1));
    cluster.watchRanges();
    stores = cluster.stores().stream().map(SimulatedStore.class::cast).toList();
    client = cluster.clients().get(0).client();
    awaitReplicas();
  }

  /** Loses two or more stores at a random point, recovers with further faults, and checks. */
  static void runSeed(long seed) {
    RandomGenerator random = SimulatedWorld.generator(seed, "scenario");
    int count = random.nextBoolean() ? 3 : random.nextInt(4, 7);
    StoreLoss run = new StoreLoss(seed, random.nextBoolean() ? 1 : 3, count);
    List<SimulatedStore> survivors = new ArrayList<>(run.stores);
    List<SimulatedStore> doomed = new ArrayList<>();
    for (int i = random.nextInt(2, count); i > 0; i--) {
      doomed.add(survivors.remove(random.nextInt(survivors.size())));
    }
    run.startLoad();
    run.world.runFor(Duration.ofMillis(random.nextInt(2_000, 6_000)));
    run.awaitMerging();
    if (random.nextBoolean()) {
      // One survivor falls behind, and misses splits, merges and membership changes.
      doomed.forEach(store -> run.world.network().cut(store.node(), survivors.get(0).node()));
      run.world.runFor(Duration.ofMillis(random.nextInt(4_000)));
      run.awaitMerging();
    }
    run.world.runFor(Duration.ofNanos(random.nextInt(20_000_000)));
    run.lose(doomed);
    run.recover(random.nextInt(3));
    run.check();
  }

  /** Starts raw writes, transactions across regions, splits and merges. */
  void startLoad() {
    loaded = true;
    MergeWorkload merges = new MergeWorkload(cluster::rpc);
    for (int i = 0; i < 4; i++) {
      repeat(40, this::write);
    }
    repeat(100, this::transact);
    repeat(100, () -> merges.operate(client, random));
    repeat(300, () -> client.split(KeySpace.RAW, List.of(key("raw"))));
    repeat(2_000, () -> client.split(KeySpace.TRANSACTIONAL, List.of(key("txn"))));
  }

  private void repeat(int pauseMillisMax, Supplier<CompletableFuture<?>> operation) {
    if (loaded) {
      operation
          .get()
          .whenComplete(
              (result, failure) ->
                  world.at(
                      Duration.ofMillis(1 + random.nextInt(pauseMillisMax)),
                      () -> repeat(pauseMillisMax, operation)));
    }
  }

  private Bytes key(String space) {
    return Bytes.ofUtf8("%s/%02d/%05d".formatted(space, random.nextInt(PREFIXES), writes++));
  }

  private CompletableFuture<?> write() {
    Bytes key = key("raw");
    Set<Bytes> outcome = failed.isEmpty() ? acknowledged : required;
    return client.raw().put(key, key).thenRun(() -> outcome.add(key));
  }

  private CompletableFuture<?> transact() {
    return client
        .begin()
        .thenCompose(
            transaction -> {
              for (int i = 0; i < 3; i++) {
                transaction.put(key("txn"), Bytes.ofUtf8("value"));
              }
              return transaction.commit();
            });
  }

  private static Stream<RegionState> replicas(SimulatedStore store) {
    return RegionRecords.allRegionStates(store.data()).stream()
        .filter(state -> state.getPhase() != RegionPhase.TOMBSTONE);
  }

  /** Returns the stores that have a replica. */
  List<SimulatedStore> holders() {
    return stores.stream().filter(store -> replicas(store).findAny().isPresent()).toList();
  }

  /** Runs until a merge is in flight, for at most two seconds. */
  private void awaitMerging() {
    for (int i = 0; i < 400; i++) {
      if (stores.stream().flatMap(StoreLoss::replicas).anyMatch(RegionState::hasMerge)) {
        return;
      }
      world.runFor(Duration.ofMillis(5));
    }
  }

  /** Stops stores for good, and determines the writes that must survive. */
  void lose(List<SimulatedStore> doomed) {
    failed.addAll(doomed);
    doomed.forEach(store -> store.crash(true));
    world.network().heal();
    world.runFor(Duration.ofSeconds(8));
    List<Region> regions =
        stores.stream().flatMap(StoreLoss::replicas).map(RegionState::getRegion).toList();
    acknowledged.stream().filter(key -> keptMajority(key, regions)).forEach(required::add);
    for (SimulatedStore store : stores) {
      if (!failed.contains(store)) {
        Set<Bytes> logged = new TreeSet<>();
        replicas(store).forEach(state -> addLogged(store, state.getRegion().getId(), logged));
        acknowledged.stream()
            .filter(
                key ->
                    logged.contains(key)
                        || store.data().get(ColumnFamily.RAW, key.toByteArray()) != null)
            .forEach(required::add);
      }
    }
  }

  /**
   * Adds the keys in the entries that a store has not applied, if another store has applied them.
   * The keys of its applied entries may since have been split off and moved to other stores.
   */
  private void addLogged(SimulatedStore store, long regionId, Set<Bytes> keys) {
    GroupLogState log = store.log().load(regionId).orElse(GroupLogState.EMPTY);
    long applied = RegionRecords.applyState(store.data(), regionId).orElseThrow().getAppliedIndex();
    for (long index = Math.max(applied, log.truncatedIndex()) + 1;
        index <= log.lastIndex();
        index++) {
      Entry entry = store.log().entries(regionId, index, index + 1, 1).get(0);
      if (CommandCodec.isData(entry)
          && cluster
              .replication()
              .appliedOtherThan(
                  String.valueOf(regionId), index, entry.term(), new TraceHash().value())) {
        CommandCodec.decode(entry.data())
            .getData()
            .getMutationsList()
            .forEach(mutation -> keys.add(Bytes.wrap(mutation.getKey().toByteArray())));
      }
    }
  }

  private boolean keptMajority(Bytes key, List<Region> regions) {
    Region owner =
        regions.stream()
            .filter(region -> KeyRanges.contains(region, key.toByteArray()))
            .max(
                Comparator.comparingLong((Region region) -> region.getRegionEpoch().getVersion())
                    .thenComparingLong(region -> region.getRegionEpoch().getConfVer()))
            .orElseThrow();
    List<Long> lost = failedIds();
    return Stream.of(PeerRole.IncomingVoter, PeerRole.DemotingVoter)
        .allMatch(
            joint ->
                owner.getPeersList().stream()
                        .filter(peer -> peer.getRole() == PeerRole.Voter || peer.getRole() == joint)
                        .mapToInt(peer -> lost.contains(peer.getStoreId()) ? -1 : 1)
                        .sum()
                    > 0);
  }

  private List<Long> failedIds() {
    return failed.stream().map(SimulatedStore::storeId).toList();
  }

  /** Sends a request to the placement driver and returns the response body or the failure. */
  String send(String method, String path, String body) {
    return await(
        cluster
            .desk()
            .send(new Request(method, path, body))
            .handle((reply, failure) -> failure == null ? reply.getBody() : failure.toString()));
  }

  String request(List<Long> ids, boolean dryRun) {
    return send("POST", PATH, "{\"stores\":%s,\"dry-run\":%s}".formatted(ids, dryRun));
  }

  /**
   * Repeats the request until a recovery finishes, and returns its last status.
   *
   * @param crashes how often a survivor or a placement driver member loses power meanwhile
   */
  String recover(int crashes) {
    List<SimulatedMachine> victims = new ArrayList<>(cluster.placement());
    stores.stream().filter(store -> !failed.contains(store)).forEach(victims::add);
    long before = await(client.timestamp()).value();
    String status = "";
    int remaining = crashes;
    for (int i = 0; i < 400 && !status.contains("\"finished\""); i++) {
      if (!status.contains("\"running\"") && request(failedIds(), false).contains("accepted")) {
        world.runFor(Duration.ofMillis(random.nextInt(60)));
      }
      if (remaining-- > 0) {
        SimulatedMachine victim = victims.get(random.nextInt(victims.size()));
        victim.crash(true);
        world.runFor(Duration.ofMillis(random.nextInt(3_000)));
        victim.start();
      }
      world.runFor(STEP);
      status = send("GET", PATH + "/show", "");
    }
    assertThat(status).as("status with seed %d", world.seed()).contains("\"finished\"");
    if (status.contains("Rebuilding")) {
      assertThat(lastRecovery()).as("record with seed %d", world.seed()).isGreaterThan(before);
    }
    return status;
  }

  /** Runs a recovery until the first range is rebuilt, and then rebuilds the placement driver. */
  void losePlacementDriverDuringRecovery() {
    SimulatedStore survivor =
        stores.stream().filter(store -> !failed.contains(store)).findFirst().orElseThrow();
    assertThat(request(failedIds(), false)).contains("accepted");
    world.runUntil(
        () -> replicas(survivor).anyMatch(state -> state.getRegion().getPeersCount() == 1),
        Duration.ofMinutes(1));
    SimulatedPlacement member = (SimulatedPlacement) cluster.placement().get(0);
    member.crash(true);
    world.runFor(Duration.ofSeconds(11));
    ClusterSurvey survey =
        await(ClusterSurvey.take(cluster.rpc(), List.of(survivor.address()), Optional.empty()));
    RebuildPlan plan = RebuildPlan.of(survey, Set.copyOf(failedIds()), 0, Instant.EPOCH);
    member.startRebuilt(plan, await(plan.fence(cluster.rpc())));
    world.runFor(Duration.ofSeconds(10));
  }

  /** Returns the timestamp of the last recovery in the placement driver's history. */
  long lastRecovery() {
    return await(client.transactions().lastRecovery(new KeyRange(Bytes.EMPTY, Bytes.EMPTY)))
        .value();
  }

  /** Checks the data, then lets the failed machines return, which makes them new stores. */
  void check() {
    loaded = false;
    world.runFor(Duration.ofSeconds(2));
    Set<Bytes> missing = new TreeSet<>(required);
    Optional<Bytes> from = Optional.of(Bytes.EMPTY);
    while (from.isPresent()) {
      ScanPage page = await(client.raw().scan(from.get(), Bytes.EMPTY, 10_000));
      page.pairs().forEach(pair -> missing.remove(pair.key()));
      from = page.continuation();
    }
    assertThat(missing.stream().map(Bytes::toUtf8))
        .as("lost keys with seed %d", world.seed())
        .isEmpty();
    // This read must resolve all locks, including those whose primary key was lost.
    await(
        client
            .snapshot()
            .thenCompose(
                reader -> reader.scan(Bytes.ofUtf8("txn/"), Bytes.ofUtf8("txn0"), 10_000)));
    for (int i = 0; i < PREFIXES; i++) {
      await(client.raw().put(Bytes.ofUtf8("raw/%02d/".formatted(i)), Bytes.ofUtf8("new")));
    }

    List<Long> lost = failedIds();
    send("DELETE", "/stores/remove-tombstone", "");
    failed.forEach(SimulatedStore::start);
    world.runUntil(() -> failedIds().stream().noneMatch(lost::contains), Duration.ofMinutes(1));
    awaitReplicas();
    assertThat(failedIds()).as("store ids with seed %d", world.seed()).noneMatch(lost::contains);
    assertThat(cluster.replication().check()).as("seed %d", world.seed()).isEmpty();
    assertThat(world.faults()).as("faults with seed %d", world.seed()).isEmpty();
  }

  /** Waits until every region has three identical replicas. */
  void awaitReplicas() {
    String problem = "not audited";
    for (int i = 0; i < 200 && problem != null; i++) {
      world.runFor(Duration.ofSeconds(2));
      ClusterAudit audit = cluster.audit();
      problem = await(audit.run().handle((none, failure) -> failure == null ? null : "" + failure));
      assertThat(audit.violations()).as("audit with seed %d", world.seed()).isEmpty();
    }
    assertThat(problem).as("replication with seed %d", world.seed()).isNull();
  }

  private <T> T await(CompletableFuture<T> future) {
    world.runUntil(future::isDone, Duration.ofMinutes(1));
    assertThat(future).as("request with seed %d", world.seed()).isCompleted();
    return future.join();
  }
}

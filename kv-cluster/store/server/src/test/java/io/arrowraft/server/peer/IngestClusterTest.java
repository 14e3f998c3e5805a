package io.arrowraft.server.peer;

import static io.arrowraft.server.ingest.ImportFixture.meta;
import static io.arrowraft.server.ingest.ImportFixture.raw;
import static io.arrowraft.server.ingest.ImportFixture.versions;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.proto.eraftpb.ConfChangeType;
import io.arrowraft.proto.errorpb.Error;
import io.arrowraft.proto.importsst.IngestResponse;
import io.arrowraft.proto.importsst.RawWriteResponse;
import io.arrowraft.proto.importsst.SSTMeta;
import io.arrowraft.proto.importsst.WriteResponse;
import io.arrowraft.proto.ingest.CopyToReplicasRequest;
import io.arrowraft.proto.ingest.ImportCopiesGrpc;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.pdpb.ChangePeer;
import io.arrowraft.proto.pdpb.RegionHeartbeatResponse;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.server.consistency.ConsistencyReport;
import io.arrowraft.server.fakes.RecordingStream;
import io.arrowraft.server.flow.FlowController;
import io.arrowraft.server.flow.FlowLimits;
import io.arrowraft.server.grants.GrantGuard;
import io.arrowraft.server.ingest.ImportFixture;
import io.arrowraft.server.ingest.ImportServices;
import io.arrowraft.server.ingest.IngestConfig;
import io.arrowraft.server.ingest.StagedFiles;
import io.arrowraft.server.region.CollectStep;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.region.RegionView;
import io.arrowraft.server.region.RewriteRecorder;
import io.arrowraft.server.txn.MaxTsLimit;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.mvcc.MvccKeys;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/**
 * Tests bulk import into a three-replica region, with failures and region changes between staging
 * the files and ingesting them.
 */
class IngestClusterTest {
  private static final long TS = 400L << 18;
  private static final String[] LONG_AND_SHORT = {"k1", "v1", "k2", "x".repeat(300)};

  private final RegionTestCluster cluster = RegionTestCluster.started(7, RegionConfig.defaults());
  private final InProcessReplicaFiles stores = new InProcessReplicaFiles();

  IngestClusterTest() {
    cluster.nodes.values().forEach(this::serve);
  }

  private void serve(RegionTestCluster.Node node) {
    var environment = cluster.world.environment(node.life);
    ImportServices services =
        new ImportServices(
            environment,
            node.engine,
            node.regions(),
            IngestConfig.defaults(),
            new ImportServices.Admission(
                new FlowController(FlowLimits.defaults(), cluster.world, environment.meters()),
                new MaxTsLimit(cluster.world, () -> CompletableFuture.completedFuture(TS)),
                RewriteRecorder.NONE,
                GrantGuard.NONE),
            stores,
            environment.loops().newLoop("import-timers"));
    services.start();
    stores.imports.put(node.id, new ImportFixture(services));
    stores.files.put(node.id, new StagedFiles(node.engine, IngestConfig.defaults(), cluster.world));
  }

  @Test
  void everyReplicaIngestsStreamedPairs() {
    assertIngestedEverywhere(stage("a", LONG_AND_SHORT));
  }

  private void assertIngestedEverywhere(List<SSTMeta> metas) {
    assertThat(ingest(metas).hasError()).isFalse();

    cluster.awaitReplicasEqual(1);
    for (RegionTestCluster.Node node : cluster.nodes.values()) {
      assertThat(node.engine.get(ColumnFamily.WRITE, version("k1"))).isNotNull();
      assertThat(node.engine.get(ColumnFamily.DEFAULT, version("k2"))).hasSize(300);
      assertThat(node.engine.sortedFiles().names()).isEmpty();
      cluster.world.until(
          "the counts",
          Duration.ofSeconds(5),
          () -> node.regions().region(1).orElseThrow().approximateKeys() == 2);
    }
    assertThat(cluster.world.await(cluster.leaderOf(1).store.checkConsistency(1)).verdict())
        .isEqualTo(ConsistencyReport.Verdict.CONSISTENT);
  }

  @Test
  void replicasIngestCopiesOfTheLeadersFiles() {
    List<SSTMeta> metas = upload(cluster.leaderOf(1).id, TS, "a", LONG_AND_SHORT);

    assertThat(copy(cluster.leaderOf(1).id, "a")).isEqualTo(followers());

    assertIngestedEverywhere(metas);
  }

  @Test
  void storeRejectsCorruptCopyAndAcceptsThePairsInstead() {
    long victim = followers().get(0);
    AtomicInteger chunks = new AtomicInteger();
    // Only the second file is corrupt, so that the first one has to be discarded.
    stores.inTransit.put(
        victim,
        message ->
            message.hasData() && chunks.incrementAndGet() == 2
                ? message.toBuilder().setData(message.getData().substring(1)).build()
                : message);
    List<SSTMeta> metas = upload(cluster.leaderOf(1).id, TS, "a", LONG_AND_SHORT);

    assertThat(copy(cluster.leaderOf(1).id, "a")).containsExactly(followers().get(1));

    assertThat(cluster.nodes.get(victim).engine.sortedFiles().names()).isEmpty();
    assertThat(ingest(metas).getError().getMessage()).contains("is missing file");
    assertThat(upload(victim, TS, "a", LONG_AND_SHORT)).isEqualTo(metas);
    assertIngestedEverywhere(metas);
  }

  @Test
  void unreachableStoreDoesNotPreventTheOtherCopyOrALaterOne() {
    stores.unreachable.add(followers().get(0));
    List<SSTMeta> metas = upload(cluster.leaderOf(1).id, TS, "a", LONG_AND_SHORT);

    assertThat(copy(cluster.leaderOf(1).id, "a")).containsExactly(followers().get(1));
    stores.unreachable.clear();
    assertThat(copy(cluster.leaderOf(1).id, "a")).containsExactly(followers().get(0));

    assertIngestedEverywhere(metas);
  }

  @Test
  void followerDoesNotCopyItsFiles() {
    upload(followers().get(0), TS, "a", LONG_AND_SHORT);

    assertThat(copy(followers().get(0), "a")).isEmpty();
    assertThat(copy(cluster.leaderOf(1).id, "a")).isEmpty();
    assertThat(cluster.leaderOf(1).engine.sortedFiles().names()).isEmpty();
  }

  private List<Long> followers() {
    return region().getPeersList().stream()
        .map(peer -> peer.getStoreId())
        .filter(store -> store != cluster.leaderOf(1).id)
        .toList();
  }

  private List<Long> copy(long store, String id) {
    CopyToReplicasRequest request =
        CopyToReplicasRequest.newBuilder().setMeta(meta(id, region())).build();
    return cluster
        .world
        .await(stores.imports.get(store).call(ImportCopiesGrpc.getCopyToReplicasMethod(), request))
        .getStoreIdsList();
  }

  @Test
  void fileThatIsListedTwiceIsRejectedBeforeItIsProposed() {
    List<SSTMeta> metas = stage("a", "k1", "v1");

    assertThatThrownBy(() -> ingest(List.of(metas.get(0), metas.get(0))))
        .cause()
        .isInstanceOfSatisfying(
            RpcException.class,
            rejected -> assertThat(rejected.status()).isEqualTo(RpcStatus.INVALID_ARGUMENT))
        .hasMessageContaining("listed twice");

    assertThat(ingest(metas).hasError()).isFalse();
    cluster.awaitReplicasEqual(1);
  }

  @Test
  void ingestedRawPairsSurvivePowerLossOfAllStores() {
    Region region = region();
    for (RegionTestCluster.Node node : cluster.nodes.values()) {
      RecordingStream<RawWriteResponse> responses =
          stores.imports.get(node.id).rawWrite(meta("r", region), raw(0, 0, "a", "1", "b", "2"));
      cluster.world.until("staged", Duration.ofSeconds(5), responses::isCompleted);
    }
    List<SSTMeta> metas = List.of(rawMeta(region));
    assertThat(ingest(metas).hasError()).isFalse();

    cluster.nodes.values().forEach(cluster::crash);
    cluster.nodes.values().forEach(cluster::start);

    cluster.awaitReplicasEqual(1);
    cluster.leaderOf(1);
    for (RegionTestCluster.Node node : cluster.nodes.values()) {
      assertThat(
              node.engine.get(
                  ColumnFamily.RAW, "a".getBytes(java.nio.charset.StandardCharsets.UTF_8)))
          .isNotNull();
    }
  }

  @Test
  void newLeaderIngestsFilesStagedUnderOldLeader() {
    List<SSTMeta> metas = stage("a", "k1", "v1");
    RegionTestCluster.Node old = cluster.leaderOf(1);
    cluster.isolate(old);
    stores.unreachable.add(old.id);
    RegionTestCluster.Node next = cluster.leaderOf(1);
    assertThat(next).isNotSameAs(old);

    assertThat(ingest(metas).hasError()).isFalse();
    cluster.heal();

    cluster.awaitReplicasEqual(1);
    assertThat(old.engine.get(ColumnFamily.WRITE, version("k1"))).isNotNull();
  }

  @Test
  void followerRejectsIngestWithLeaderHint() {
    List<SSTMeta> metas = stage("a", "k1", "v1");
    RegionTestCluster.Node follower = cluster.followersOf(1).get(0);
    cluster.world.until(
        "the follower to know its leader",
        Duration.ofSeconds(5),
        () -> follower.regions().region(1).orElseThrow().leader().isPresent());

    Error error = ingestAt(follower, context(region()), metas).getError();

    assertThat(error.getNotLeader().getLeader().getStoreId()).isEqualTo(cluster.leaderOf(1).id);
  }

  @Test
  void splitInvalidatesStagedFiles() {
    Region before = region();
    List<SSTMeta> metas = stage("a", "k1", "v1");
    cluster.split(1, "m");

    Error old = ingestAt(cluster.leaderOf(1), context(before), metas).getError();
    Error current = ingest(metas).getError();

    assertThat(old.getEpochNotMatch().getCurrentRegionsList()).hasSize(2);
    assertThat(current.hasEpochNotMatch()).isTrue();
    assertThat(cluster.leaderOf(1).engine.get(ColumnFamily.WRITE, version("k1"))).isNull();
    cluster.world.run(Duration.ofSeconds(61));
    for (RegionTestCluster.Node node : cluster.nodes.values()) {
      assertThat(node.engine.sortedFiles().names()).isEmpty();
    }
  }

  @Test
  void addingReplicaInvalidatesStagedFiles() {
    List<SSTMeta> metas = stage("a", "k1", "v1");
    Region before = region();
    RegionTestCluster.Node added = cluster.addStore(4);
    serve(added);
    for (int attempt = 0; attempt < 20 && region().getPeersCount() < 4; attempt++) {
      cluster.pd.sendCommand(
          RegionHeartbeatResponse.newBuilder()
              .setRegionId(1)
              .setRegionEpoch(before.getRegionEpoch())
              .setChangePeer(
                  ChangePeer.newBuilder()
                      .setPeer(Peer.newBuilder().setId(900).setStoreId(4))
                      .setChangeType(ConfChangeType.AddNode))
              .build());
      cluster.world.run(Duration.ofSeconds(1));
    }
    cluster.world.until(
        "the new replica", Duration.ofSeconds(30), () -> added.regions().region(1).isPresent());

    assertThat(ingestAt(cluster.leaderOf(1), context(before), metas).getError().hasEpochNotMatch())
        .isTrue();
    assertThat(ingest(stage("b", "k1", "v1")).hasError()).isFalse();
    cluster.awaitReplicasEqual(1);
    assertThat(added.engine.get(ColumnFamily.WRITE, version("k1"))).isNotNull();
  }

  /**
   * Simulates a client that retries an ingest after a lost response. Applying the first ingest
   * entry removes the staged file from all replicas, so a second ingest entry could not be applied.
   */
  @Test
  void rejectsSecondIngestOfFileBeingIngested() {
    cluster.mustPut(1, "a", "v");
    List<SSTMeta> metas = stage("a", "k1", "v1");
    ImportFixture leader = stores.imports.get(cluster.leaderOf(1).id);

    var first = leader.ingest(context(region()), metas);
    var again = leader.ingest(context(region()), metas);

    assertThat(cluster.world.await(first).hasError()).isFalse();
    assertThat(cluster.world.await(again).getError().getServerIsBusy().getReason())
        .contains("is already being ingested");
    assertThat(ingest(metas).getError().getMessage()).contains("Upload it again");
    cluster.mustPut(1, "z", "v");
    cluster.awaitReplicasEqual(1);
    for (RegionTestCluster.Node node : cluster.nodes.values()) {
      assertThat(node.store.takeStatistics().corruptRegions()).isEmpty();
    }
  }

  @Test
  void rejectsIngestWhenReachableStoreLacksFile() {
    RegionTestCluster.Node follower = cluster.followersOf(1).get(0);
    List<SSTMeta> metas = stage("a", "k1", "v1");
    follower.engine.sortedFiles().delete(follower.engine.sortedFiles().names().get(0));

    Error error = ingest(metas).getError();

    assertThat(error.getMessage()).contains("Store " + follower.id + " is missing file");
    assertThat(cluster.leaderOf(1).engine.get(ColumnFamily.WRITE, version("k1"))).isNull();
  }

  @Test
  void rejectsIngestWhenStoreHasDifferentContent() {
    RegionTestCluster.Node leader = cluster.leaderOf(1);
    RegionTestCluster.Node follower = cluster.followersOf(1).get(0);
    List<SSTMeta> metas = List.of();
    for (RegionTestCluster.Node node : cluster.nodes.values()) {
      String value = node == follower ? "v2" : "v1";
      RecordingStream<WriteResponse> responses =
          stores.imports.get(node.id).write(meta("a", region()), versions(TS, "k1", value));
      cluster.world.until("staged", Duration.ofSeconds(5), responses::isCompleted);
      metas = node == leader ? responses.sent().get(0).getMetasList() : metas;
    }

    assertThat(ingest(metas).getError().getMessage())
        .contains("Store " + follower.id + " is missing file");
  }

  @Test
  void rejectsIngestUntilMajorityConfirmsFiles() {
    List<SSTMeta> metas = stage("a", "k1", "v1");
    cluster.followersOf(1).forEach(node -> stores.unreachable.add(node.id));

    assertThat(ingest(metas).getError().getServerIsBusy().getReason()).contains("only 1 of 3");
  }

  @Test
  void stopsOnlyReplicaThatLostItsStagedFile() {
    RegionTestCluster.Node follower = cluster.followersOf(1).get(0);
    List<SSTMeta> metas = stage("a", "k1", "v1");
    cluster.isolate(follower);
    stores.unreachable.add(follower.id);
    follower.engine.sortedFiles().delete(follower.engine.sortedFiles().names().get(0));
    assertThat(ingest(metas).hasError()).isFalse();

    cluster.heal();

    cluster.world.until(
        "the replica without its file stopped",
        Duration.ofSeconds(20),
        () -> follower.store.takeStatistics().corruptRegions().contains(1L));
    assertThat(follower.engine.get(ColumnFamily.WRITE, version("k1"))).isNull();
    cluster.mustPut(1, "z", "v");
    assertThat(cluster.get(cluster.leaderOf(1), 1, "z")).contains("v");
  }

  @Test
  void restartedReplicaIngestsItsStagedFiles() {
    RegionTestCluster.Node follower = cluster.followersOf(1).get(0);
    List<SSTMeta> metas = stage("a", "k1", "v1");
    cluster.crash(follower);
    stores.unreachable.add(follower.id);
    assertThat(ingest(metas).hasError()).isFalse();
    cluster.mustPut(1, "z", "v");

    cluster.start(follower);

    cluster.awaitReplicasEqual(1);
    assertThat(follower.engine.get(ColumnFamily.WRITE, version("k1"))).isNotNull();
  }

  @Test
  void versionsAtOrBelowTheSafePointAreNeitherStagedNorIngested() {
    List<SSTMeta> metas = stage("a", "k1", "v1");
    RegionTestCluster.Node leader = cluster.leaderOf(1);

    leader.regions().raiseSafePoint(TS);

    assertThatThrownBy(() -> ingest(metas))
        .rootCause()
        .hasMessageContaining("has fallen behind the GC safe point");
    RecordingStream<WriteResponse> late =
        stores.imports.get(leader.id).write(meta("b", region()), versions(TS, "k1", "v1"));
    cluster.world.until("refused", Duration.ofSeconds(5), () -> late.failure() != null);
    assertThat(late.failure().status()).isEqualTo(RpcStatus.FAILED_PRECONDITION);
    assertThat(leader.engine.get(ColumnFamily.WRITE, version("k1"))).isNull();
    leader.regions().raiseSafePoint(TS - 1);
    assertThat(stageAt(TS + 1, "c", "k1", "v1")).isNotEmpty();
  }

  /**
   * A GC step computed before an ingest is stale: removing an MVCC delete record could expose an
   * older version that was just ingested.
   */
  @Test
  void rejectsGcStepComputedBeforeIngest() {
    RegionTestCluster.Node leader = cluster.leaderOf(1);
    long before = view().appliedIndex();
    assertThat(ingest(stage("a", "k1", "v1")).hasError()).isFalse();

    assertThatThrownBy(() -> collect(leader, before)).hasMessageContaining("ingested");

    collect(leader, view().appliedIndex());
    assertThat(leader.regions().safePoint()).isEqualTo(TS + 1);
  }

  private void collect(RegionTestCluster.Node leader, long viewIndex) {
    RegionContext request =
        RegionContext.of(context(region()), Deadline.after(Duration.ofSeconds(20), cluster.world));
    cluster.world.await(
        leader
            .regions()
            .collect(request, view().term(), new CollectStep(TS + 1, viewIndex, List.of(), 0)));
  }

  /**
   * Imports raw pairs with a TTL as TiKV's client-java does, so that each store receives the pairs
   * at a different time.
   */
  @Test
  void replicasAgreeOnExpiryOfPairsWithoutTimestamp() {
    cluster.leaderOf(1);
    cluster.world.run(Duration.ofSeconds(1)); // Wait until the followers know the leader.
    Region region = region();
    List<SSTMeta> metas = List.of();
    for (var peer : region.getPeersList()) {
      RecordingStream<RawWriteResponse> responses =
          stores.imports.get(peer.getStoreId()).rawWrite(meta("t", region), raw(60, 0, "k", "v"));
      cluster.world.until("staged", Duration.ofSeconds(5), responses::isCompleted);
      List<SSTMeta> echoed = responses.sent().get(0).getMetasList();
      assertThat(metas.isEmpty() || metas.equals(echoed)).as("the same on all stores").isTrue();
      metas = echoed;
      cluster.world.run(Duration.ofSeconds(2));
    }
    assertThat(ingest(metas).hasError()).isFalse();
    cluster.awaitReplicasEqual(1);
  }

  /** client-java uploads as soon as the leader has applied the split that it requested. */
  @Test
  void uploadWithoutTimestampWaitsUntilStoreKnowsRegion() {
    RegionTestCluster.Node lagging = cluster.followersOf(1).get(0);
    cluster.isolate(lagging);
    Region added =
        cluster.split(1, "m").stream().filter(each -> each.getId() != 1).findFirst().orElseThrow();

    RecordingStream<RawWriteResponse> responses =
        stores.imports.get(lagging.id).rawWrite(meta("t", added), raw(60, 0, "k", "v"));
    cluster.world.run(Duration.ofSeconds(1));
    assertThat(responses.isCompleted()).isFalse();
    cluster.heal();

    cluster.world.until("staged", Duration.ofSeconds(15), responses::isCompleted);
    assertThat(responses.sent().get(0).getMetasList()).hasSize(1);
  }

  private Region region() {
    return view().region();
  }

  private RegionView view() {
    return cluster.leaderOf(1).regions().region(1).orElseThrow();
  }

  private static SSTMeta rawMeta(Region region) {
    return meta("r", region).toBuilder().setCfName("raw").build();
  }

  /** Streams the same pairs to the store of every peer. */
  private List<SSTMeta> stage(String id, String... pairs) {
    return stageAt(TS, id, pairs);
  }

  private List<SSTMeta> stageAt(long timestamp, String id, String... pairs) {
    Region region = region();
    List<SSTMeta> metas = List.of();
    for (var peer : region.getPeersList()) {
      List<SSTMeta> echoed = upload(peer.getStoreId(), timestamp, id, pairs);
      assertThat(metas.isEmpty() || metas.equals(echoed)).isTrue();
      metas = echoed;
    }
    return metas;
  }

  private List<SSTMeta> upload(long store, long timestamp, String id, String... pairs) {
    RecordingStream<WriteResponse> responses =
        stores.imports.get(store).write(meta(id, region()), versions(timestamp, pairs));
    cluster.world.until("staged", Duration.ofSeconds(5), responses::isCompleted);
    return responses.sent().get(0).getMetasList();
  }

  private IngestResponse ingest(List<SSTMeta> metas) {
    return ingestAt(cluster.leaderOf(1), context(region()), metas);
  }

  private Context context(Region region) {
    return Context.newBuilder().setRegionId(1).setRegionEpoch(region.getRegionEpoch()).build();
  }

  /** Sends the ingest request, retrying until the leader is ready, as clients do. */
  private IngestResponse ingestAt(
      RegionTestCluster.Node node, Context context, List<SSTMeta> metas) {
    IngestResponse response =
        cluster.world.await(stores.imports.get(node.id).ingest(context, metas));
    if (!response.getError().hasStaleCommand()) {
      return response;
    }
    cluster.world.run(Duration.ofMillis(10));
    return ingestAt(node, context, metas);
  }

  private static byte[] version(String key) {
    return MvccKeys.withTimestamp(Memcomparable.encode(Bytes.ofUtf8(key)), TS);
  }
}

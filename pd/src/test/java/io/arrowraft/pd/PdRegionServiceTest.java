package io.arrowraft.pd;

import static io.arrowraft.pd.PdHarness.assertRejected;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.pd.testing.FakeStream;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.PeerRole;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.pd.RangeStatisticsRequest;
import io.arrowraft.proto.pd.RangeStatisticsResponse;
import io.arrowraft.proto.pd.StoreLoad;
import io.arrowraft.proto.pdpb.AllocIDRequest;
import io.arrowraft.proto.pdpb.AllocIDResponse;
import io.arrowraft.proto.pdpb.AskBatchSplitRequest;
import io.arrowraft.proto.pdpb.AskBatchSplitResponse;
import io.arrowraft.proto.pdpb.BatchScanRegionsRequest;
import io.arrowraft.proto.pdpb.BatchScanRegionsResponse;
import io.arrowraft.proto.pdpb.ErrorType;
import io.arrowraft.proto.pdpb.GetOperatorRequest;
import io.arrowraft.proto.pdpb.GetOperatorResponse;
import io.arrowraft.proto.pdpb.GetRegionByIDRequest;
import io.arrowraft.proto.pdpb.GetRegionRequest;
import io.arrowraft.proto.pdpb.GetRegionResponse;
import io.arrowraft.proto.pdpb.OperatorStatus;
import io.arrowraft.proto.pdpb.RegionHeartbeatRequest;
import io.arrowraft.proto.pdpb.RegionHeartbeatResponse;
import io.arrowraft.proto.pdpb.ReportBatchSplitRequest;
import io.arrowraft.proto.pdpb.ScatterRegionRequest;
import io.arrowraft.proto.pdpb.ScatterRegionResponse;
import io.arrowraft.proto.pdpb.SplitRegionsRequest;
import io.arrowraft.proto.pdpb.SplitRegionsResponse;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStatus;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the RPCs that locate, split, scatter and measure regions. */
class PdRegionServiceTest {
  private final PdHarness pd = new PdHarness();

  private RegionHeartbeatRequest heartbeat(Region region, Peer leader) {
    return RegionHeartbeatRequest.newBuilder()
        .setHeader(pd.header())
        .setRegion(region)
        .setLeader(leader)
        .setTerm(6)
        .setApproximateSize(1)
        .build();
  }

  private static Peer voter(long id, long store) {
    return Peer.newBuilder().setId(id).setStoreId(store).build();
  }

  private static Region threeReplicas() {
    Region.Builder region =
        PdHarness.firstRegion().toBuilder().addPeers(voter(102, 2)).addPeers(voter(103, 3));
    region.getRegionEpochBuilder().setConfVer(5);
    return region.build();
  }

  @Test
  void getRegionReturnsNotBootstrappedBeforeBootstrap() {
    pd.lead();
    GetRegionResponse response =
        pd.await("GetRegion", GetRegionRequest.newBuilder().setHeader(pd.header()).build());
    assertThat(response.getHeader().getError().getType()).isEqualTo(ErrorType.NOT_BOOTSTRAPPED);
  }

  @Test
  void returnsEmptyResponseForUnknownRegion() {
    pd.lead().bootstrap();
    GetRegionResponse response =
        pd.await(
            "GetRegionByID",
            GetRegionByIDRequest.newBuilder().setHeader(pd.header()).setRegionId(5).build());
    assertThat(response.hasRegion()).isFalse();
    assertThat(response.getHeader().hasError()).isFalse();
  }

  @Test
  void allocatesSplitIdsForEveryPeer() {
    pd.lead().bootstrap();
    AskBatchSplitResponse response =
        pd.await(
            "AskBatchSplit",
            AskBatchSplitRequest.newBuilder()
                .setHeader(pd.header())
                .setRegion(threeReplicas())
                .setSplitCount(2)
                .build());
    assertThat(response.getIdsList()).hasSize(2);
    assertThat(response.getIds(0).getNewPeerIdsList()).hasSize(3);
    assertThat(response.getIds(1).getNewRegionId())
        .isEqualTo(response.getIds(0).getNewPeerIds(2) + 1);
  }

  @Test
  void routesToNewRegionsAfterSplitReport() {
    pd.lead().bootstrap();
    RpcReceiver<RegionHeartbeatRequest> heartbeats =
        pd.open("RegionHeartbeat", new FakeStream<RegionHeartbeatResponse>());
    heartbeats.onMessage(heartbeat(threeReplicas(), voter(102, 2)));
    Region.Builder parent = threeReplicas().toBuilder().setEndKey(PdHarness.key("m"));
    parent.getRegionEpochBuilder().setVersion(2);
    Region.Builder child =
        Region.newBuilder()
            .setId(200)
            .setStartKey(PdHarness.key("m"))
            .setRegionEpoch(parent.getRegionEpoch())
            .addPeers(voter(201, 1))
            .addPeers(voter(202, 2))
            .addPeers(voter(203, 3));
    pd.await(
        "ReportBatchSplit",
        ReportBatchSplitRequest.newBuilder()
            .setHeader(pd.header())
            .addRegions(child)
            .addRegions(parent)
            .build());
    GetRegionRequest atX =
        GetRegionRequest.newBuilder()
            .setHeader(pd.header())
            .setRegionKey(PdHarness.key("x"))
            .build();
    GetRegionResponse found = pd.await("GetRegion", atX);
    assertThat(found.getRegion().getId()).isEqualTo(200);
    assertThat(found.getLeader().getId()).isEqualTo(202);
    GetRegionResponse before = pd.await("GetPrevRegion", atX);
    assertThat(before.getRegion().getId()).isEqualTo(100);
    BatchScanRegionsRequest.Builder scan =
        BatchScanRegionsRequest.newBuilder().setHeader(pd.header()).setContainAllKeyRange(true);
    scan.addRangesBuilder().setStartKey(PdHarness.key("a")).setEndKey(PdHarness.key("b"));
    scan.addRangesBuilder().setStartKey(PdHarness.key("c")).setEndKey(PdHarness.key("z"));
    BatchScanRegionsResponse both = pd.await("BatchScanRegions", scan.build());
    assertThat(both.getHeader().hasError()).isFalse();
    assertThat(both.getRegionsList())
        .extracting(region -> region.getRegion().getId())
        .containsExactly(100L, 200L);
  }

  @Test
  void addsLearnerToNewRegionAndPromotesItOnceCaughtUp() {
    pd.lead().bootstrap();
    FakeStream<RegionHeartbeatResponse> commands = new FakeStream<>();
    RpcReceiver<RegionHeartbeatRequest> heartbeats = pd.open("RegionHeartbeat", commands);
    heartbeats.onMessage(heartbeat(PdHarness.firstRegion(), voter(101, 1)));
    pd.loop.advance(Duration.ofSeconds(1));
    RegionHeartbeatResponse add = commands.sent.get(0);
    Peer learner = add.getChangePeer().getPeer();
    assertThat(add.getHeader().getClusterId()).isEqualTo(pd.state.clusterId());
    assertThat(learner.getRole()).isEqualTo(PeerRole.Learner);
    assertThat(learner.getStoreId()).isEqualTo(2);

    commands.sent.clear();
    Region.Builder withLearner = PdHarness.firstRegion().toBuilder().addPeers(learner);
    withLearner.getRegionEpochBuilder().setConfVer(2);
    heartbeats.onMessage(
        heartbeat(withLearner.build(), voter(101, 1)).toBuilder().addPendingPeers(learner).build());
    pd.loop.advance(Duration.ofSeconds(3));
    assertThat(commands.sent).isEmpty();

    heartbeats.onMessage(heartbeat(withLearner.build(), voter(101, 1)));
    pd.loop.advance(Duration.ofMillis(1));
    assertThat(commands.sent.get(0).getChangePeer().getPeer())
        .isEqualTo(learner.toBuilder().setRole(PeerRole.Voter).build());
  }

  @Test
  void rejectsInvalidRegionMetadataInHeartbeatsAndSplitReports() {
    pd.lead().bootstrap();
    Region first = threeReplicas();
    Region.Builder newer = first.toBuilder();
    newer.getRegionEpochBuilder().setVersion(7);
    for (Region impossible :
        List.of(
            newer.clone().setStartKey(PdHarness.key("z")).setEndKey(PdHarness.key("M")).build(),
            newer.clone().addPeers(voter(102, 4)).build(),
            newer.clone().addPeers(voter(104, 2)).build(),
            newer.clone().addPeers(voter(-1, 4)).build(),
            newer.clone().clearPeers().build(),
            newer.clone().setId(-5).build())) {
      FakeStream<RegionHeartbeatResponse> commands = new FakeStream<>();
      pd.open("RegionHeartbeat", commands).onMessage(heartbeat(impossible, voter(102, 2)));
      CompletableFuture<?> split =
          pd.call(
              "ReportBatchSplit",
              ReportBatchSplitRequest.newBuilder()
                  .setHeader(pd.header())
                  .addRegions(impossible)
                  .build());
      pd.loop.advance(Duration.ofMillis(1));
      assertThat(commands.failure).hasMessageContaining("Invalid metadata for region");
      assertRejected(split, RpcStatus.INVALID_ARGUMENT, "Invalid metadata for region");
    }
    GetRegionResponse kept =
        pd.await("GetRegion", GetRegionRequest.newBuilder().setHeader(pd.header()).build());
    assertThat(kept.getRegion()).isEqualTo(PdHarness.firstRegion());
  }

  @Test
  void splitRegionsSendsCommandAndWaitsForNewRegion() {
    pd.lead().bootstrap();
    FakeStream<RegionHeartbeatResponse> commands = new FakeStream<>();
    RpcReceiver<RegionHeartbeatRequest> heartbeats = pd.open("RegionHeartbeat", commands);
    heartbeats.onMessage(heartbeat(threeReplicas(), voter(102, 2)));
    pd.loop.advance(Duration.ofMillis(1));
    CompletableFuture<SplitRegionsResponse> split =
        pd.call(
            "SplitRegions",
            SplitRegionsRequest.newBuilder()
                .setHeader(pd.header())
                .addSplitKeys(PdHarness.key("m"))
                .build());
    pd.loop.advance(Duration.ofMillis(100));
    assertThat(split).isNotDone();
    assertThat(commands.sent.get(0).getSplitRegion().getKeysList())
        .containsExactly(PdHarness.key("m"));
    Region.Builder child = threeReplicas().toBuilder().setId(200).setStartKey(PdHarness.key("m"));
    child.getRegionEpochBuilder().setVersion(2);
    heartbeats.onMessage(heartbeat(child.build(), voter(102, 2)));
    pd.loop.advance(Duration.ofMillis(100));
    assertThat(split.join().getRegionsIdList()).containsExactly(200L);
    assertThat(split.join().getFinishedPercentage()).isEqualTo(100);
  }

  @Test
  void getOperatorReportsScatterProgress() {
    pd.lead().bootstrap();
    FakeStream<RegionHeartbeatResponse> commands = new FakeStream<>();
    RpcReceiver<RegionHeartbeatRequest> heartbeats = pd.open("RegionHeartbeat", commands);
    heartbeats.onMessage(heartbeat(threeReplicas(), voter(102, 2)));
    pd.loop.advance(Duration.ofMillis(1));
    ScatterRegionResponse scattered =
        pd.await(
            "ScatterRegion",
            ScatterRegionRequest.newBuilder().setHeader(pd.header()).addRegionsId(100).build());
    assertThat(scattered.getFailedRegionsIdList()).isEmpty();
    assertThat(commands.sent.get(0).getTransferLeader().getPeer().getStoreId()).isEqualTo(1);
    GetOperatorRequest query =
        GetOperatorRequest.newBuilder().setHeader(pd.header()).setRegionId(100).build();
    GetOperatorResponse running = pd.await("GetOperator", query);
    assertThat(running.getDesc().toStringUtf8()).isEqualTo("scatter-region");
    assertThat(running.getStatus()).isEqualTo(OperatorStatus.RUNNING);
    heartbeats.onMessage(heartbeat(threeReplicas(), voter(101, 1)));
    pd.loop.advance(Duration.ofMillis(1));
    GetOperatorResponse done = pd.await("GetOperator", query);
    assertThat(done.getStatus()).isEqualTo(OperatorStatus.SUCCESS);
  }

  /**
   * Regression test for simulation seed 971889. Scattering replaced one of the region's two voters
   * and delayed the learner's promotion. The other voter was then found to be corrupt.
   */
  @Test
  void regionWithTooFewVotersIsNotScattered() {
    pd.lead().bootstrap();
    Region region =
        threeReplicas().toBuilder()
            .setPeers(2, voter(103, 3).toBuilder().setRole(PeerRole.Learner))
            .build();
    FakeStream<RegionHeartbeatResponse> commands = new FakeStream<>();
    pd.open("RegionHeartbeat", commands).onMessage(heartbeat(region, voter(102, 2)));
    pd.loop.advance(Duration.ofMillis(1));

    ScatterRegionResponse scattered =
        pd.await(
            "ScatterRegion",
            ScatterRegionRequest.newBuilder().setHeader(pd.header()).addRegionsId(100).build());

    assertThat(scattered.getFailedRegionsIdList()).containsExactly(100L);
    assertThat(commands.sent).isEmpty();
  }

  @Test
  void newLeaderRoutesImmediatelyFromPersistedRegions() {
    pd.lead().bootstrap();
    RpcReceiver<RegionHeartbeatRequest> heartbeats =
        pd.open("RegionHeartbeat", new FakeStream<RegionHeartbeatResponse>());
    heartbeats.onMessage(heartbeat(threeReplicas(), voter(102, 2)));
    pd.loop.advance(Duration.ofMillis(10));
    PdHarness next = new PdHarness();
    pd.state.records().forEach(record -> next.state.load(record.key(), record.value()));
    next.lead();
    assertThat(next.state.clusterId()).isEqualTo(pd.state.clusterId());
    GetRegionResponse found =
        next.await("GetRegion", GetRegionRequest.newBuilder().setHeader(next.header()).build());
    assertThat(found.getRegion()).isEqualTo(threeReplicas());
    assertThat(found.hasLeader()).isFalse();
  }

  /**
   * The number of ids for 10,000 splits of a region with 214,748 peers overflows an {@code int}.
   */
  @Test
  void rejectsSplitRequestWithTooManyPeers() {
    pd.lead().bootstrap();
    AskBatchSplitRequest.Builder request =
        AskBatchSplitRequest.newBuilder().setHeader(pd.header()).setSplitCount(10_000);
    for (int i = 0; i < 214_748; i++) {
      request.getRegionBuilder().addPeers(Peer.getDefaultInstance());
    }
    CompletableFuture<AskBatchSplitResponse> call = pd.call("AskBatchSplit", request.build());
    pd.loop.advance(Duration.ofMillis(1));
    assertRejected(call, RpcStatus.INVALID_ARGUMENT, "peers is too large: 214748 items");
    AllocIDRequest one = AllocIDRequest.newBuilder().setHeader(pd.header()).build();
    assertThat(pd.<AllocIDRequest, AllocIDResponse>await("AllocID", one).getId()).isPositive();
  }

  @Test
  void rangeStatisticsSumsRegionsThatOverlapRequestedRange() {
    pd.lead().bootstrap();
    RpcReceiver<RegionHeartbeatRequest> heartbeats =
        pd.open("RegionHeartbeat", new FakeStream<RegionHeartbeatResponse>());
    heartbeats.onMessage(
        heartbeat(threeReplicas(), voter(102, 2)).toBuilder()
            .setApproximateSize(1000)
            .setApproximateKeys(10)
            .build());
    RangeStatisticsResponse sum =
        pd.await(
            "RangeStatistics",
            RangeStatisticsRequest.newBuilder()
                .setHeader(pd.header())
                .setStartKey(PdHarness.key("a"))
                .build());
    assertThat(sum.getRegions()).isEqualTo(1);
    assertThat(sum.getApproximateBytes()).isEqualTo(1000);
    assertThat(sum.getApproximateKeys()).isEqualTo(10);
    assertThat(sum.getStoresList()).extracting(StoreLoad::getLeaders).containsExactly(0L, 1L, 0L);
  }
}

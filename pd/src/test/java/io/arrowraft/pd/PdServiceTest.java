package io.arrowraft.pd;

import static io.arrowraft.pd.PdHarness.assertRejected;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.config.SettingChange;
import io.arrowraft.pd.settings.ClusterSettings;
import io.arrowraft.pd.testing.FakeCall;
import io.arrowraft.pd.testing.FakeStream;
import io.arrowraft.proto.metapb.Store;
import io.arrowraft.proto.metapb.StoreLabel;
import io.arrowraft.proto.pd.SqlCollectRequest;
import io.arrowraft.proto.pd.SqlPollRequest;
import io.arrowraft.proto.pdpb.AllocIDRequest;
import io.arrowraft.proto.pdpb.AllocIDResponse;
import io.arrowraft.proto.pdpb.BootstrapRequest;
import io.arrowraft.proto.pdpb.BootstrapResponse;
import io.arrowraft.proto.pdpb.ErrorType;
import io.arrowraft.proto.pdpb.GetMembersRequest;
import io.arrowraft.proto.pdpb.GetMembersResponse;
import io.arrowraft.proto.pdpb.GetRegionRequest;
import io.arrowraft.proto.pdpb.GetRegionResponse;
import io.arrowraft.proto.pdpb.GetStoreRequest;
import io.arrowraft.proto.pdpb.GetStoreResponse;
import io.arrowraft.proto.pdpb.PutStoreRequest;
import io.arrowraft.proto.pdpb.PutStoreResponse;
import io.arrowraft.proto.pdpb.RequestHeader;
import io.arrowraft.proto.pdpb.StoreHeartbeatRequest;
import io.arrowraft.proto.pdpb.StoreHeartbeatResponse;
import io.arrowraft.proto.pdpb.TsoRequest;
import io.arrowraft.proto.pdpb.TsoResponse;
import io.arrowraft.proto.pdpb.UpdateServiceGCSafePointRequest;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.security.Role;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the RPCs for members, timestamps, ids and stores. */
class PdServiceTest {
  private final PdHarness pd = new PdHarness();

  @Test
  void getMembersNeedsNoClusterIdAndReportsLeaderOnceElected() {
    GetMembersRequest withoutClusterId = GetMembersRequest.getDefaultInstance();
    GetMembersResponse before = pd.await("GetMembers", withoutClusterId);
    assertThat(before.getLeader().getMemberId()).isZero();
    pd.lead();
    GetMembersResponse after = pd.await("GetMembers", withoutClusterId);
    assertThat(after.getHeader().getClusterId()).isNotZero();
    assertThat(after.getLeader().getClientUrls(0)).isEqualTo("http://127.0.0.1:2379");
    assertThat(after.getMembers(0).getClientUrls(0)).isEqualTo("http://127.0.0.1:2379");
  }

  @Test
  void nonLeaderRejectsRequestsAsUnavailable() {
    CompletableFuture<AllocIDResponse> call =
        pd.call("AllocID", AllocIDRequest.getDefaultInstance());
    pd.loop.advance(Duration.ofMillis(1));
    assertRejected(call, RpcStatus.UNAVAILABLE, "not leader");
  }

  @Test
  void onlyAdministratorsExchangeSqlReportsIfAStoreEnforcesGrants() {
    pd.lead().bootstrap();
    Map<String, Object> requests =
        Map.of(
            "CollectSqlReports", SqlCollectRequest.newBuilder().setHeader(pd.header()).build(),
            "PollSqlRequest",
                SqlPollRequest.newBuilder().setHeader(pd.header()).setStopped(true).build());
    requests.forEach(
        (method, request) -> pd.loop.await(pd.call(method, request, FakeCall.of(Role.CLIENT))));

    pd.await(
        "PutStore",
        PutStoreRequest.newBuilder()
            .setHeader(pd.header())
            .setStore(PdHarness.store(2).toBuilder().setEnforcesGrants(true))
            .build());

    requests.forEach(
        (method, request) -> {
          CompletableFuture<?> denied = pd.call(method, request, FakeCall.of(Role.CLIENT));
          pd.loop.advance(Duration.ofMillis(1));
          assertRejected(denied, RpcStatus.PERMISSION_DENIED, "enforce grants");
          pd.loop.await(pd.call(method, request, FakeCall.of(Role.ADMINISTRATOR)));
        });
  }

  @Test
  void rejectsRequestWithWrongClusterId() {
    pd.lead();
    CompletableFuture<AllocIDResponse> call =
        pd.call(
            "AllocID",
            AllocIDRequest.newBuilder()
                .setHeader(RequestHeader.newBuilder().setClusterId(5))
                .build());
    pd.loop.advance(Duration.ofMillis(1));
    assertRejected(call, RpcStatus.FAILED_PRECONDITION, "mismatch cluster id");
  }

  @Test
  void timestampStreamRespondsOncePerRequestInOrderAndCompletes() {
    pd.lead();
    FakeStream<TsoResponse> responses = new FakeStream<>();
    RpcReceiver<TsoRequest> requests = pd.open("Tso", responses);
    for (int count : new int[] {1, 5, 2}) {
      requests.onMessage(TsoRequest.newBuilder().setHeader(pd.header()).setCount(count).build());
    }
    requests.onComplete();
    pd.loop.advance(Duration.ofMillis(100));
    assertThat(responses.sent).extracting(TsoResponse::getCount).containsExactly(1, 5, 2);
    assertThat(responses.sent)
        .extracting(response -> response.getTimestamp().getLogical())
        .isSorted();
    assertThat(responses.completed).isTrue();
  }

  @Test
  void timestampStreamFailsOnWrongClusterId() {
    pd.lead();
    FakeStream<TsoResponse> responses = new FakeStream<>();
    RpcReceiver<TsoRequest> requests = pd.open("Tso", responses);
    requests.onMessage(TsoRequest.newBuilder().setCount(1).build());
    pd.loop.advance(Duration.ofMillis(100));
    assertThat(responses.failure.status()).isEqualTo(RpcStatus.FAILED_PRECONDITION);
    assertThat(responses.sent).isEmpty();
  }

  @Test
  void rejectsSecondBootstrap() {
    pd.lead().bootstrap();
    BootstrapResponse again =
        pd.await(
            "Bootstrap",
            BootstrapRequest.newBuilder()
                .setHeader(pd.header())
                .setStore(PdHarness.store(1))
                .setRegion(PdHarness.firstRegion())
                .build());
    assertThat(again.getHeader().getError().getType()).isEqualTo(ErrorType.ALREADY_BOOTSTRAPPED);
  }

  @Test
  void getStoreFailsWithStatusUnknownForUnknownStore() {
    pd.lead().bootstrap();
    CompletableFuture<GetStoreResponse> call =
        pd.call(
            "GetStore", GetStoreRequest.newBuilder().setHeader(pd.header()).setStoreId(9).build());
    pd.loop.advance(Duration.ofMillis(1));
    assertRejected(call, RpcStatus.UNKNOWN, "invalid store ID 9, not found");
  }

  @Test
  void rejectsHeartbeatOfUnregisteredStore() {
    pd.lead().bootstrap();
    StoreHeartbeatRequest.Builder request =
        StoreHeartbeatRequest.newBuilder().setHeader(pd.header());
    request.getStatsBuilder().setStoreId(7);
    StoreHeartbeatResponse response = pd.await("StoreHeartbeat", request.build());
    assertThat(response.getHeader().getError().getMessage()).contains("Store 7 is not registered");
  }

  @Test
  void allocatesConsecutiveIdRanges() {
    pd.lead();
    AllocIDRequest three = AllocIDRequest.newBuilder().setHeader(pd.header()).setCount(3).build();
    AllocIDResponse first = pd.await("AllocID", three);
    AllocIDResponse second = pd.await("AllocID", three);
    assertThat(second.getId()).isEqualTo(first.getId() + 3);
  }

  @Test
  void strictlyMatchLabelRequiresExactlyTheLocationLabels() {
    pd.lead().bootstrap();
    pd.loop.await(
        pd.log.propose(
            pd.leader
                .scheduling()
                .settings()
                .change(
                    new SettingChange(
                        Map.of(
                            ClusterSettings.STRICTLY_MATCH_LABEL.key(),
                            "true",
                            ClusterSettings.LOCATION_LABELS.key(),
                            "zone"),
                        Set.of()))));
    StoreLabel.Builder zone = StoreLabel.newBuilder().setKey("zone").setValue("z1");
    Store.Builder store = PdHarness.store(4).toBuilder();

    for (Store.Builder other :
        List.of(
            store.clone(), store.clone().addLabels(zone).addLabels(zone.clone().setKey("rak")))) {
      CompletableFuture<?> rejected = pd.call("PutStore", putting(other));
      pd.loop.advance(Duration.ofMillis(1));
      assertRejected(rejected, RpcStatus.INVALID_ARGUMENT, "strictly-match-label requires [zone]");
    }
    PutStoreResponse taken = pd.await("PutStore", putting(store.addLabels(zone)));
    assertThat(taken.getHeader().hasError()).isFalse();
  }

  private PutStoreRequest putting(Store.Builder store) {
    return PutStoreRequest.newBuilder().setHeader(pd.header()).setStore(store).build();
  }

  private PutStoreResponse put(long id, String address) {
    return pd.await(
        "PutStore",
        PutStoreRequest.newBuilder()
            .setHeader(pd.header())
            .setStore(PdHarness.store(id).toBuilder().setAddress(address))
            .build());
  }

  @Test
  void acceptsRestartedStoresThatSwappedAddresses() {
    pd.lead().bootstrap();
    pd.loop.advance(Duration.ofSeconds(30));
    String first = PdHarness.store(1).getAddress();
    assertThat(put(2, first).getHeader().hasError()).isFalse();
    assertThat(put(3, PdHarness.store(2).getAddress()).getHeader().hasError()).isFalse();
    assertThat(put(1, PdHarness.store(3).getAddress()).getHeader().hasError()).isFalse();
    assertThat(pd.state.store(2).orElseThrow().getAddress()).isEqualTo(first);
  }

  @Test
  void rejectsStoreRegistrationWithAddressOfAnotherLiveStore() {
    pd.lead().bootstrap();
    pd.loop.advance(Duration.ofSeconds(10));
    assertThat(put(2, PdHarness.store(3).getAddress()).getHeader().getError().getMessage())
        .contains("which belongs to store 3");
  }

  @Test
  void acceptsValidStoreAddressesAndRejectsMalformedOnes() {
    pd.lead().bootstrap();
    assertThat(put(2, "store_2:20160").getHeader().hasError()).isFalse();
    assertThat(put(3, "[::1]:20160").getHeader().hasError()).isFalse();
    for (String address : List.of("store 2:20160", "store-2", "store-2:0", "http://store-2:1")) {
      PutStoreRequest request =
          PutStoreRequest.newBuilder()
              .setHeader(pd.header())
              .setStore(PdHarness.store(2).toBuilder().setAddress(address))
              .build();
      CompletableFuture<PutStoreResponse> call = pd.call("PutStore", request);
      pd.loop.advance(Duration.ofMillis(1));
      assertRejected(call, RpcStatus.INVALID_ARGUMENT, "expected host:port");
    }
    assertThat(pd.state.store(2).orElseThrow().getAddress()).isEqualTo("store_2:20160");
  }

  @Test
  void rejectsServiceSafePointWithOversizedId() {
    pd.lead().bootstrap();
    CompletableFuture<?> call =
        pd.call(
            "UpdateServiceGCSafePoint",
            UpdateServiceGCSafePointRequest.newBuilder()
                .setHeader(pd.header())
                .setServiceId(PdHarness.key("s".repeat(17_000)))
                .setTTL(60)
                .build());
    pd.loop.advance(Duration.ofMillis(1));

    assertRejected(call, RpcStatus.INVALID_ARGUMENT, "service_id is too large: 17000 bytes");
    assertThat(pd.state.serviceSafePoints()).noneMatch(hold -> hold.service().size() == 17_000);
  }

  @Test
  void rejectsRequestsAfterLosingLeadership() {
    pd.lead().bootstrap();
    pd.log.setLeads(false);
    pd.leadership.steppedDown();
    CompletableFuture<GetRegionResponse> call =
        pd.call("GetRegion", GetRegionRequest.newBuilder().setHeader(pd.header()).build());
    pd.loop.advance(Duration.ofMillis(1));
    assertRejected(call, RpcStatus.UNAVAILABLE, "not leader");
  }
}

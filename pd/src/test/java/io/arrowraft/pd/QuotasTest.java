package io.arrowraft.pd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.pd.state.PdCommand;
import io.arrowraft.pd.testing.FakeCall;
import io.arrowraft.proto.metapb.Store;
import io.arrowraft.proto.pd.EtcdCommand;
import io.arrowraft.proto.pd.EtcdLease;
import io.arrowraft.proto.pdpb.AskBatchSplitRequest;
import io.arrowraft.proto.pdpb.PutStoreRequest;
import io.arrowraft.proto.pdpb.UpdateServiceGCSafePointRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class QuotasTest {
  private final PdHttpFixture api = new PdHttpFixture();
  private final PdHarness pd = api.harness;

  @Test
  void concurrentRequestsCannotExceedServiceSafePointQuotaTogether() {
    set("max-service-safe-points", "2");

    List<CompletableFuture<?>> calls = List.of(hold("a", 60), hold("b", 60), hold("c", 60));

    pd.loop.await(calls.get(0));
    pd.loop.await(calls.get(1));
    assertRejected(
        calls.get(2),
        "Quota exceeded: the request would result in 3 service safe points, and"
            + " quota.max-service-safe-points is 2. Remove unused service safe points, or raise the"
            + " quota.");
  }

  @Test
  void serviceSafePointsCanBeRenewedRemovedAndExpireWhenQuotaIsReached() {
    set("max-service-safe-points", "1");
    pd.loop.await(hold("a", 60));

    pd.loop.await(hold("a", 120));
    pd.loop.await(hold("a", 0));
    pd.loop.await(hold("b", 2));
    assertRejected(hold("c", 60), "quota.max-service-safe-points");
    pd.loop.advance(Duration.ofSeconds(3));
    pd.loop.await(hold("c", 60));
  }

  @Test
  void clientThatFillsItsShareOfServiceSafePointsBlocksNeitherOthersNorBackups() {
    set("max-service-safe-points", "3");
    set("max-service-safe-points-per-client", "2");
    pd.loop.await(hold("a", 60, "/10.0.0.1:1"));
    pd.loop.await(hold("b", 60, "/10.0.0.1:2"));

    assertRejected(hold("c", 60, "/10.0.0.1:3"), "3 service safe points of this client");
    pd.loop.await(hold("c", 60, "/10.0.0.2:1"));
    pd.loop.await(hold("backup-1", 60, "/10.0.0.1:4"));
  }

  @Test
  void rejectsEndlessServiceSafePoint() {
    assertRejected(hold("a", Long.MAX_VALUE), "quota.max-service-safe-point-ttl is 3024000 s");
  }

  @Test
  void storeQuotaAllowsReregistrationButRejectsNewStoreUntilRaised() {
    set("max-stores", "3");

    pd.loop.await(put(PdHarness.store(3)));
    assertRejected(put(PdHarness.store(4)), "4 stores, and quota.max-stores is 3");
    set("max-stores", "4");
    pd.loop.await(put(PdHarness.store(4)));
  }

  @Test
  void enforcesStoreLabelLimitAcrossRequests() {
    Store.Builder store = PdHarness.store(3).toBuilder();
    IntStream.range(0, 64).forEach(i -> store.addLabelsBuilder().setKey("k" + i).setValue("v"));
    pd.loop.await(put(store.build()));

    store.clearLabels().addLabelsBuilder().setKey("another").setValue("v");
    assertRejected(put(store.build()), "65 items, and the limit LABELS is 64");
    api.assertRejected("POST", "/store/3/label", "{\"another\":\"v\"}", "LABELS");
  }

  @Test
  void placementRulesAndRuleGroupsCountTowardsSameQuota() {
    set("max-placement-rules", "1");
    api.assertDone("POST", "/config/rule", rule("a", ""));

    api.assertRejected("POST", "/config/rule", rule("b", ""), "quota.max-placement-rules");
    api.assertRejected(
        "POST", "/config/rule_group", "{\"id\":\"g\",\"index\":1}", "quota.max-placement-rules");
    api.assertDone("POST", "/config/rule", rule("a", "61"));
    api.assertDone("DELETE", "/config/rule/pd/a", "");
    api.assertDone("POST", "/config/rule", rule("b", ""));
  }

  @Test
  void limitsTotalSizeOfMetadata() {
    set("max-metadata-size", "1KiB");

    api.assertRejected(
        "POST", "/config/rule", rule("a", "61".repeat(600)), "quota.max-metadata-size");
    set("max-metadata-size", "2KiB");
    api.assertDone("POST", "/config/rule", rule("a", "61".repeat(600)));
  }

  @Test
  void limitsKeyspacesAndLeases() {
    set("max-keyspaces", "1");
    set("max-etcd-leases", "1");
    String keyspace = "{\"id\":1,\"name\":\"a\",\"state\":\"ENABLED\"}";
    pd.loop.await(
        pd.leader.log().propose(PdCommand.ChangeSettings.put("keyspace/00000001", keyspace)));
    pd.loop.await(grant(1));

    assertRejected(
        pd.leader.log().propose(PdCommand.ChangeSettings.put("keyspace/00000002", keyspace)),
        "quota.max-keyspaces");
    assertRejected(grant(2), "quota.max-etcd-leases");
  }

  @Test
  void rejectsSplitThatWouldPutTooManyRegionsOnStore() {
    set("max-regions-per-store", "10");
    var request =
        AskBatchSplitRequest.newBuilder()
            .setHeader(pd.header())
            .setRegion(pd.leader.regions().find(100).orElseThrow().meta());

    pd.await("AskBatchSplit", request.setSplitCount(9).build());
    assertRejected(
        pd.call("AskBatchSplit", request.setSplitCount(10).build()), "11 regions on one store");
  }

  private void set(String quota, String value) {
    api.assertDone("POST", "/config", "{\"quota.%s\":\"%s\"}".formatted(quota, value));
  }

  private CompletableFuture<?> hold(String service, long seconds) {
    return hold(service, seconds, "test");
  }

  private CompletableFuture<?> hold(String service, long seconds, String peer) {
    return pd.call(
        "UpdateServiceGCSafePoint",
        UpdateServiceGCSafePointRequest.newBuilder()
            .setHeader(pd.header())
            .setServiceId(PdHarness.key(service))
            .setTTL(seconds)
            .setSafePoint(5)
            .build(),
        new FakeCall(peer));
  }

  private CompletableFuture<?> put(Store store) {
    return pd.call(
        "PutStore", PutStoreRequest.newBuilder().setHeader(pd.header()).setStore(store).build());
  }

  private CompletableFuture<?> grant(long id) {
    EtcdLease lease = EtcdLease.newBuilder().setId(id).setTimeToLive(60).build();
    return pd.leader
        .log()
        .propose(new PdCommand.ChangeEtcd(EtcdCommand.newBuilder().setGrant(lease).build()));
  }

  private static String rule(String id, String startKey) {
    return "{\"id\":\"%s\",\"role\":\"learner\",\"count\":1,\"start_key\":\"%s\"}"
        .formatted(id, startKey);
  }

  private void assertRejected(CompletableFuture<?> call, String message) {
    assertThatThrownBy(() -> pd.loop.await(call)).hasMessageContaining(message);
    assertThat(call).isCompletedExceptionally();
  }
}

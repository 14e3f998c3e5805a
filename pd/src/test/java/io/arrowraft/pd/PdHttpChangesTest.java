package io.arrowraft.pd;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.keys.Timestamps;
import io.arrowraft.pd.state.PdCommand;
import io.arrowraft.proto.metapb.StoreState;
import io.arrowraft.runtime.rpc.ProtocolVersion;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests administrative changes through the HTTP API, and the errors returned for invalid ones. */
class PdHttpChangesTest {
  private final PdHttpFixture api = new PdHttpFixture();
  private final PdHarness harness = api.harness;

  @Test
  void resetTsAdvancesTimestampsPastFutureSafePoint() {
    long future = Timestamps.of(api.harness.loop.wallMillis() + 90_000, 5);
    api.harness.state.apply(new PdCommand.AdvanceSafePoint(future));
    assertThat(api.json("/gc/safepoint").get("gc_safe_point_ahead_seconds").asInt())
        .isBetween(80, 90);

    api.assertDone("POST", "/admin/reset-ts", "{\"tso\":\"" + future + "\"}");

    assertThat(api.harness.loop.await(api.harness.leader.timestamps().next(1)))
        .isGreaterThan(future);
    assertThat(api.json("/gc/safepoint").get("gc_safe_point_ahead_seconds").asInt()).isZero();
    api.assertRejected(
        "POST", "/admin/reset-ts", "{\"tso\":\"" + future + "\"}", "cannot move backwards");
    api.assertRejected(
        "POST",
        "/admin/reset-ts",
        "{\"tso\":\"" + (future + Timestamps.of(90_000_000, 0)) + "\"}",
        "force-use-larger");
  }

  @Test
  void rejectsDrainWhenTooFewStoresWouldRemain() {
    api.assertRejected(
        "DELETE", "/store/3", "", "Store 3 cannot be drained: 3 replicas are required and only 2");

    api.addFourthStore();
    api.assertDone("DELETE", "/store/3", "");
    assertThat(api.json("/store/3").at("/store/state_name").asText()).isEqualTo("Offline");
    api.assertDone("POST", "/store/3/state?state=Up", "");
    assertThat(api.json("/store/3").at("/store/state_name").asText()).isEqualTo("Up");
  }

  @Test
  void drainedStoreBecomesTombstoneAndCanBeRemoved() {
    api.addFourthStore();
    api.assertDone("DELETE", "/store/4", "");
    harness.loop.advance(Duration.ofSeconds(1));

    assertThat(api.json("/store/4").at("/store/state_name").asText()).isEqualTo("Tombstone");
    assertThat(api.json("/stores").get("count").asInt()).isEqualTo(3);
    api.assertDone("DELETE", "/stores/remove-tombstone", "");
    assertThat(api.get("/store/4").status()).isEqualTo(404);
  }

  @Test
  void rejectsForcedRemovalOfLiveStore() {
    api.assertRejected("DELETE", "/store/3?force=true", "", "cannot be marked as destroyed");
    harness.loop.advance(Duration.ofMinutes(1));
    api.assertDone("DELETE", "/store/3?force=true", "");
    api.assertRejected("POST", "/store/3/state?state=Up", "", "physically destroyed");
    assertThat(harness.state.store(3).orElseThrow().getState()).isEqualTo(StoreState.Offline);
  }

  @Test
  void setsStoreLabelsWeightsAndLimits() {
    api.assertDone("POST", "/store/1/label", "{\"zone\":\"a\",\"disk\":\"ssd\"}");
    api.assertDone("POST", "/store/1/label", "{\"Zone\":\"b\"}");
    api.assertDone("DELETE", "/store/1/label?key=disk", "");
    assertThat(api.json("/store/1").at("/store/labels").toString())
        .isEqualTo("[{\"key\":\"Zone\",\"value\":\"b\"}]");

    api.assertDone("POST", "/store/1/weight", "{\"leader\":2}");
    assertThat(api.json("/store/1").at("/status/leader_weight").asDouble()).isEqualTo(2);
    assertThat(api.json("/store/1").at("/status/region_weight").asDouble()).isEqualTo(1);

    api.assertDone("POST", "/store/1/limit", "{\"type\":\"add-peer\",\"rate\":30}");
    api.assertDone("POST", "/stores/limit", "{\"type\":\"remove-peer\",\"rate\":5}");
    assertThat(api.json("/stores/limit").get("1").toString())
        .isEqualTo("{\"add-peer\":30.0,\"remove-peer\":5.0}");
    api.assertRejected(
        "POST", "/stores/limit", "{\"rate\":0}", "must be greater than 0 peers per minute");
  }

  @Test
  void configReportsTheClusterVersionInsteadOfTheMembersOwn() {
    ProtocolVersion later = ProtocolVersion.parse("99.0.0");
    harness.state.apply(new PdCommand.RaiseClusterVersion(later));
    assertThat(api.json("/config").get("cluster-version").asText()).isEqualTo("99.0.0");
  }

  @Test
  void validatesAppliesAndPersistsSettings() {
    api.assertDone("POST", "/config", "{\"leader-schedule-limit\":2}");
    api.assertDone("POST", "/config", "{\"schedule\":{\"max-store-down-time\":\"1h\"}}");
    api.assertDone("POST", "/config", "{\"replication.max-replicas\":5}");
    assertThat(api.json("/config").at("/schedule/leader-schedule-limit").asInt()).isEqualTo(2);
    assertThat(api.json("/config/schedule").get("max-store-down-time").asText())
        .isEqualTo("1h0m0s");
    assertThat(api.json("/config/replicate").get("max-replicas").asInt()).isEqualTo(5);

    PdHarness next = new PdHarness();
    harness.state.records().forEach(r -> next.state.load(r.key(), r.value()));
    assertThat(next.leader.scheduling().settings().config().downAfter())
        .isEqualTo(Duration.ofHours(1));

    api.assertRejected(
        "POST",
        "/config",
        "{\"leader-schedule\":2}",
        "did you mean schedule.leader-schedule-limit");
    api.assertRejected(
        "POST", "/config", "{\"low-space-ratio\":0.5}", "high-space-ratio (0.7) must not");
    api.assertRejected(
        "POST", "/config", "{\"max-store-down-time\":\"soon\"}", "a duration, such as");
    api.assertRejected(
        "POST", "/config", "{\"isolation-level\":\"zone\"}", "one of the location-labels");
  }

  @Test
  void addsRemovesAndPausesSchedulers() {
    api.assertRejected(
        "POST", "/schedulers", "{\"name\":\"evict-leader-scheduler\"}", "requires a store id");
    api.assertDone("POST", "/schedulers", "{\"name\":\"evict-leader-scheduler\",\"store_id\":1}");
    assertThat(api.json("/scheduler-config/evict-leader-scheduler").get("store_id").asInt())
        .isEqualTo(1);
    harness.loop.advance(Duration.ofSeconds(1));
    assertThat(api.json("/operators/100").get("desc").asText()).isEqualTo("evict-leader");

    api.assertDone("DELETE", "/schedulers/evict-leader-scheduler", "");
    api.assertRejected("DELETE", "/schedulers/evict-leader-scheduler", "", "is not running");
    api.assertDone("POST", "/schedulers/balance-leader-scheduler", "{\"delay\":60}");
    assertThat(api.json("/schedulers?status=paused").toString())
        .isEqualTo("[\"balance-leader-scheduler\"]");
    api.assertDone("DELETE", "/schedulers/balance-region-scheduler", "");
    assertThat(api.json("/schedulers").toString()).doesNotContain("balance-region-scheduler");
  }

  @Test
  void addingEvictLeaderSchedulerAgainExtendsItsStoreList() {
    String evict = "{\"name\":\"evict-leader-scheduler\",\"store_id\":%d}";
    String config = "/scheduler-config/evict-leader-scheduler";
    var first = api.begin("POST", "/schedulers", evict.formatted(1));
    var concurrent = api.begin("POST", "/schedulers", evict.formatted(2));
    assertThat(harness.loop.await(first).status()).isEqualTo(200);
    assertThat(harness.loop.await(concurrent).status()).isEqualTo(200);
    assertThat(api.json(config).path("store_ids")).hasToString("[1,2]");

    api.assertDone("POST", "/schedulers/evict-leader-scheduler", "{\"delay\":60}");
    api.assertDone("POST", config + "/config", "{\"store_id\":3}");
    assertThat(api.json(config).path("store_ids")).hasToString("[1,2,3]");
    assertThat(api.json("/schedulers?status=paused")).hasSize(1);
    api.assertRejected("POST", "/schedulers", evict.formatted(77), "Store 77 does not exist");

    api.assertDone("POST", config + "/config", "{\"store_ids\":[1,3]}");
    api.assertDone("DELETE", "/schedulers/evict-leader-scheduler-1", "");
    assertThat(api.json(config).path("store_ids")).hasToString("[3]");
    api.assertRejected("DELETE", "/schedulers/evict-leader-scheduler-1", "", "its stores are [3]");
    api.assertDone("DELETE", "/schedulers/evict-leader-scheduler-3", "");
    assertThat(api.get(config).status()).isEqualTo(404);
  }

  @Test
  void setsAndEnforcesPlacementRules() {
    assertThat(api.json("/config/rules").at("/0/count").asInt()).isEqualTo(3);
    api.assertDone(
        "POST",
        "/config/rule",
        "{\"group_id\":\"pd\",\"id\":\"default\",\"role\":\"voter\",\"count\":1}");
    assertThat(api.json("/config/rules/region/100").at("/0/count").asInt()).isEqualTo(1);
    harness.loop.advance(Duration.ofSeconds(1));
    assertThat(api.json("/operators/100").get("desc").asText()).isEqualTo("remove-extra-replica");
    api.assertRejected("DELETE", "/config/rule/pd/default", "", "would allow no leader");
    api.assertRejected(
        "DELETE", "/config/rule/pd/other", "", "Placement rule pd/other does not exist");
    api.assertRejected(
        "POST",
        "/config/rule",
        "{\"id\":\"x\",\"role\":\"boss\",\"count\":1}",
        "The role must be one of");
  }

  @Test
  void listsUnhealthyRegionsAndClusterStatus() {
    assertThat(api.json("/regions/check/miss-peer").get("count").asInt()).isZero();
    api.assertDone("POST", "/config", "{\"max-replicas\":5}");
    assertThat(api.json("/regions/check/miss-peer").get("count").asInt()).isEqualTo(1);
    api.assertRejected("GET", "/regions/check/weather", "", "Unknown region check 'weather'");
    assertThat(api.json("/regions/size?limit=1").at("/regions/0/id").asInt()).isEqualTo(100);
    assertThat(api.json("/regions/sibling/100").get("count").asInt()).isZero();
    assertThat(api.json("/cluster/status").get("is_initialized").asBoolean()).isTrue();
    assertThat(api.json("/hotspot/regions/write").has("as_leader")).isTrue();
    assertThat(api.json("/hotspot/stores").has("bytes-read-rate")).isTrue();
  }
}

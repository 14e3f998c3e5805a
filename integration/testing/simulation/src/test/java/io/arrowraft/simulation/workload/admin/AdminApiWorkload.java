package io.arrowraft.simulation.workload.admin;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.Bytes;
import io.arrowraft.pd.client.PdRegion;
import io.arrowraft.pd.client.StoreInfo;
import io.arrowraft.simulation.check.Violation;
import io.arrowraft.simulation.workload.SimulatedAdminClient;
import io.arrowraft.simulation.workload.Workload;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * Exercises the administrative HTTP API. Queries cluster state and changes settings, schedulers,
 * placement rules, store labels, weights and limits, and the placement driver leader. Disruptive
 * changes are reverted at the end so that the cluster can stabilize.
 */
public final class AdminApiWorkload implements Workload {
  private static final int REGIONS_MAX = 1_000;

  /**
   * Query paths. {@code S}, {@code R} and {@code K} are placeholders for a store, region and key.
   */
  private static final List<String> QUERIES =
      List.of(
          "/stores",
          "/store/S",
          "/stores/limit",
          "/regions",
          "/regions/count",
          "/regions/key?key=K&format=hex&limit=3",
          "/regions/store/S",
          "/regions/check/miss-peer",
          "/regions/check/down-peer",
          "/regions/check/pending-peer",
          "/regions/check/empty-region",
          "/regions/sibling/R",
          "/regions/size?limit=2",
          "/regions/writeflow",
          "/regions/confver",
          "/region/id/R",
          "/region/key/K?format=hex",
          "/operators",
          "/operators?kind=admin,replica",
          "/operators/R",
          "/operators/records",
          "/schedulers",
          "/scheduler-config",
          "/checker/merge",
          "/config",
          "/config/schedule",
          "/config/replicate",
          "/config/rules",
          "/config/rules/region/R",
          "/config/rules/key/K",
          "/config/rule_groups",
          "/config/rule_group/pd",
          "/hotspot/regions/read",
          "/hotspot/regions/write",
          "/hotspot/stores",
          "/gc/safepoint",
          "/cluster",
          "/cluster/status",
          "/members",
          "/health",
          "/leader",
          "/version");

  /** Start of a placement rule that adds one learner, optionally limited by labels or key range. */
  private static final String READER =
      "{\"group_id\":\"pd\",\"id\":\"reader\",\"role\":\"learner\",\"count\":1";

  private static final List<SimulatedAdminClient.Request> CHANGES =
      List.of(
          config("\"leader-schedule-limit\":2,\"region-schedule-limit\":4"),
          config("\"enable-joint-consensus\":false"),
          config("\"enable-joint-consensus\":true"),
          config("\"merge-schedule-limit\":4,\"split-merge-interval\":\"1s\""),
          config("\"max-merge-region-size\":1,\"max-merge-region-keys\":40"),
          config("\"tolerant-size-ratio\":0.5,\"max-snapshot-count\":2"),
          config("\"location-labels\":\"zone\",\"isolation-level\":\"zone\""),
          config("\"location-labels\":\"zone\""),
          config("\"halt-scheduling\":true"),
          config("\"halt-scheduling\":false"),
          config("\"store-limit\":600,\"replica-schedule-limit\":8"),
          config("\"patrol-region-interval\":\"50ms\",\"patrol-region-batch\":2"),
          config("\"no-such-setting\":1"),
          post("/schedulers", "{\"name\":\"evict-leader-scheduler\",\"store_id\":S}"),
          post("/schedulers", "{\"name\":\"grant-leader-scheduler\",\"store_id\":S}"),
          post("/schedulers", "{\"name\":\"shuffle-leader-scheduler\"}"),
          post("/schedulers", "{\"name\":\"shuffle-region-scheduler\"}"),
          post("/schedulers", "{\"name\":\"shuffle-hot-region-scheduler\"}"),
          post("/schedulers/balance-region-scheduler", "{\"delay\":2}"),
          post("/checker/merge", "{\"delay\":2}"),
          delete("/schedulers/evict-leader-scheduler"),
          delete("/schedulers/grant-leader-scheduler"),
          delete("/schedulers/shuffle-leader-scheduler"),
          delete("/schedulers/shuffle-region-scheduler"),
          delete("/schedulers/balance-leader-scheduler"),
          post("/schedulers", "{\"name\":\"balance-leader-scheduler\"}"),
          post("/store/S/weight", "{\"leader\":0.5,\"region\":2}"),
          post("/store/S/label", "{\"disk\":\"fast\"}"),
          delete("/store/S/label?key=disk"),
          post("/store/S/limit", "{\"type\":\"add-peer\",\"rate\":120}"),
          post("/stores/limit", "{\"rate\":600}"),
          delete("/stores/remove-tombstone"),
          post("/config/rule", READER + "}"),
          post("/config/rule", READER + where("in", "\"z1\",\"z2\"")),
          post("/config/rule", READER + where("notIn", "\"z1\"")),
          post("/config/rule", READER + where("exists", "")),
          post("/config/rule", READER + where("notExists", "")),
          post(
              "/config/rule", READER + ",\"start_key\":\"7261772f33\",\"end_key\":\"7261772f36\"}"),
          delete("/config/rule/pd/reader"),
          post("/config/rule_group", "{\"id\":\"g\",\"index\":2,\"override\":false}"),
          post("/operators", "{\"name\":\"scatter-regions\",\"region_ids\":[R],\"retry_limit\":1}"),
          post("/operators", "{\"name\":\"split-region\",\"region_id\":R,\"policy\":\"scan\"}"),
          post(
              "/operators",
              "{\"name\":\"merge-region\",\"source_region_id\":R,\"target_region_id\":N}"),
          post("/leader/resign", ""),
          post("/members/name/pd-1", "{\"leader-priority\":3}"),
          post("/leader/transfer/pd-2", ""));

  private static final List<SimulatedAdminClient.Request> STORE_REQUESTS =
      List.of(
          new SimulatedAdminClient.Request("GET", "/status", ""),
          new SimulatedAdminClient.Request("GET", "/regions", ""),
          new SimulatedAdminClient.Request("GET", "/config", ""),
          new SimulatedAdminClient.Request("GET", "/metrics", ""),
          storeConfig("\"storage.flow-control.l0-files-threshold\":18"),
          storeConfig("\"storage.flow-control.memtables-limit\":5"),
          storeConfig("\"storage.flow-control.soft-pending-compaction-bytes-limit\":\"16GB\""),
          storeConfig("\"storage.flow-control.queue-delay\":\"300ms\""),
          storeConfig("\"server.snap-io-max-bytes-per-sec\":\"64MB\""),
          storeConfig("\"server.concurrent-send-snap-limit\":3"),
          storeConfig("\"coprocessor.region-split-keys\":5000,\"log.level\":\"warn\""),
          storeConfig("\"log.level\":\"loud\""),
          storeConfig("\"no.such.setting\":1"));

  /** Requests that revert the changes that would keep the cluster from stabilizing. */
  private static final List<SimulatedAdminClient.Request> REVERTS =
      List.of(
          config("\"halt-scheduling\":false,\"enable-joint-consensus\":true"),
          config("\"location-labels\":\"\",\"isolation-level\":\"\""),
          config("\"leader-schedule-limit\":8,\"region-schedule-limit\":2048"),
          config("\"replica-schedule-limit\":64,\"merge-schedule-limit\":0"),
          config("\"patrol-region-interval\":\"200ms\",\"patrol-region-batch\":512"),
          config("\"max-snapshot-count\":64"),
          post("/stores/limit", "{\"rate\":600}"),
          delete("/schedulers/evict-leader-scheduler"),
          delete("/schedulers/grant-leader-scheduler"),
          delete("/schedulers/shuffle-leader-scheduler"),
          delete("/schedulers/shuffle-region-scheduler"),
          delete("/schedulers/shuffle-hot-region-scheduler"),
          delete("/config/rule/pd/reader"),
          post("/members/name/pd-1", "{\"leader-priority\":0}"));

  private final SimulatedAdminClient admin;

  public AdminApiWorkload(SimulatedAdminClient admin) {
    this.admin = admin;
  }

  private static String where(String op, String zones) {
    return ",\"label_constraints\":[{\"key\":\"zone\",\"op\":\"%s\",\"values\":[%s]}]}"
        .formatted(op, zones);
  }

  private static SimulatedAdminClient.Request config(String settings) {
    return post("/config", "{" + settings + "}");
  }

  private static SimulatedAdminClient.Request storeConfig(String settings) {
    return post("/config", "{" + settings + "}");
  }

  private static SimulatedAdminClient.Request post(String path, String body) {
    return new SimulatedAdminClient.Request("POST", path, body);
  }

  private static SimulatedAdminClient.Request delete(String path) {
    return new SimulatedAdminClient.Request("DELETE", path, "");
  }

  @Override
  public String name() {
    return "desk";
  }

  @Override
  public CompletableFuture<Void> prepare(AsyncClient client) {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletableFuture<Void> operate(AsyncClient client, RandomGenerator random) {
    if (random.nextInt(100) < 15) {
      admin.sendToStores(STORE_REQUESTS.get(random.nextInt(STORE_REQUESTS.size())));
      return CompletableFuture.completedFuture(null);
    }
    SimulatedAdminClient.Request request =
        random.nextInt(100) < 60
            ? new SimulatedAdminClient.Request(
                "GET", QUERIES.get(random.nextInt(QUERIES.size())), "")
            : CHANGES.get(random.nextInt(CHANGES.size()));
    return client
        .placement()
        .stores()
        .thenCompose(
            stores ->
                client
                    .placement()
                    .scanRegions(Bytes.EMPTY, Bytes.EMPTY, REGIONS_MAX)
                    .thenAccept(
                        regions -> {
                          if (!stores.isEmpty() && !regions.isEmpty()) {
                            // Do not wait: the sending machine may crash before the response
                            // arrives.
                            admin.send(filledIn(request, stores, regions, random));
                          }
                        }));
  }

  private static SimulatedAdminClient.Request filledIn(
      SimulatedAdminClient.Request request,
      List<StoreInfo> stores,
      List<PdRegion> regions,
      RandomGenerator random) {
    int at = random.nextInt(regions.size());
    PdRegion region = regions.get(at);
    String store = String.valueOf(stores.get(random.nextInt(stores.size())).id());
    String key = region.startKey().isEmpty() ? "61" : hex(region.startKey());
    long next = regions.get(Math.min(at + 1, regions.size() - 1)).id();
    return new SimulatedAdminClient.Request(
        request.method(),
        request
            .path()
            .replace("/S", "/" + store)
            .replace("/R", "/" + region.id())
            .replace("/K", "/" + key)
            .replace("=K", "=" + key),
        request
            .body()
            .replace(":S}", ":" + store + "}")
            .replace(":R,", ":" + region.id() + ",")
            .replace("[R]", "[" + region.id() + "]")
            .replace(":N}", ":" + next + "}"));
  }

  private static String hex(Bytes key) {
    return HexFormat.of().formatHex(key.toByteArray());
  }

  @Override
  public CompletableFuture<Void> stabilize(AsyncClient client) {
    return admin.sendAll(REVERTS);
  }

  @Override
  public List<Violation> check() {
    return admin.violations();
  }
}

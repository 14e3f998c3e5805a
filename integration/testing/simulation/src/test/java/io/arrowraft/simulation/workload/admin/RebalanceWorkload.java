package io.arrowraft.simulation.workload.admin;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.Bytes;
import io.arrowraft.pd.client.PdRegion;
import io.arrowraft.pd.client.StoreInfo;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.simulation.check.Violation;
import io.arrowraft.simulation.workload.SimulatedAdminClient;
import io.arrowraft.simulation.workload.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * Continuously moves replicas and leaders, and drains stores, which then either rejoin as new
 * stores or are brought back up. It never requests fewer than three voters for a region. Many
 * requests are rejected; this is not a failure.
 */
public final class RebalanceWorkload implements Workload {
  private static final int REGIONS_MAX = 1_000;
  private static final int VOTERS = 3;

  private final SimulatedAdminClient admin;

  public RebalanceWorkload(SimulatedAdminClient admin) {
    this.admin = admin;
  }

  @Override
  public String name() {
    return "storm";
  }

  @Override
  public CompletableFuture<Void> prepare(AsyncClient client) {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletableFuture<Void> operate(AsyncClient client, RandomGenerator random) {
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
                          if (!regions.isEmpty() && !stores.isEmpty()) {
                            sendRandomRequest(
                                stores, regions.get(random.nextInt(regions.size())), random);
                          }
                        }));
  }

  /**
   * Sends a random request without waiting, because the sending machine may crash before the
   * response arrives.
   */
  private void sendRandomRequest(List<StoreInfo> stores, PdRegion region, RandomGenerator random) {
    int dice = random.nextInt(100);
    if (dice < 35) {
      any(region.peers(), random)
          .ifPresent(peer -> operator("transfer-leader", region, ",\"to_store_id\":", peer));
    } else if (dice < 60) {
      movePeer(stores, region, random);
    } else if (dice < 75) {
      moveRegion(stores, region, random);
    } else if (dice < 85) {
      String name = random.nextBoolean() ? "add-peer" : "add-learner";
      any(without(stores, region), random)
          .ifPresent(store -> operator(name, region, ",\"store_id\":" + store.id()));
    } else if (dice < 88) {
      any(region.peers(), random)
          .ifPresent(peer -> operator("promote-learner", region, ",\"store_id\":", peer));
    } else if (dice < 91) {
      operator("scatter-region", region, "");
    } else if (dice < 93) {
      admin.send(new SimulatedAdminClient.Request("DELETE", "/operators/" + region.id(), ""));
    } else {
      long store = stores.get(random.nextInt(stores.size())).id();
      String state = random.nextInt(100) < 70 ? "Offline" : "Up";
      admin.send(state(store, state));
    }
  }

  private void movePeer(List<StoreInfo> stores, PdRegion region, RandomGenerator random) {
    any(region.peers(), random)
        .ifPresent(
            from ->
                any(without(stores, region), random)
                    .ifPresent(
                        to ->
                            operator(
                                "transfer-peer",
                                region,
                                ",\"from_store_id\":%d,\"to_store_id\":%d"
                                    .formatted(from.getStoreId(), to.id()))));
  }

  /** Moves a region to random stores, with a designated leader and sometimes an extra learner. */
  private void moveRegion(List<StoreInfo> stores, PdRegion region, RandomGenerator random) {
    if (stores.size() < VOTERS) {
      return;
    }
    List<StoreInfo> left = new ArrayList<>(stores);
    StringJoiner ids = new StringJoiner(",");
    StringJoiner roles = new StringJoiner(",");
    int leader = random.nextInt(VOTERS);
    int count = VOTERS + (left.size() > VOTERS && random.nextInt(3) == 0 ? 1 : 0);
    for (int i = 0; i < count; i++) {
      ids.add(String.valueOf(left.remove(random.nextInt(left.size())).id()));
      roles.add(i == leader ? "\"leader\"" : i < VOTERS ? "\"voter\"" : "\"learner\"");
    }
    operator(
        "transfer-region",
        region,
        ",\"to_store_ids\":[" + ids + "],\"peer_roles\":[" + roles + "]");
  }

  private void operator(String name, PdRegion region, String store, Peer peer) {
    operator(name, region, store + peer.getStoreId());
  }

  private void operator(String name, PdRegion region, String rest) {
    admin.send(
        new SimulatedAdminClient.Request(
            "POST",
            "/operators",
            "{\"name\":\"%s\",\"region_id\":%d%s}".formatted(name, region.id(), rest)));
  }

  private static SimulatedAdminClient.Request state(long store, String state) {
    return new SimulatedAdminClient.Request(
        "POST", "/store/" + store + "/state?state=" + state, "");
  }

  private static List<StoreInfo> without(List<StoreInfo> stores, PdRegion region) {
    return stores.stream()
        .filter(store -> region.peers().stream().noneMatch(peer -> peer.getStoreId() == store.id()))
        .toList();
  }

  private static <T> Optional<T> any(List<T> list, RandomGenerator random) {
    return list.isEmpty() ? Optional.empty() : Optional.of(list.get(random.nextInt(list.size())));
  }

  /** Sets all remaining stores to Up, which cancels any drain. */
  @Override
  public CompletableFuture<Void> stabilize(AsyncClient client) {
    return client
        .placement()
        .stores()
        .thenCompose(
            stores ->
                admin.sendAll(stores.stream().map(store -> state(store.id(), "Up")).toList()));
  }

  /**
   * Returns only violations from admin requests that failed with an internal error. The other
   * workloads detect incorrect replica moves.
   */
  @Override
  public List<Violation> check() {
    return admin.violations();
  }
}

package io.arrowraft.simulation.workload.admin;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.Bytes;
import io.arrowraft.pd.client.PdRegion;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.store.MergeRegionRequest;
import io.arrowraft.proto.store.MergeRegionResponse;
import io.arrowraft.proto.store.StoreAdminGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.simulation.check.Violation;
import io.arrowraft.simulation.workload.Workload;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Merges adjacent regions while other workloads split and move them. Most merge requests have no
 * effect because replicas lag, are on different stores or the regions have changed; this is not a
 * failure.
 */
public final class MergeWorkload implements Workload {
  private static final RpcMethod<MergeRegionRequest, MergeRegionResponse> MERGE_REGION =
      RpcMethods.of(StoreAdminGrpc.getMergeRegionMethod());
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final int REGIONS_MAX = 1_000;

  private final Supplier<RpcClient> rpc;

  /**
   * Creates the workload.
   *
   * @param rpc supplies the current RPC client of a machine that may have restarted
   */
  public MergeWorkload(Supplier<RpcClient> rpc) {
    this.rpc = rpc;
  }

  @Override
  public String name() {
    return "merge";
  }

  @Override
  public CompletableFuture<Void> prepare(AsyncClient client) {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletableFuture<Void> operate(AsyncClient client, RandomGenerator random) {
    return client
        .placement()
        .scanRegions(Bytes.EMPTY, Bytes.EMPTY, REGIONS_MAX)
        .thenCompose(
            regions -> {
              if (regions.size() < 2) {
                return CompletableFuture.completedFuture(null);
              }
              int left = random.nextInt(regions.size() - 1);
              boolean leftward = random.nextBoolean();
              PdRegion source = regions.get(leftward ? left + 1 : left);
              PdRegion target = regions.get(leftward ? left : left + 1);
              return requestMerge(client, source, target);
            });
  }

  private CompletableFuture<Void> requestMerge(
      AsyncClient client, PdRegion source, PdRegion target) {
    Optional<Peer> leader = source.leader();
    if (leader.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    MergeRegionRequest request =
        MergeRegionRequest.newBuilder().setRegionId(source.id()).setTarget(target.meta()).build();
    return client
        .placement()
        .store(leader.get().getStoreId())
        .thenAccept(
            store ->
                store.ifPresent(
                    found ->
                        // Do not wait: this machine may crash before the response arrives.
                        rpc.get().call(found.address(), MERGE_REGION, request, TIMEOUT)));
  }

  /** Returns no violations: an incorrect merge is detected by the other workloads. */
  @Override
  public List<Violation> check() {
    return List.of();
  }
}

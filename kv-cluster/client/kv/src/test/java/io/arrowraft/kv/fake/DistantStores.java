package io.arrowraft.kv.fake;

import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** RPC client that adds latency to the calls to all stores except one nearby store. */
public final class DistantStores implements RpcClient {
  private final FakeCluster cluster;
  private final VirtualWorld world;
  private final String near;
  private final Duration extraLatency;

  /**
   * Creates the client.
   *
   * @param extraLatency additional latency of calls to the other stores
   */
  public DistantStores(FakeCluster cluster, VirtualWorld world, long near, Duration extraLatency) {
    this.cluster = cluster;
    this.world = world;
    this.near = "store-" + near + ":";
    this.extraLatency = extraLatency;
  }

  @Override
  public <Q, R> CompletableFuture<R> call(
      String address, RpcMethod<Q, R> method, Q request, Duration timeout) {
    if (!address.startsWith("store-") || address.startsWith(near)) {
      return cluster.call(address, method, request, timeout);
    }
    CompletableFuture<Void> arrived = new CompletableFuture<>();
    world.later(extraLatency, () -> arrived.complete(null));
    return arrived.thenCompose(there -> cluster.call(address, method, request, timeout));
  }

  @Override
  public <Q, R> RpcStream<Q> open(
      String address, RpcMethod<Q, R> method, Duration timeout, RpcReceiver<R> responses) {
    return cluster.open(address, method, timeout, responses);
  }
}

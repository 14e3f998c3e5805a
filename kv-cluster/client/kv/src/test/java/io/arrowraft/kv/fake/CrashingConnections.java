package io.arrowraft.kv.fake;

import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.rpc.RpcStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** RPC client that can be disconnected permanently to simulate a client crash. */
public final class CrashingConnections implements RpcClient {
  private final FakeCluster cluster;
  private String lastMethod = "";
  private boolean dead;
  private long callsLeft = Long.MAX_VALUE;

  CrashingConnections(FakeCluster cluster) {
    this.cluster = cluster;
  }

  /**
   * Simulates a crash at the first call of {@code method}. That call and all later calls are not
   * delivered.
   */
  public void crashAtFirst(String method) {
    lastMethod = method;
  }

  /**
   * Crashes after the {@code n}th call: it is delivered, but its response and all later calls are
   * lost.
   */
  public void crashAfterCalls(long n) {
    callsLeft = n;
  }

  /** Returns whether the simulated crash has happened. */
  public boolean isDead() {
    return dead;
  }

  @Override
  public <Q, R> CompletableFuture<R> call(
      String address, RpcMethod<Q, R> method, Q request, Duration timeout) {
    dead |= method.name().equals(lastMethod);
    if (!dead && --callsLeft == 0) {
      dead = true;
      return cluster
          .call(address, method, request, timeout)
          .thenCompose(
              response ->
                  CompletableFuture.failedFuture(new RpcException(RpcStatus.CANCELLED, "crashed")));
    }
    return dead
        ? CompletableFuture.failedFuture(new RpcException(RpcStatus.CANCELLED, "crashed"))
        : cluster.call(address, method, request, timeout);
  }

  @Override
  public <Q, R> RpcStream<Q> open(
      String address, RpcMethod<Q, R> method, Duration timeout, RpcReceiver<R> responses) {
    return cluster.open(address, method, timeout, responses);
  }
}

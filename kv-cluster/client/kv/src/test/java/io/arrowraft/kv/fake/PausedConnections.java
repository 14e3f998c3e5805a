package io.arrowraft.kv.fake;

import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/**
 * RPC client whose calls can be delayed to simulate a process pause. The delayed calls are sent on
 * resume.
 */
public final class PausedConnections implements RpcClient {
  private final FakeCluster cluster;
  private final Queue<Runnable> held = new ArrayDeque<>();
  private String pauseAt = "";
  private boolean paused;

  PausedConnections(FakeCluster cluster) {
    this.cluster = cluster;
  }

  /** Delays the next call of {@code method} and all later calls. */
  public void pauseAt(String method) {
    pauseAt = method;
  }

  public boolean isPaused() {
    return paused;
  }

  /** Resumes and sends the delayed calls. */
  public void resume() {
    paused = false;
    pauseAt = "";
    while (!held.isEmpty()) {
      held.remove().run();
    }
  }

  @Override
  public <Q, R> CompletableFuture<R> call(
      String address, RpcMethod<Q, R> method, Q request, Duration timeout) {
    paused |= method.name().equals(pauseAt);
    if (!paused) {
      return cluster.call(address, method, request, timeout);
    }
    CompletableFuture<R> result = new CompletableFuture<>();
    held.add(
        () ->
            cluster
                .call(address, method, request, timeout)
                .whenComplete(
                    (response, failure) -> {
                      if (failure == null) {
                        result.complete(response);
                      } else {
                        result.completeExceptionally(failure);
                      }
                    }));
    return result;
  }

  @Override
  public <Q, R> RpcStream<Q> open(
      String address, RpcMethod<Q, R> method, Duration timeout, RpcReceiver<R> responses) {
    return cluster.open(address, method, timeout, responses);
  }
}

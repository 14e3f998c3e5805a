package io.arrowraft.server.main;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.rpc.RpcStream;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class WarmUpRequestsTest {
  private final Store store = new Store();

  @Test
  void sendsOver500WarmUpCallsWithinOneSecondToFastStore() {
    store.latency = Duration.ofMillis(1);
    run();
    assertThat(store.calls).isGreaterThan(500);
    assertThat(store.nanos()).isLessThanOrEqualTo(Duration.ofSeconds(1).toNanos());
  }

  @Test
  void limitsWarmUpTimeOnSlowStore() {
    store.latency = Duration.ofMillis(100);
    run();
    assertThat(store.nanos()).isLessThan(Duration.ofMillis(1_300).toNanos());
  }

  @Test
  void stopsWarmUpWithoutErrorAfterFailedCall() {
    store.failing = true;
    run();
    assertThat(store.calls).isEqualTo(1);
  }

  /** Warm-up must not rely on the transport's timeout, which can fire late on a busy machine. */
  @Test
  void stopsWarmUpWithoutErrorWhenCallNeverCompletes() {
    store.silent = true;
    run();
    assertThat(store.calls).isEqualTo(1);
  }

  private void run() {
    new WarmUpRequests(store, "127.0.0.1:20160", store).run(List.of());
  }

  /**
   * Fake store that returns an empty response to each call and advances its clock by the latency.
   */
  private static final class Store implements RpcClient, TimeSource {
    private Duration latency = Duration.ZERO;
    private boolean failing;
    private boolean silent;
    private int calls;
    private long nanos;

    @Override
    public <Q, R> CompletableFuture<R> call(
        String address, RpcMethod<Q, R> method, Q request, Duration timeout) {
      calls++;
      nanos += latency.toNanos();
      if (silent) {
        return new CompletableFuture<>();
      }
      return failing
          ? CompletableFuture.failedFuture(
              new RpcException(RpcStatus.UNAVAILABLE, "simulated failure"))
          : CompletableFuture.completedFuture(
              method.responses().decode(InputStream.nullInputStream()));
    }

    @Override
    public <Q, R> RpcStream<Q> open(
        String address, RpcMethod<Q, R> method, Duration timeout, RpcReceiver<R> responses) {
      throw new UnsupportedOperationException("warm-up calls do not use streams");
    }

    @Override
    public long nanos() {
      return nanos;
    }

    @Override
    public long wallMillis() {
      return nanos / 1_000_000;
    }
  }
}

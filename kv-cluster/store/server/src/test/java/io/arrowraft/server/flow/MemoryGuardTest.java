package io.arrowraft.server.flow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.arrowraft.proto.kvrpcpb.RawGetRequest;
import io.arrowraft.proto.kvrpcpb.RawGetResponse;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.server.fakes.TestCall;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that a call's memory reservation is released exactly once, and only when the memory is no
 * longer in use.
 */
class MemoryGuardTest {
  private static final RpcMethod<RawGetRequest, RawGetResponse> GET =
      RpcMethods.of(TikvGrpc.getRawGetMethod());
  private static final int LARGE = 1 << 20;

  private final StoreMemoryPool pool = new StoreMemoryPool(8 << 20, new SimpleMeterRegistry());
  private final CompletableFuture<RawGetResponse> pendingResponse = new CompletableFuture<>();
  private final TestCall call = new TestCall();

  @AfterEach
  void assertAllMemoryReleased() {
    assertThat(pool.usedBytes()).isZero();
  }

  @Test
  void reservesResponseMemoryUntilCallEnds() {
    CompletableFuture<RawGetResponse> seen = serve((request, own) -> pendingResponse);
    pendingResponse.complete(response(LARGE));

    assertThat(seen.join().getValue().size()).isEqualTo(LARGE);
    assertThat(pool.usedBytes()).isGreaterThanOrEqualTo(LARGE);
    call.end();
  }

  @Test
  void keepsReservationOfCancelledCallUntilHandlerCompletes() {
    serve(
        (request, own) -> {
          MeteredCall.memoryOf(own).add(LARGE);
          return pendingResponse;
        });
    call.cancel();
    call.end();
    assertThat(pool.usedBytes()).isPositive();

    pendingResponse.complete(response(LARGE));
  }

  @Test
  void releasesReservationWhenCallFails() {
    CompletableFuture<RawGetResponse> seen =
        serve(
            (request, own) -> {
              MeteredCall.memoryOf(own).add(LARGE);
              return pendingResponse;
            });
    pendingResponse.completeExceptionally(new IllegalStateException("broken"));

    assertThat(seen).isCompletedExceptionally();
  }

  @Test
  void releasesReservationWhenHandlerThrows() {
    assertThatThrownBy(
            () ->
                serve(
                    (request, own) -> {
                      MeteredCall.memoryOf(own).add(LARGE);
                      throw new IllegalStateException("broken");
                    }))
        .hasMessage("broken");
  }

  @Test
  void reservesNoMemoryForSmallResponse() {
    serve((request, own) -> pendingResponse);
    pendingResponse.complete(response(100));

    assertThat(pool.usedBytes()).isZero();
  }

  @Test
  void returnsServerIsBusyWhenMemoryIsExhausted() {
    var first = pool.open();
    var second = pool.open();
    first.add(8 << 20);
    second.add(LARGE);

    RawGetResponse rejected =
        guarded((request, own) -> pendingResponse)
            .handle(RawGetRequest.newBuilder().setKey(bytes(LARGE)).build(), call)
            .toCompletableFuture()
            .join();

    assertThat(rejected.getRegionError().getServerIsBusy().getBackoffMs()).isPositive();
    first.close();
    second.close();
  }

  private CompletableFuture<RawGetResponse> serve(
      RpcService.UnaryHandler<RawGetRequest, RawGetResponse> handler) {
    return guarded(handler).handle(RawGetRequest.getDefaultInstance(), call).toCompletableFuture();
  }

  @SuppressWarnings("unchecked") // The cast is safe: the service's only method is RawGet.
  private RpcService.UnaryHandler<RawGetRequest, RawGetResponse> guarded(
      RpcService.UnaryHandler<RawGetRequest, RawGetResponse> handler) {
    RpcService service = RpcService.named(GET.service()).unary(GET, handler).build();
    return (RpcService.UnaryHandler<RawGetRequest, RawGetResponse>)
        new MemoryGuard(pool).guard(service).bindings().get(GET.name()).unary();
  }

  private static RawGetResponse response(int size) {
    return RawGetResponse.newBuilder().setValue(bytes(size)).build();
  }

  private static ByteString bytes(int size) {
    return ByteString.copyFrom(new byte[size]);
  }
}

package io.arrowraft.kv.batch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.arrowraft.kv.fake.VirtualWorld;
import io.arrowraft.proto.errorpb.Error;
import io.arrowraft.proto.errorpb.ServerIsBusy;
import io.arrowraft.proto.kvrpcpb.RawGetRequest;
import io.arrowraft.proto.kvrpcpb.RawGetResponse;
import io.arrowraft.proto.kvrpcpb.RawScanRequest;
import io.arrowraft.proto.kvrpcpb.RawScanResponse;
import io.arrowraft.proto.tikvpb.BatchCommandsRequest;
import io.arrowraft.proto.tikvpb.BatchCommandsResponse;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.rpc.RpcStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests that batched calls have the same outcomes as unary calls. */
class BatchedRpcClientTest {
  private static final RpcMethod<RawGetRequest, RawGetResponse> GET =
      RpcMethods.of(TikvGrpc.getRawGetMethod());
  private static final RpcMethod<RawScanRequest, RawScanResponse> SCAN =
      RpcMethods.of(TikvGrpc.getRawScanMethod());
  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final int FULL_BATCH = 128;

  private final VirtualWorld world = new VirtualWorld();
  private final EventLoop loop = world.newLoop("client");
  private final ScriptedStore store = new ScriptedStore();
  private final BatchedRpcClient client = new BatchedRpcClient(store, loop, world, world.meters());

  @Test
  void sendsConcurrentRequestsInOneBatch() {
    List<CompletableFuture<RawGetResponse>> results = List.of(get("a"), get("b"), get("c"));
    runLoop();
    assertThat(store.batches).hasSize(1);
    assertThat(store.batches.get(0).getRequestsCount()).isEqualTo(3);
    store.reply(store.batches.get(0), 2, 0, 1);
    runLoop();
    assertThat(results.stream().map(reply -> reply.join().getValue().toStringUtf8()))
        .containsExactly("a", "b", "c");
  }

  @Test
  void usesUnaryCallForMethodsWithLargeResponses() {
    client.call("store", SCAN, RawScanRequest.getDefaultInstance(), TIMEOUT);
    runLoop();
    assertThat(store.batches).isEmpty();
    assertThat(store.unaryCalls).containsExactly("RawScan");
  }

  @Test
  void usesUnaryCallForLargeRequests() {
    client.call(
        "store",
        GET,
        RawGetRequest.newBuilder().setKey(ByteString.copyFrom(new byte[200 << 10])).build(),
        TIMEOUT);
    runLoop();
    assertThat(store.unaryCalls).containsExactly("RawGet");
  }

  @Test
  void reportsUnknownOutcomeWhenResponseTimesOut() {
    CompletableFuture<RawGetResponse> reply = get("a");
    runLoop();
    world.advance(TIMEOUT.minusMillis(100));
    assertThat(reply).isNotDone();
    world.advance(Duration.ofMillis(200));
    assertThatThrownBy(() -> world.await(reply))
        .isInstanceOfSatisfying(
            RpcException.class,
            failure -> {
              assertThat(failure.status()).isEqualTo(RpcStatus.DEADLINE_EXCEEDED);
              assertThat(failure.outcomeUnknown()).isTrue();
            });
    store.reply(store.batches.get(0), 0);
    runLoop();
    assertThat(get("b")).as("a late response does not complete another request").isNotDone();
  }

  @Test
  void failsQueuedRequestAsUnreachedWhenStreamNeverBecomesWritable() {
    store.ready = false;
    CompletableFuture<RawGetResponse> reply = get("a");
    world.advance(TIMEOUT.plusMillis(100));
    assertThatThrownBy(() -> world.await(reply))
        .isInstanceOfSatisfying(
            RpcException.class,
            failure -> {
              assertThat(failure.isUnreached()).isTrue();
              assertThat(failure.isNotSent()).as("reported as client-side overload").isFalse();
            });
    store.ready = true;
    store.receiver.onReady();
    runLoop();
    assertThat(store.batches).isEmpty();
  }

  /**
   * In FIFO order, each request would be sent just before its deadline and the store's work would
   * be wasted.
   */
  @Test
  void sendsNewestRequestsFirstWhenOverloaded() {
    store.ready = false;
    CompletableFuture<RawGetResponse> early = get("early");
    world.advance(Duration.ofMillis(500));
    for (int i = 0; i < FULL_BATCH; i++) {
      get("late");
    }
    runLoop();
    store.batchesMax = 1;
    store.ready = true;
    store.receiver.onReady();
    runLoop();
    assertThat(store.batches).hasSize(1);
    assertThat(store.batches.get(0).getRequestsList())
        .hasSize(FULL_BATCH)
        .allMatch(request -> request.getRawGet().getKey().toStringUtf8().equals("late"));

    world.advance(TIMEOUT);
    assertThatThrownBy(() -> world.await(early))
        .isInstanceOfSatisfying(
            RpcException.class,
            failure ->
                assertThat(failure.isNotSent())
                    .as("the store is reachable but overloaded")
                    .isTrue());
  }

  @Test
  void sendsQueuedRequestsWhenStreamBecomesWritable() {
    store.ready = false;
    get("a");
    runLoop();
    assertThat(store.batches).isEmpty();
    store.ready = true;
    store.receiver.onReady();
    runLoop();
    assertThat(store.batches).hasSize(1);
  }

  @Test
  void reportsUnknownOutcomeAndReopensStreamWhenStreamBreaks() {
    CompletableFuture<RawGetResponse> sent = get("a");
    runLoop();
    store.receiver.onError(new RpcException(RpcStatus.UNAVAILABLE, "connection reset"));
    CompletableFuture<RawGetResponse> next = get("b");
    runLoop();
    assertThatThrownBy(() -> world.await(sent))
        .isInstanceOfSatisfying(
            RpcException.class, failure -> assertThat(failure.outcomeUnknown()).isTrue());
    assertThat(store.streams).isEqualTo(2);
    store.reply(store.batches.get(1), 0);
    assertThat(world.await(next).getValue().toStringUtf8()).isEqualTo("b");
  }

  @Test
  void failsPendingRequestsAsUnreachedWhenStoreClosesStreamGracefully() {
    CompletableFuture<RawGetResponse> sent = get("a");
    runLoop();
    store.receiver.onComplete();
    assertThatThrownBy(() -> world.await(sent))
        .isInstanceOfSatisfying(
            RpcException.class, failure -> assertThat(failure.isUnreached()).isTrue());
  }

  @Test
  void failsQueuedRequestsWhenStoreIsUnreachable() {
    store.ready = false;
    CompletableFuture<RawGetResponse> waiting = get("a");
    runLoop();
    store.receiver.onError(RpcException.unreached("connection refused", null));
    assertThatThrownBy(() -> world.await(waiting))
        .isInstanceOfSatisfying(
            RpcException.class, failure -> assertThat(failure.isUnreached()).isTrue());
  }

  /** Callers must not be blocked by streams that keep breaking before they become writable. */
  @Test
  void failsQueuedRequestsWhenStreamBreaksBeforeBecomingWritable() {
    store.ready = false;
    CompletableFuture<RawGetResponse> waiting = get("a");
    runLoop();
    store.receiver.onError(new RpcException(RpcStatus.UNAVAILABLE, "connection reset"));
    runLoop();
    assertThat(waiting).isCompletedExceptionally();
    assertThatThrownBy(() -> world.await(waiting))
        .isInstanceOfSatisfying(
            RpcException.class, failure -> assertThat(failure.isUnreached()).isTrue());
    assertThat(store.streams).isEqualTo(1);
  }

  @Test
  void fallsBackToUnaryCallsWhenStoreDoesNotSupportBatching() {
    CompletableFuture<RawGetResponse> first = get("a");
    runLoop();
    store.receiver.onError(new RpcException(RpcStatus.UNIMPLEMENTED, "no such method"));
    assertThat(world.await(first).getValue().toStringUtf8()).isEqualTo("alone");
    world.await(get("b"));
    assertThat(store.streams).isEqualTo(1);
    assertThat(store.unaryCalls).containsExactly("RawGet", "RawGet");
  }

  @Test
  void resendsAsUnaryCallAfterRegionErrorWithoutErrorType() {
    CompletableFuture<RawGetResponse> reply = get("a");
    runLoop();
    store.reply(
        store.batches.get(0),
        RawGetResponse.newBuilder().setRegionError(Error.newBuilder().setMessage("broken")));
    assertThat(world.await(reply).getValue().toStringUtf8()).isEqualTo("alone");
  }

  @Test
  void returnsServerBusyRegionErrorWithoutResending() {
    CompletableFuture<RawGetResponse> reply = get("a");
    runLoop();
    store.reply(
        store.batches.get(0),
        RawGetResponse.newBuilder()
            .setRegionError(Error.newBuilder().setServerIsBusy(ServerIsBusy.newBuilder())));
    assertThat(world.await(reply).getRegionError().hasServerIsBusy()).isTrue();
    assertThat(store.unaryCalls).isEmpty();
  }

  @Test
  void doesNotSendCancelledRequests() {
    store.ready = false;
    get("a").cancel(false);
    CompletableFuture<RawGetResponse> other = get("b");
    runLoop();
    store.ready = true;
    store.receiver.onReady();
    runLoop();
    assertThat(store.batches.get(0).getRequestsCount()).isEqualTo(1);
    assertThat(other).isNotDone();
  }

  private CompletableFuture<RawGetResponse> get(String key) {
    return client.call(
        "store",
        GET,
        RawGetRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build(),
        TIMEOUT);
  }

  private void runLoop() {
    world.advance(Duration.ofMillis(1));
  }

  /** A fake transport and store whose behaviour the test controls. */
  private static final class ScriptedStore implements RpcClient {
    private final List<BatchCommandsRequest> batches = new ArrayList<>();
    private final List<String> unaryCalls = new ArrayList<>();
    private RpcReceiver<BatchCommandsResponse> receiver;
    private boolean ready = true;
    private int batchesMax = Integer.MAX_VALUE;
    private int streams;

    /**
     * Responds to the requests at the given positions of a batch, in that order. Each response
     * echoes the request's key.
     */
    void reply(BatchCommandsRequest batch, int... places) {
      BatchCommandsResponse.Builder response = BatchCommandsResponse.newBuilder();
      for (int place : places) {
        response
            .addRequestIds(batch.getRequestIds(place))
            .addResponses(
                BatchCommandsResponse.Response.newBuilder()
                    .setRawGet(
                        RawGetResponse.newBuilder()
                            .setValue(batch.getRequests(place).getRawGet().getKey())));
      }
      receiver.onMessage(response.build());
    }

    void reply(BatchCommandsRequest batch, RawGetResponse.Builder reply) {
      receiver.onMessage(
          BatchCommandsResponse.newBuilder()
              .addRequestIds(batch.getRequestIds(0))
              .addResponses(BatchCommandsResponse.Response.newBuilder().setRawGet(reply))
              .build());
    }

    @Override
    @SuppressWarnings("unchecked") // Tests read only the responses of gets.
    public <Q, R> CompletableFuture<R> call(
        String address, RpcMethod<Q, R> method, Q request, Duration timeout) {
      unaryCalls.add(method.name());
      return (CompletableFuture<R>)
          CompletableFuture.completedFuture(
              RawGetResponse.newBuilder().setValue(ByteString.copyFromUtf8("alone")).build());
    }

    @Override
    @SuppressWarnings("unchecked") // Only BatchCommands opens a stream.
    public <Q, R> RpcStream<Q> open(
        String address, RpcMethod<Q, R> method, Duration timeout, RpcReceiver<R> responses) {
      streams++;
      receiver = (RpcReceiver<BatchCommandsResponse>) responses;
      return new RpcStream<>() {
        @Override
        public void send(Q message) {
          batches.add((BatchCommandsRequest) message);
        }

        @Override
        public boolean isReady() {
          return ready && batches.size() < batchesMax;
        }

        @Override
        public void request(int count) {
          // Flow control is ignored; tests deliver responses explicitly.
        }

        @Override
        public void complete() {
          responses.onComplete();
        }

        @Override
        public void fail(RpcException failure) {
          responses.onError(failure);
        }
      };
    }
  }
}

package io.arrowraft.server.store;

import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.proto.kvrpcpb.RawPutRequest;
import io.arrowraft.proto.kvrpcpb.RawScanRequest;
import io.arrowraft.proto.kvrpcpb.RawScanResponse;
import io.arrowraft.proto.tikvpb.BatchCommandsRequest;
import io.arrowraft.proto.tikvpb.BatchCommandsResponse;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.rpc.grpc.GrpcRpcClient;
import io.arrowraft.rpc.grpc.GrpcTransportOptions;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStream;
import io.arrowraft.server.flow.FlowController;
import io.arrowraft.server.peer.TestPd;
import io.arrowraft.server.region.RegionView;
import io.arrowraft.storage.memory.MemoryEngine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that large responses over real gRPC stay within the store's memory limit. */
class LargeResponseMemoryTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int VALUES = 45;
  private static final int VALUE_BYTES = 1 << 20;
  private static final long RESPONSE_BYTES = (long) VALUES * VALUE_BYTES;
  private static final long MEMORY_BYTES = 100L << 20;

  private final AtomicReference<Throwable> fault = new AtomicReference<>();
  private final GrpcRpcClient client = new GrpcRpcClient("test", GrpcTransportOptions.defaults());
  private RunningStore store;
  private FlowController flow;

  @BeforeEach
  void start() {
    store =
        new RunningStore(
            "lending",
            new TestPd(77),
            new MemoryEngine(),
            new MemoryEngine(),
            0,
            (component, cause) -> fault.compareAndSet(null, cause));
    RunningStore.get(store.node.start());
    flow = store.node.services().flow();
    flow.reconfigure(flow.limits().withMemoryBytesMax(MEMORY_BYTES));
    await("a leader", TIMEOUT)
        .until(() -> store.node.regions().regions().stream().anyMatch(RegionView::isLeader));
    for (int i = 0; i < VALUES; i++) {
      assertThat(put(i, VALUE_BYTES).hasRegionError()).isFalse();
    }
  }

  @AfterEach
  void stop() {
    store.stop();
    client.close();
    assertThat(fault.get()).isNull();
  }

  @Test
  void concurrentLargeScansStayWithinMemoryLimitWithoutLeaderChange() {
    long term = region().term();
    List<CompletionStage<RawScanResponse>> scans = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      scans.add(
          client.call(
              store.node.address(), RpcMethods.of(TikvGrpc.getRawScanMethod()), scan(), TIMEOUT));
    }
    assertThat(put(0, 100).hasRegionError()).as("small writes still succeed").isFalse();

    long peakBytes = 0;
    while (scans.stream().anyMatch(scan -> !scan.toCompletableFuture().isDone())) {
      peakBytes = Math.max(peakBytes, flow.memory().usedBytes());
    }
    assertThat(peakBytes)
        .as("peak reserved bytes")
        .isLessThan(MEMORY_BYTES + RESPONSE_BYTES + VALUE_BYTES);

    int succeeded = 0;
    for (CompletionStage<RawScanResponse> scan : scans) {
      RawScanResponse response = RunningStore.get(scan);
      if (response.hasRegionError()) {
        assertThat(response.getRegionError().getServerIsBusy().getBackoffMs()).isPositive();
      } else {
        assertThat(response.getKvsCount()).isEqualTo(VALUES);
        succeeded++;
      }
    }
    assertThat(succeeded).isPositive();
    assertThat(region().isLeader()).isTrue();
    assertThat(region().term()).isEqualTo(term);
    await("the memory to be released", TIMEOUT).until(() -> flow.memory().usedBytes() == 0);
  }

  @Test
  void releasesMemoryWhenCallerTimesOutOrDisconnects() {
    CompletionStage<RawScanResponse> late =
        client.call(
            store.node.address(),
            RpcMethods.of(TikvGrpc.getRawScanMethod()),
            scan(),
            Duration.ofMillis(5));
    assertThat(late.toCompletableFuture().handle((result, failure) -> true).join()).isTrue();
    await("the memory to be released", TIMEOUT).until(() -> flow.memory().usedBytes() == 0);

    GrpcRpcClient leaving = new GrpcRpcClient("leaving", GrpcTransportOptions.defaults());
    leaving.call(store.node.address(), RpcMethods.of(TikvGrpc.getRawScanMethod()), scan(), TIMEOUT);
    await("a memory reservation", TIMEOUT).until(() -> flow.memory().usedBytes() > 0);
    leaving.close();
    await("the memory to be released", TIMEOUT).until(() -> flow.memory().usedBytes() == 0);
  }

  @Test
  void reservesBatchResponseMemoryUntilClientReadsIt() {
    List<CompletableFuture<BatchCommandsResponse>> responses = new ArrayList<>();
    responses.add(new CompletableFuture<>());
    RpcStream<BatchCommandsRequest> stream =
        client.open(
            store.node.address(),
            RpcMethods.of(TikvGrpc.getBatchCommandsMethod()),
            Duration.ZERO,
            new RpcReceiver<BatchCommandsResponse>() {
              @Override
              public void onMessage(BatchCommandsResponse message) {
                responses.get(0).complete(message);
              }

              @Override
              public void onComplete() {}

              @Override
              public void onError(RpcException failure) {
                responses.get(0).completeExceptionally(failure);
              }
            });
    stream.send(
        BatchCommandsRequest.newBuilder()
            .addRequestIds(1)
            .addRequests(BatchCommandsRequest.Request.newBuilder().setRawScan(scan()))
            .build());
    // The client is not reading, so data beyond the flow control window stays buffered in the
    // store.
    await("a memory reservation", TIMEOUT).until(() -> flow.memory().usedBytes() >= RESPONSE_BYTES);

    stream.request(1);
    assertThat(RunningStore.get(responses.get(0)).getResponses(0).getRawScan().getKvsCount())
        .isEqualTo(VALUES);
    await("the memory to be released", TIMEOUT).until(() -> flow.memory().usedBytes() == 0);
    stream.complete();
  }

  private RegionView region() {
    return store.node.regions().regions().get(0);
  }

  private io.arrowraft.proto.kvrpcpb.RawPutResponse put(int number, int bytes) {
    return RunningStore.get(
        client.call(
            store.node.address(),
            RpcMethods.of(TikvGrpc.getRawPutMethod()),
            RawPutRequest.newBuilder()
                .setContext(context())
                .setKey(ByteString.copyFromUtf8("key%03d".formatted(number)))
                .setValue(ByteString.copyFrom(new byte[bytes]))
                .build(),
            TIMEOUT));
  }

  private RawScanRequest scan() {
    return RawScanRequest.newBuilder().setContext(context()).setLimit(10_240).build();
  }

  private Context context() {
    return Context.newBuilder()
        .setRegionId(region().region().getId())
        .setRegionEpoch(region().region().getRegionEpoch())
        .setPeer(region().peer())
        .build();
  }
}

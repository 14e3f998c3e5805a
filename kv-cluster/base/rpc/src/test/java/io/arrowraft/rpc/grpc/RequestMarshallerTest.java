package io.arrowraft.rpc.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.arrowraft.proto.kvrpcpb.Mutation;
import io.arrowraft.proto.kvrpcpb.PrewriteRequest;
import io.arrowraft.proto.kvrpcpb.PrewriteResponse;
import io.arrowraft.proto.tikvpb.BatchCommandsRequest;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcServer;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.runtime.threads.SystemTime;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.time.Duration;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests requests that are small on the wire but would need many times as much heap when parsed. */
class RequestMarshallerTest {
  private static final CallOptions GZIP = CallOptions.DEFAULT.withCompression("gzip");
  private static final String REJECTED = "is too large: it has more than 2097152 fields";
  private static final MethodDescriptor.Marshaller<byte[]> BYTES =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] bytes) {
          return new ByteArrayInputStream(bytes);
        }

        @Override
        public byte[] parse(InputStream bytes) {
          throw new UnsupportedOperationException();
        }
      };

  private final CompletableFuture<RpcException> streamEnd = new CompletableFuture<>();
  private final RpcServer server =
      new GrpcRpcServers("test", GrpcTransportOptions.defaults(), SystemTime.INSTANCE)
          .bind("127.0.0.1", 0, List.of(service()));
  private final ManagedChannel channel =
      NettyChannelBuilder.forTarget(server.address()).usePlaintext().build();

  @AfterEach
  void close() {
    channel.shutdownNow();
    server.close(Duration.ZERO);
  }

  @Test
  void rejectsMillionsOfElementsBeforeParsingThem() {
    byte[] emptyMutations = repeat("1200", 3_000_000);
    byte[] unknownFields = repeat("f83f00", 600_000);

    for (byte[] request : List.of(emptyMutations, unknownFields)) {
      for (CallOptions options : List.of(CallOptions.DEFAULT, GZIP)) {
        assertThatThrownBy(() -> call(TikvGrpc.getKvPrewriteMethod(), options, request))
            .hasMessageContaining("INVALID_ARGUMENT: PrewriteRequest " + REJECTED);
      }
    }
  }

  @Test
  void failsStreamWithTooManyElementsAndNotifiesItsHandler() throws Exception {
    byte[] emptyRequests = repeat("0a00", 3_000_000);

    assertThatThrownBy(
            () -> call(TikvGrpc.getBatchCommandsMethod(), CallOptions.DEFAULT, emptyRequests))
        .hasMessageContaining("INVALID_ARGUMENT: BatchCommandsRequest " + REJECTED);
    assertThat(streamEnd.get(30, TimeUnit.SECONDS)).hasMessageContaining(REJECTED);
  }

  @Test
  void acceptsLargestListsThatTheLimitsAllow() {
    int keys = 262_144;
    ByteString key = ByteString.copyFromUtf8("key");
    PrewriteRequest request =
        PrewriteRequest.newBuilder()
            .addAllMutations(
                Collections.nCopies(keys, Mutation.newBuilder().setKey(key).setValue(key).build()))
            .addAllSecondaries(Collections.nCopies(keys, key))
            .addAllPessimisticActionsValue(Collections.nCopies(keys, 1))
            .build();

    for (CallOptions options : List.of(CallOptions.DEFAULT, GZIP)) {
      assertThat(call(TikvGrpc.getKvPrewriteMethod(), options, request.toByteArray()))
          .extracting(PrewriteResponse::getMinCommitTs)
          .isEqualTo((long) keys);
    }
  }

  private <R> R call(MethodDescriptor<?, R> method, CallOptions options, byte[] request) {
    return ClientCalls.blockingUnaryCall(
        channel,
        method.toBuilder(BYTES, method.getResponseMarshaller()).build(),
        options.withDeadlineAfter(30, TimeUnit.SECONDS),
        request);
  }

  private static byte[] repeat(String hex, int times) {
    return HexFormat.of().parseHex(hex.repeat(times));
  }

  private RpcService service() {
    return RpcService.named(TikvGrpc.SERVICE_NAME)
        .unary(
            RpcMethods.of(TikvGrpc.getKvPrewriteMethod()),
            (request, call) ->
                CompletableFuture.completedFuture(
                    PrewriteResponse.newBuilder()
                        .setMinCommitTs(request.getMutationsCount())
                        .build()))
        .stream(
            RpcMethods.of(TikvGrpc.getBatchCommandsMethod()),
            (responses, call) -> {
              responses.request(1);
              return new RpcReceiver<BatchCommandsRequest>() {
                @Override
                public void onMessage(BatchCommandsRequest message) {
                  responses.complete();
                }

                @Override
                public void onComplete() {
                  streamEnd.cancel(false);
                }

                @Override
                public void onError(RpcException failure) {
                  streamEnd.complete(failure);
                }
              };
            })
        .build();
  }
}

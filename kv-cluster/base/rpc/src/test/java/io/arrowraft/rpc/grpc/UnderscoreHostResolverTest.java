package io.arrowraft.rpc.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.runtime.rpc.RpcAddress;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcServer;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.threads.SystemTime;
import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class UnderscoreHostResolverTest {
  @Test
  void connectsToHostNameWithUnderscore() throws Exception {
    GrpcRpcServers servers =
        new GrpcRpcServers("test", GrpcTransportOptions.defaults(), SystemTime.INSTANCE);
    try (RpcServer server = servers.bind("127.0.0.1", 0, List.of())) {
      int port = RpcAddress.parse(server.address()).port();
      UnderscoreHostResolver names =
          new UnderscoreHostResolver(
              RpcAddress.parse("store_2:" + port),
              host ->
                  new InetAddress[] {InetAddress.getByAddress(host, new byte[] {127, 0, 0, 1})});
      ManagedChannel channel = channelOf(names);
      try {
        assertThat(
                HealthGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(20, TimeUnit.SECONDS)
                    .check(HealthCheckRequest.getDefaultInstance())
                    .getStatus())
            .isEqualTo(ServingStatus.SERVING);
      } finally {
        channel.shutdownNow();
      }
    }
  }

  @SuppressWarnings("deprecation") // nameResolverFactory's replacement is process-wide.
  private static ManagedChannel channelOf(UnderscoreHostResolver names) {
    return NettyChannelBuilder.forTarget(names.target())
        .nameResolverFactory(names)
        .usePlaintext()
        .build();
  }

  @Test
  void malformedAddressFailsFutureInsteadOfThrowing() {
    RpcMethod<String, String> any =
        new RpcMethod<>(
            "test.Any", "Any", RpcMethod.Kind.UNARY, GrpcRpcTest.TEXT, GrpcRpcTest.TEXT);
    try (GrpcRpcClient client = new GrpcRpcClient("test", GrpcTransportOptions.defaults())) {
      for (String address : List.of("", "store 2:1", "store-2", "a:0", "a:65536", "http://a:1")) {
        assertThatThrownBy(() -> client.call(address, any, "", Duration.ofSeconds(5)).get())
            .isInstanceOf(ExecutionException.class)
            .cause()
            .isInstanceOfSatisfying(
                RpcException.class,
                rejected -> assertThat(rejected.status()).isEqualTo(RpcStatus.INVALID_ARGUMENT));
      }
    }
  }
}

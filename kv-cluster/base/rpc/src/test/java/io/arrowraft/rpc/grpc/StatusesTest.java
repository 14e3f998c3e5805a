package io.arrowraft.rpc.grpc;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.proto.pdpb.GetMembersRequest;
import io.arrowraft.proto.pdpb.PDGrpc;
import io.arrowraft.rpc.RpcMethods;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Users see these messages in the errors of statements, so they omit the transport's internals. */
class StatusesTest {
  @Test
  void describesRefusedConnection() throws IOException {
    ServerSocket closed = listen();
    closed.close();

    assertThatThrownBy(() -> call(closed, Duration.ofSeconds(20)))
        .hasMessageEndingWith(closed.getLocalPort() + ": Connection refused");
  }

  @Test
  void describesTimeout() throws IOException {
    try (ServerSocket silent = listen()) {
      assertThatThrownBy(() -> call(silent, Duration.ofMillis(100)))
          .hasMessageEndingWith(silent.getLocalPort() + ": no response before the deadline");
    }
  }

  private static ServerSocket listen() throws IOException {
    return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  }

  private static void call(ServerSocket server, Duration timeout) {
    try (GrpcRpcClient client = new GrpcRpcClient("test", GrpcTransportOptions.defaults())) {
      client
          .call(
              "127.0.0.1:" + server.getLocalPort(),
              RpcMethods.of(PDGrpc.getGetMembersMethod()),
              GetMembersRequest.getDefaultInstance(),
              timeout)
          .join();
    }
  }
}

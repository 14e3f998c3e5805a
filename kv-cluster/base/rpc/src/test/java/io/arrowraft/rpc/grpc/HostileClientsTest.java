package io.arrowraft.rpc.grpc;

import static io.arrowraft.testkit.Waiting.await;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.rpc.budget.ConnectionBudget;
import io.arrowraft.rpc.http.HttpResult;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcServer;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.runtime.threads.SystemTime;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Attacks a server over raw sockets, from the address of its legitimate client. */
@Timeout(60)
class HostileClientsTest {
  private static final int MIB = 1 << 20;
  private static final int FRAME_BYTES = 16 << 10;
  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int SETTINGS = 4;
  private static final int WINDOW_UPDATE = 8;
  private static final RpcMethod<BytesValue, BytesValue> FETCH =
      RpcMethods.of(
          MethodDescriptor.newBuilder(
                  ProtoUtils.marshaller(BytesValue.getDefaultInstance()),
                  ProtoUtils.marshaller(BytesValue.getDefaultInstance()))
              .setType(MethodDescriptor.MethodType.UNARY)
              .setFullMethodName("test.Files/Fetch")
              .build());

  private final AtomicLong nanos = new AtomicLong();
  private final TimeSource time =
      new TimeSource() {
        @Override
        public long nanos() {
          return nanos.get();
        }

        @Override
        public long wallMillis() {
          return 0;
        }
      };
  private final ConnectionBudget budget = new ConnectionBudget(16, 32 * MIB, time);
  private final RpcServer server =
      new GrpcRpcServers("test", GrpcTransportOptions.defaults(), SystemTime.INSTANCE)
          .withBudget(budget)
          .withHttp(
              request -> CompletableFuture.completedFuture(HttpResult.text("x".repeat(20 * MIB))))
          .bind(
              "127.0.0.1",
              0,
              List.of(
                  RpcService.named("test.Files")
                      .unary(
                          FETCH,
                          (request, call) -> CompletableFuture.completedFuture(bytes(4 * MIB)))
                      .build()));
  private final GrpcRpcClient client = new GrpcRpcClient("test", GrpcTransportOptions.defaults());
  private final List<Socket> sockets = new ArrayList<>();

  @AfterEach
  void releasesEverything() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
    await("the connections to close").until(() -> budget.bytes() == 0 && budget.connections() <= 1);
    client.close();
    server.close(Duration.ZERO);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 0})
  void unfinishedRequestsCannotExhaustMemory(int missingBytes) throws Exception {
    byte[] body = bytes(8 * MIB).toByteArray();
    byte[] message =
        ByteBuffer.allocate(5 + body.length).put((byte) 0).putInt(body.length).put(body).array();
    for (int i = 0; i < 11; i++) {
      upload(startCall(), Arrays.copyOf(message, message.length - missingBytes));
    }

    await("evictions").until(() -> budget.evictions() >= 9);
    assertThat(budget.bytes()).isLessThanOrEqualTo(32 * MIB);
    assertServes();
  }

  @Test
  void unreadResponsesCannotExhaustMemory() throws Exception {
    for (int i = 0; i < 12; i++) {
      frame(startCall(), DATA, 1, 1, new byte[5]);
    }

    await("evictions").until(() -> budget.evictions() >= 4);
    // Only the age of its backlog distinguishes a stalled reader from a large request.
    nanos.addAndGet(Duration.ofSeconds(1).toNanos());
    assertServes();
  }

  @Test
  void unreadHttpResponsesCannotExhaustMemory() throws Exception {
    for (int i = 0; i < 4; i++) {
      connect(server).getOutputStream().write("GET /a HTTP/1.0\r\n\r\n".getBytes(US_ASCII));
    }

    await("evictions").until(() -> budget.evictions() == 3);
    assertServes();
  }

  @Test
  void idleSocketsDisplaceOnlyEachOther() throws Exception {
    assertServes();
    for (int i = 0; i < 40; i++) {
      connect(server);
    }
    await("evictions").until(() -> budget.evictions() == 41 - 16);

    assertServes();
    assertThat(budget.evictions()).as("the client has not reconnected").isEqualTo(41 - 16);
  }

  @Test
  void statusPortRespondsDespiteIdleSockets() throws IOException {
    RpcServer status =
        new HttpServers("test", GrpcTransportOptions.defaults())
            .bind(
                "127.0.0.1",
                0,
                request -> CompletableFuture.completedFuture(HttpResult.text("ok")));
    try {
      for (int i = 0; i < 300; i++) {
        connect(status);
      }
      Socket probe = connect(status);
      probe.getOutputStream().write("GET /live HTTP/1.0\r\n\r\n".getBytes(US_ASCII));

      assertThat(new String(probe.getInputStream().readAllBytes(), US_ASCII)).endsWith("ok");
      sockets.get(0).setSoTimeout(10_000);
      assertThat(sockets.get(0).getInputStream().read()).isEqualTo(-1);
    } finally {
      status.close(Duration.ZERO);
    }
  }

  private void assertServes() throws Exception {
    BytesValue response =
        client
            .call(server.address(), FETCH, bytes(4 * MIB), Duration.ofSeconds(30))
            .toCompletableFuture()
            .get();
    assertThat(response.getValue().size()).isEqualTo(4 * MIB);
  }

  private static BytesValue bytes(int size) {
    return BytesValue.of(ByteString.copyFrom(new byte[size]));
  }

  private Socket connect(RpcServer target) throws IOException {
    Socket socket = new Socket("127.0.0.1", Integer.parseInt(target.address().split(":", -1)[1]));
    socket.setTcpNoDelay(true);
    sockets.add(socket);
    return socket;
  }

  /** Opens a connection and stream 1. */
  private Socket startCall() throws IOException {
    Socket socket = connect(server);
    socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII));
    frame(socket, SETTINGS, 0, 0, new byte[0]);
    ByteArrayOutputStream headers = new ByteArrayOutputStream();
    for (String header :
        List.of(
            ":method=POST",
            ":scheme=http",
            ":path=/" + FETCH.fullName(),
            ":authority=a",
            "content-type=application/grpc",
            "te=trailers")) {
      headers.write(0);
      for (String part : header.split("=", 2)) {
        headers.write(part.length());
        headers.write(part.getBytes(US_ASCII));
      }
    }
    frame(socket, HEADERS, 4, 1, headers.toByteArray());
    return socket;
  }

  /** Sends data within the flow control window, unless the server closes the connection. */
  private static void upload(Socket socket, byte[] data) throws IOException {
    try {
      for (int sent = 0, window = 65_535; sent < data.length; ) {
        int size = Math.min(FRAME_BYTES, data.length - sent);
        if (size <= window - sent) {
          frame(socket, DATA, 0, 1, Arrays.copyOfRange(data, sent, sent + size));
          sent += size;
          continue;
        }
        ByteBuffer header = ByteBuffer.wrap(socket.getInputStream().readNBytes(9));
        if (header.limit() < 9) {
          return;
        }
        byte[] payload = socket.getInputStream().readNBytes(header.getInt(0) >>> 8);
        if (header.get(3) == WINDOW_UPDATE && header.getInt(5) == 1) {
          window += ByteBuffer.wrap(payload).getInt();
        }
      }
    } catch (SocketException evicted) {
      socket.close();
    }
  }

  private static void frame(Socket socket, int type, int flags, int stream, byte[] payload)
      throws IOException {
    ByteBuffer frame = ByteBuffer.allocate(9 + payload.length);
    frame.putInt(payload.length << 8 | type).put((byte) flags).putInt(stream).put(payload);
    socket.getOutputStream().write(frame.array());
  }
}

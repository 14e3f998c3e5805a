package io.arrowraft.rpc.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.rpc.AddressMapping;
import io.arrowraft.runtime.rpc.RpcCodec;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcServer;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.rpc.RpcStream;
import io.arrowraft.runtime.security.SecurityOptions;
import io.arrowraft.runtime.threads.SystemTime;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class GrpcRpcTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  static final RpcCodec<String> TEXT =
      new RpcCodec<>() {
        @Override
        public InputStream encode(String message) {
          return new ByteArrayInputStream(message.getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public String decode(InputStream bytes) {
          try {
            return new String(bytes.readAllBytes(), StandardCharsets.UTF_8);
          } catch (IOException failure) {
            throw new UncheckedIOException(failure);
          }
        }
      };
  private static final RpcMethod<String, String> ECHO =
      new RpcMethod<>("test.Echo", "Echo", RpcMethod.Kind.UNARY, TEXT, TEXT);
  private static final RpcMethod<String, String> CHAT =
      new RpcMethod<>("test.Echo", "Chat", RpcMethod.Kind.BIDIRECTIONAL, TEXT, TEXT);
  private static final RpcMethod<String, String> IGNORED =
      new RpcMethod<>("test.Echo", "Ignored", RpcMethod.Kind.BIDIRECTIONAL, TEXT, TEXT);
  private static final RpcMethod<String, String> IGNORED_PEER =
      new RpcMethod<>("test.Echo", "IgnoredPeer", RpcMethod.Kind.BIDIRECTIONAL, TEXT, TEXT);

  private final GrpcRpcServers servers =
      new GrpcRpcServers("test", GrpcTransportOptions.defaults(), SystemTime.INSTANCE);
  private final GrpcRpcClient client = new GrpcRpcClient("test", GrpcTransportOptions.defaults());
  private final CompletableFuture<Void> cancelled = new CompletableFuture<>();
  private boolean connected;
  private final CompletableFuture<Void> holding = new CompletableFuture<>();
  private final CountDownLatch release = new CountDownLatch(1);
  private RpcServer server = bind(0);

  @AfterEach
  void close() {
    client.close();
    server.close();
  }

  @Test
  void completesUnaryCall() throws Exception {
    assertThat(call("hello")).isEqualTo("hello");
  }

  /**
   * Regression test: queries repeatedly waited a minute for a store that was suspended by a signal.
   */
  @Test
  void failsStreamToFrozenServerBeforeDeadline() throws Exception {
    RpcMethod<String, String> scan =
        new RpcMethod<>("test.Echo", "Scan", RpcMethod.Kind.SERVER_STREAM, TEXT, TEXT);
    try (ServerSocket frozen = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
      for (int attempt = 0; attempt < 2; attempt++) {
        CompletableFuture<RpcException> ended = new CompletableFuture<>();
        RpcStream<String> stream =
            client.open(
                "127.0.0.1:" + frozen.getLocalPort(),
                scan,
                Duration.ofHours(1),
                new RpcReceiver<>() {
                  @Override
                  public void onMessage(String message) {
                    ended.cancel(false);
                  }

                  @Override
                  public void onComplete() {
                    ended.cancel(false);
                  }

                  @Override
                  public void onError(RpcException failure) {
                    ended.complete(failure);
                  }
                });
        stream.send("all");
        stream.complete();

        assertThat(ended.get(1, TimeUnit.MINUTES))
            .hasMessageContaining("accepted the connection but did not complete the handshake")
            .matches(RpcException::isUnreached);
      }
    }
  }

  @Test
  void propagatesStatusAndMessageOfHandlerFailure() {
    assertThatThrownBy(() -> call("fail"))
        .isInstanceOfSatisfying(
            RpcException.class,
            failure -> {
              assertThat(failure.status()).isEqualTo(RpcStatus.FAILED_PRECONDITION);
              assertThat(failure.getMessage()).contains("intentional");
            });
  }

  @Test
  void truncatesLongErrorMessageAndKeepsConnection() throws Exception {
    CompletableFuture<String> neighbour =
        client.call(server.address(), ECHO, "hang", Duration.ofSeconds(1));
    assertThatThrownBy(() -> call("fail at length"))
        .isInstanceOfSatisfying(
            RpcException.class,
            failure -> {
              assertThat(failure.status()).isEqualTo(RpcStatus.FAILED_PRECONDITION);
              assertThat(failure.getMessage()).contains("intentional").contains("9011 characters");
            });
    assertThatThrownBy(() -> get(neighbour))
        .isInstanceOfSatisfying(
            RpcException.class,
            failure -> assertThat(failure.status()).isEqualTo(RpcStatus.DEADLINE_EXCEEDED));
  }

  @Test
  void failsCallAtDeadlineAndNotifiesHandler() throws Exception {
    assertThatThrownBy(
            () -> get(client.call(server.address(), ECHO, "hang", Duration.ofMillis(200))))
        .isInstanceOfSatisfying(
            RpcException.class,
            failure -> assertThat(failure.status()).isEqualTo(RpcStatus.DEADLINE_EXCEEDED));
    cancelled.get(5, TimeUnit.SECONDS);
  }

  @Test
  void reportsCallToClosedPortAsUnreached() {
    String address = server.address();
    server.close();

    assertThatThrownBy(() -> get(client.call(address, ECHO, "anybody?", TIMEOUT)))
        .isInstanceOfSatisfying(
            RpcException.class,
            failure -> {
              assertThat(failure.status()).isEqualTo(RpcStatus.UNAVAILABLE);
              assertThat(failure.isUnreached()).isTrue();
              assertThat(failure.outcomeUnknown()).isFalse();
            });
  }

  @Test
  void rejectsCallsAboveConcurrencyLimitUntilOneCompletes() throws Exception {
    GrpcTransportOptions two =
        new GrpcTransportOptions(
            1,
            1 << 20,
            1 << 20,
            1 << 16,
            2,
            TIMEOUT,
            TIMEOUT,
            SecurityOptions.none(),
            AddressMapping.NONE);
    try (GrpcRpcClient narrow = new GrpcRpcClient("narrow", two)) {
      CompletableFuture<String> first = narrow.call(server.address(), ECHO, "hang", TIMEOUT);
      narrow.call(server.address(), ECHO, "hang", TIMEOUT);

      assertThatThrownBy(() -> get(narrow.call(server.address(), ECHO, "third", TIMEOUT)))
          .isInstanceOfSatisfying(
              RpcException.class,
              failure -> {
                assertThat(failure.isNotSent()).isTrue();
                assertThat(failure.outcomeUnknown()).isFalse();
                assertThat(failure.getMessage()).contains("2 calls are already in flight");
              });
      first.cancel(false);
      assertThat(get(narrow.call(server.address(), ECHO, "third", TIMEOUT))).isEqualTo("third");
    }
  }

  @Test
  void cancellingTheFutureCancelsTheCall() throws Exception {
    client.call(server.address(), ECHO, "hang", TIMEOUT).cancel(false);
    // A call that is cancelled before it is sent never reaches the handler, so complete another
    // call first to ensure that this call has been sent.
    CompletableFuture<String> sent = client.call(server.address(), ECHO, "hang", TIMEOUT);
    assertThat(call("after")).isEqualTo("after");
    sent.cancel(false);
    cancelled.get(5, TimeUnit.SECONDS);
  }

  @Test
  void deliversOnlyWhatTheReceiverRequested() throws Exception {
    List<String> seen = Collections.synchronizedList(new ArrayList<>());
    CompletableFuture<Void> done = new CompletableFuture<>();
    CompletableFuture<Void> second = new CompletableFuture<>();
    RpcStream<String> stream =
        client.open(server.address(), CHAT, TIMEOUT, new Collector(seen, second, done));
    for (int i = 0; i < 5; i++) {
      stream.send("m" + i);
    }
    stream.complete();
    stream.request(2);
    second.get(5, TimeUnit.SECONDS);
    assertThat(call("the stream has had its chance")).isNotEmpty();
    assertThat(seen).containsExactly("m0", "m1");
    stream.request(10);
    done.get(5, TimeUnit.SECONDS);
    assertThat(seen).containsExactly("m0", "m1", "m2", "m3", "m4");
  }

  /**
   * Connections between stores replicate the writes of many clients, so they need a higher read
   * limit. Otherwise those writes would queue up on them.
   */
  @Test
  void readsSixteenBuffersPerIterationFromExpeditedConnectionAndOneFromOthers() throws Exception {
    assertThat(get(client.call(server.address(), ECHO, "reads per iteration", TIMEOUT)))
        .isEqualTo("1");
    try (GrpcRpcClient peer = new GrpcRpcClient("peer", GrpcTransportOptions.defaults())) {
      assertThat(get(peer.call(server.address(), ECHO, "expedite", TIMEOUT))).isEqualTo("done");
      assertThat(get(peer.call(server.address(), ECHO, "reads per iteration", TIMEOUT)))
          .isEqualTo("16");
    }
    assertThat(get(client.call(server.address(), ECHO, "reads per iteration", TIMEOUT)))
        .isEqualTo("1");
  }

  /**
   * Clients get a small window because unread requests would time out in the server's buffer. Peers
   * get a large window because their messages must not be delayed.
   */
  @Test
  void usesSmallFlowControlWindowExceptForPeers() throws Exception {
    GrpcTransportOptions options = GrpcTransportOptions.defaults();
    assertThat(sentUnread(IGNORED))
        .isBetween(options.requestWindowBytes(), 4 * options.requestWindowBytes());
    assertThat(sentUnread(IGNORED_PEER)).isGreaterThan(options.flowControlWindowBytes());
  }

  /**
   * A peer needs a large flow control window. Otherwise it could send only one small window of data
   * per iteration of a busy I/O thread.
   */
  @Test
  void peerCanSendWhileReceivingIoThreadIsBusy() throws Exception {
    sentUnread(IGNORED_PEER);
    CompletableFuture<String> held = client.call(server.address(), ECHO, "hold", TIMEOUT);
    holding.get(5, TimeUnit.SECONDS);

    assertThat(sentUnread(IGNORED_PEER))
        .isGreaterThan(8 * GrpcTransportOptions.defaults().requestWindowBytes());
    release.countDown();
    assertThat(get(held)).isEqualTo("held");
  }

  /** Returns the number of bytes that can be sent on a stream that the server does not read. */
  private int sentUnread(RpcMethod<String, String> method) throws Exception {
    if (!connected) {
      assertThat(call("connect")).isEqualTo("connect");
      connected = true;
    }
    String piece = "x".repeat(1 << 14);
    Listener listener = new Listener(new Semaphore(0));
    RpcStream<String> stream = client.open(server.address(), method, TIMEOUT, listener);
    int sent = 0;
    do {
      while (stream.isReady()) {
        stream.send(piece);
        sent += piece.length();
      }
    } while (listener.ready().tryAcquire(500, TimeUnit.MILLISECONDS));
    return sent;
  }

  @Test
  void suppressesStackTracesForResponsesOnLostConnection() {
    Logger server = Logger.getLogger("io.grpc.netty.shaded.io.grpc.netty.NettyServerHandler");

    assertThat(server.isLoggable(Level.WARNING)).isFalse();
    assertThat(server.isLoggable(Level.SEVERE)).isTrue();
  }

  @Test
  void bindFailsWithAdviceWhenPortIsInUse() {
    int port = Integer.parseInt(server.address().split(":")[1]);
    assertThatThrownBy(() -> bind(port))
        .isInstanceOf(RpcException.class)
        .hasMessageContaining("Cannot listen on 127.0.0.1:" + port)
        .hasMessageContaining("Choose another port");
  }

  @Test
  void reconnectsPromptlyToRestartedServer() throws Exception {
    assertThat(call("before")).isEqualTo("before");
    int port = Integer.parseInt(server.address().split(":")[1]);
    server.close(Duration.ZERO);
    for (int i = 0; i < 5; i++) {
      assertThatThrownBy(() -> call("while it is away")).isInstanceOf(RpcException.class);
    }
    server = bind(port);
    long start = System.nanoTime();
    while (true) {
      try {
        assertThat(call("again")).isEqualTo("again");
        break;
      } catch (RpcException unavailable) {
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(TIMEOUT);
      }
    }
  }

  private String call(String text) throws Exception {
    return get(client.call(server.address(), ECHO, text, TIMEOUT));
  }

  private static String get(CompletableFuture<String> future) throws Exception {
    try {
      return future.get(10, TimeUnit.SECONDS);
    } catch (ExecutionException failed) {
      throw (RpcException) Async.cause(failed);
    }
  }

  /** Blocks the calling I/O thread until it is released. */
  private String hold() {
    holding.complete(null);
    try {
      assertThat(release.await(5, TimeUnit.SECONDS)).isTrue();
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
    }
    return "held";
  }

  private RpcServer bind(int port) {
    return servers.bind(
        "127.0.0.1",
        port,
        List.of(
            RpcService.named("test.Echo")
                .unary(
                    ECHO,
                    (request, call) -> {
                      if (request.equals("fail")) {
                        throw new RpcException(RpcStatus.FAILED_PRECONDITION, "intentional");
                      }
                      if (request.equals("fail at length")) {
                        throw new RpcException(
                            RpcStatus.FAILED_PRECONDITION, "intentional" + "\u00fc".repeat(9_000));
                      }
                      if (request.equals("hang")) {
                        call.onCancel(() -> cancelled.complete(null));
                        return new CompletableFuture<>();
                      }
                      if (request.equals("hold")) {
                        return CompletableFuture.completedFuture(hold());
                      }
                      if (request.equals("expedite")) {
                        call.expedite();
                        return CompletableFuture.completedFuture("done");
                      }
                      if (request.equals("reads per iteration")) {
                        InboundLimit share = ((GrpcCall) call).inbound();
                        return CompletableFuture.completedFuture("" + share.readsPerIteration());
                      }
                      return CompletableFuture.completedFuture(request);
                    })
                .stream(IGNORED, (responses, call) -> new Listener(new Semaphore(0)))
                .stream(
                    IGNORED_PEER,
                    (responses, call) -> {
                      call.expedite();
                      return new Listener(new Semaphore(0));
                    })
                .stream(
                    CHAT,
                    (responses, call) -> {
                      responses.request(100);
                      return new RpcReceiver<String>() {
                        @Override
                        public void onMessage(String message) {
                          responses.send(message);
                        }

                        @Override
                        public void onComplete() {
                          responses.complete();
                        }

                        @Override
                        public void onError(RpcException failure) {
                          cancelled.complete(null);
                        }
                      };
                    })
                .build()));
  }

  /** A receiver that only signals when its stream becomes writable. */
  private record Listener(Semaphore ready) implements RpcReceiver<String> {
    @Override
    public void onReady() {
      ready.release();
    }

    @Override
    public void onMessage(String message) {}

    @Override
    public void onComplete() {}

    @Override
    public void onError(RpcException failure) {}
  }

  private record Collector(
      List<String> seen, CompletableFuture<Void> second, CompletableFuture<Void> done)
      implements RpcReceiver<String> {
    @Override
    public void onMessage(String message) {
      seen.add(message);
      if (seen.size() == 2) {
        second.complete(null);
      }
    }

    @Override
    public void onComplete() {
      done.complete(null);
    }

    @Override
    public void onError(RpcException failure) {
      done.completeExceptionally(failure);
    }
  }
}

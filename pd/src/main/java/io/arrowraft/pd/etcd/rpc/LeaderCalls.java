package io.arrowraft.pd.etcd.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.arrowraft.pd.etcd.EtcdError;
import io.arrowraft.pd.service.LeaderState;
import io.arrowraft.pd.service.LoopRequestRunner;
import io.arrowraft.pd.service.Member;
import io.arrowraft.pd.service.Members;
import io.arrowraft.pd.state.NotLeaderException;
import io.arrowraft.proto.pd.ForwardRequest;
import io.arrowraft.proto.pd.ForwardResponse;
import io.arrowraft.proto.pd.ForwardingGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.rpc.limits.LimitViolation;
import io.arrowraft.rpc.limits.RequestLimits;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.runtime.rpc.RpcStatus;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Routes requests to the leader. A follower forwards each request it receives. A forwarded request
 * is either served or rejected, never forwarded again, so it cannot loop between two members that
 * each consider the other the leader.
 */
final class LeaderCalls {
  private static final RpcMethod<ForwardRequest, ForwardResponse> FORWARD =
      RpcMethods.of(ForwardingGrpc.getForwardMethod());

  /** Default and maximum request timeout, the same as etcd's. */
  private static final Duration TIMEOUT = Duration.ofSeconds(7);

  private static final Duration ELECTION_POLL = Duration.ofMillis(100);

  /** Maximum number of requests waiting for an election to finish. */
  private static final int WAITING_MAX = 5_000;

  /** Handles a request on the leader's event loop. */
  @FunctionalInterface
  interface Handler<Q, R> {
    CompletionStage<R> apply(Q request);
  }

  /** Sends a request to the leader and returns its response. May be called from any thread. */
  @FunctionalInterface
  interface Invoker<Q, R> {
    CompletableFuture<R> apply(Q request, RpcCall call);
  }

  private record Served<Q, R>(RpcMethod<Q, R> method, Handler<Q, R> handler, boolean retryable) {
    CompletionStage<ByteString> handleEncoded(ByteString request) {
      Q decoded = method.requests().decode(request.newInput());
      // The forwarded request arrived as opaque bytes, so this member has not checked its fields
      // yet.
      Optional<LimitViolation> violation = RequestLimits.check((Message) decoded);
      if (violation.isPresent()) {
        throw violation.get().exception();
      }
      return handler
          .apply(decoded)
          .thenApply(response -> bytes(method.responses().encode(response)));
    }
  }

  private final Members members;
  private final LeaderState leader;
  private final EventLoop loop;
  private final LoopRequestRunner onLoop;
  private final RpcClient client;
  private final TimeSource time;
  private final Map<String, Served<?, ?>> served = new LinkedHashMap<>();
  private final AtomicInteger waiting = new AtomicInteger();

  LeaderCalls(
      Members members, LeaderState leader, EventLoop loop, RpcClient client, TimeSource time) {
    this.members = members;
    this.leader = leader;
    this.loop = loop;
    this.onLoop = new LoopRequestRunner(loop);
    this.client = client;
    this.time = time;
  }

  /** Registers an RPC method on {@code service} and routes its requests to the leader. */
  <Q, R> void bind(RpcService.Builder service, RpcMethod<Q, R> method, Handler<Q, R> handler) {
    service.unary(method, serve(method, handler, false)::apply);
  }

  /** Like {@link #bind}, but for a read-only method, which is safe to retry. */
  <Q, R> void bindReading(
      RpcService.Builder service, RpcMethod<Q, R> method, Handler<Q, R> handler) {
    service.unary(method, serve(method, handler, true)::apply);
  }

  /**
   * Registers a method to be served by the leader and returns a function that invokes it from this
   * member.
   *
   * @param retryable whether a request may be retried even if it might already have been executed
   */
  <Q, R> Invoker<Q, R> serve(RpcMethod<Q, R> method, Handler<Q, R> handler, boolean retryable) {
    Served<Q, R> all = new Served<>(method, handler, retryable);
    served.put(method.fullName(), all);
    return (request, call) -> callLeader(all, request, Deadline.after(timeoutOf(call), time));
  }

  private <Q, R> CompletableFuture<R> callLeader(
      Served<Q, R> method, Q request, Deadline deadline) {
    return onLoop
        .run(
            () ->
                leader.serving()
                    ? translateErrors(method.handler().apply(request))
                    : forward(otherLeader(), method.method(), request, deadline.remaining(time)))
        .exceptionallyCompose(
            failure ->
                canRetry(method, Async.cause(failure))
                        && deadline.remaining(time).compareTo(ELECTION_POLL) > 0
                    ? retryLater(() -> callLeader(method, request, deadline))
                    : CompletableFuture.failedFuture(Async.cause(failure)));
  }

  /** Returns whether a request that failed because the leader was unavailable is safe to retry. */
  private static boolean canRetry(Served<?, ?> method, Throwable failure) {
    return failure instanceof RpcException rpc
        && rpc.status() == RpcStatus.UNAVAILABLE
        && (method.retryable()
            || rpc.isUnreached()
            || EtcdError.NO_LEADER.message().equals(rpc.getMessage()));
  }

  private <R> CompletableFuture<R> retryLater(Supplier<CompletableFuture<R>> attempt) {
    if (waiting.incrementAndGet() > WAITING_MAX) {
      waiting.decrementAndGet();
      return CompletableFuture.failedFuture(EtcdError.NO_LEADER.exception());
    }
    CompletableFuture<R> result = new CompletableFuture<>();
    loop.schedule(
        ELECTION_POLL,
        () -> {
          waiting.decrementAndGet();
          attempt.get().whenComplete((value, failure) -> Async.complete(result, value, failure));
        });
    return result;
  }

  /** Runs a handler on this member's event loop, whether or not it is the leader. */
  <R> CompletableFuture<R> runLocally(Supplier<CompletionStage<R>> handler) {
    return onLoop.run(handler);
  }

  private Duration timeoutOf(RpcCall call) {
    return call.deadline()
        .map(deadline -> deadline.remaining(time))
        .filter(left -> left.compareTo(TIMEOUT) < 0)
        .orElse(TIMEOUT);
  }

  private Member otherLeader() {
    return members
        .leader()
        .filter(member -> member.id() != members.self().id())
        .orElseThrow(EtcdError.NO_LEADER::exception);
  }

  private <Q, R> CompletableFuture<R> forward(
      Member target, RpcMethod<Q, R> method, Q request, Duration timeout) {
    ForwardRequest forwarded =
        ForwardRequest.newBuilder()
            .setClusterId(members.clusterId())
            .setMethod(method.fullName())
            .setRequest(bytes(method.requests().encode(request)))
            .build();
    return client
        .call(target.clientAddress(), FORWARD, forwarded, timeout)
        .thenApply(
            reply -> {
              if (reply.getStatus() != 0) {
                throw new RpcException(RpcStatus.ofCode(reply.getStatus()), reply.getMessage());
              }
              return method.responses().decode(reply.getResponse().newInput());
            });
  }

  /** Returns the service that receives requests forwarded by other members. */
  RpcService service() {
    return RpcService.named(ForwardingGrpc.SERVICE_NAME)
        .unary(FORWARD, (request, call) -> onLoop.run(() -> forwarded(request)))
        .build();
  }

  private CompletionStage<ForwardResponse> forwarded(ForwardRequest request) {
    if (request.getClusterId() != members.clusterId()) {
      throw new RpcException(
          RpcStatus.FAILED_PRECONDITION,
          "The request is for cluster "
              + Long.toUnsignedString(request.getClusterId())
              + ", but this member belongs to cluster "
              + Long.toUnsignedString(members.clusterId())
              + ".");
    }
    Served<?, ?> method = served.get(request.getMethod());
    if (method == null) {
      throw new RpcException(
          RpcStatus.UNIMPLEMENTED,
          "Method " + request.getMethod() + " cannot be forwarded to the leader.");
    }
    CompletionStage<ByteString> result;
    try {
      result =
          leader.serving()
              ? translateErrors(method.handleEncoded(request.getRequest()))
              : CompletableFuture.failedFuture(EtcdError.LEADER_CHANGED.exception());
    } catch (RuntimeException rejected) {
      result = CompletableFuture.failedFuture(rejected);
    }
    return result.handle(LeaderCalls::reply);
  }

  private static ForwardResponse reply(ByteString response, Throwable failure) {
    if (failure == null) {
      return ForwardResponse.newBuilder().setResponse(response).build();
    }
    Throwable cause = Async.cause(failure);
    RpcStatus status = cause instanceof RpcException rpc ? rpc.status() : RpcStatus.INTERNAL;
    return ForwardResponse.newBuilder()
        .setStatus(status.code())
        .setMessage(String.valueOf(cause.getMessage()))
        .build();
  }

  /** Translates a loss of leadership into etcd's "leader changed" error. */
  private static <R> CompletionStage<R> translateErrors(CompletionStage<R> result) {
    return result.exceptionallyCompose(
        failure -> {
          Throwable cause = Async.cause(failure);
          return CompletableFuture.failedFuture(
              cause instanceof NotLeaderException ? EtcdError.LEADER_CHANGED.exception() : cause);
        });
  }

  private static ByteString bytes(InputStream message) {
    try (message) {
      return ByteString.readFrom(message);
    } catch (IOException impossible) {
      throw new UncheckedIOException("Failed to read an in-memory message", impossible);
    }
  }
}

package io.arrowraft.pd.client;

import io.arrowraft.proto.pdpb.RequestHeader;
import io.arrowraft.proto.pdpb.ResponseHeader;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.Timer;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.micrometer.core.instrument.Counter;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Sends unary calls to the placement driver's leader and retries them until they succeed or time
 * out. Confined to the client's event loop.
 */
final class PdCalls {

  /**
   * Describes a unary call.
   *
   * @param method the RPC method
   * @param header extracts the response header, which may contain an error
   */
  record Kind<Q, R>(RpcMethod<Q, R> method, Function<R, ResponseHeader> header) {}

  private final PdClientConfig config;
  private final RpcClient rpc;
  private final EventLoop loop;
  private final TimeSource time;
  private final RandomGenerator random;
  private final LeaderFinder finder;
  private final Counter retries;
  private final Set<CompletableFuture<?>> inFlight = new LinkedHashSet<>();
  private boolean closed;

  PdCalls(
      PdClientConfig config,
      RpcClient rpc,
      EventLoop loop,
      TimeSource time,
      RandomGenerator random,
      LeaderFinder finder,
      Counter retries) {
    this.config = config;
    this.rpc = rpc;
    this.loop = loop;
    this.time = time;
    this.random = random;
    this.finder = finder;
    this.retries = retries;
  }

  /** Sends a call, with retries. May be called from any thread. */
  <Q, R> CompletableFuture<R> call(Kind<Q, R> kind, Function<RequestHeader, Q> request) {
    CompletableFuture<R> result = new CompletableFuture<>();
    loop.run(
        () -> {
          if (!begin(result)) {
            return;
          }
          new Attempts<>(kind, request, deadline(), result).next();
        });
    return result;
  }

  /**
   * Returns the leader, retrying the lookup until the call timeout. May be called from any thread.
   */
  CompletableFuture<LeaderFinder.Leader> leader() {
    CompletableFuture<LeaderFinder.Leader> result = new CompletableFuture<>();
    loop.run(
        () -> {
          if (begin(result)) {
            new Attempts<>(null, null, deadline(), new CompletableFuture<>()).seek(result);
          }
        });
    return result;
  }

  /** Returns the jittered delay before the zero-based retry {@code attempt}. */
  Duration backoff(int attempt) {
    long min = config.backoffMin().toNanos();
    long max = config.backoffMax().toNanos();
    long full = Math.min(max, min << Math.min(attempt, 20));
    return Duration.ofNanos(full / 2 + random.nextLong(full / 2 + 1));
  }

  void close() {
    loop.requireInLoop();
    closed = true;
    for (CompletableFuture<?> call : List.copyOf(inFlight)) {
      call.completeExceptionally(closedFailure());
    }
  }

  static PdException closedFailure() {
    return new PdException(PdException.Code.CLOSED, "The placement driver client is closed.");
  }

  private boolean begin(CompletableFuture<?> result) {
    if (closed) {
      result.completeExceptionally(closedFailure());
      return false;
    }
    inFlight.add(result);
    result.whenComplete((value, failure) -> loop.run(() -> inFlight.remove(result)));
    return true;
  }

  private Deadline deadline() {
    return Deadline.after(
        finder.everResponded() ? config.callTimeout() : config.connectTimeout(), time);
  }

  /** Retry state of one call. */
  private final class Attempts<Q, R> {
    private final Kind<Q, R> kind;
    private final Function<RequestHeader, Q> request;
    private final Deadline deadline;
    private final CompletableFuture<R> result;
    private int failures;

    Attempts(
        Kind<Q, R> kind,
        Function<RequestHeader, Q> request,
        Deadline deadline,
        CompletableFuture<R> result) {
      this.kind = kind;
      this.request = request;
      this.deadline = deadline;
      this.result = result;
    }

    void next() {
      if (result.isDone()) {
        return;
      }
      finder
          .leader()
          .whenComplete(
              (leader, failure) -> {
                if (failure == null) {
                  attempt(leader);
                } else {
                  notFound(failure, result, this::next);
                }
              });
    }

    void seek(CompletableFuture<LeaderFinder.Leader> sought) {
      if (sought.isDone()) {
        return;
      }
      finder
          .leader()
          .whenComplete(
              (leader, failure) -> {
                if (failure == null) {
                  sought.complete(leader);
                } else {
                  notFound(failure, sought, () -> seek(sought));
                }
              });
    }

    private void notFound(Throwable failure, CompletableFuture<?> target, Runnable nextAttempt) {
      if (Async.cause(failure) instanceof PdException e
          && e.code() != PdException.Code.UNREACHABLE) {
        target.completeExceptionally(e);
      } else {
        retry(Async.cause(failure), target, nextAttempt);
      }
    }

    private void attempt(LeaderFinder.Leader leader) {
      Duration remaining = deadline.remaining(time);
      if (remaining.isZero()) {
        result.completeExceptionally(timeout(null));
        return;
      }
      Duration timeout =
          remaining.compareTo(config.attemptTimeout()) < 0 ? remaining : config.attemptTimeout();
      CompletableFuture<R> pending =
          rpc.call(leader.address(), kind.method(), request.apply(leader.header()), timeout);
      Timer leaderCheck = scheduleLeaderCheck(leader, pending);
      Async.on(loop, pending)
          .whenComplete(
              (response, failure) -> {
                leaderCheck.cancel();
                if (failure == null) {
                  onResponse(response);
                } else {
                  failed(leader, Async.cause(failure));
                }
              });
    }

    /**
     * Schedules a check for a leader change while a call is slow, and fails the attempt if the
     * leader has changed.
     */
    private Timer scheduleLeaderCheck(LeaderFinder.Leader leader, CompletableFuture<R> pending) {
      return loop.schedule(
          LeaderFinder.LEADER_CHECK_DELAY,
          () -> {
            if (!pending.isDone()) {
              finder
                  .isReplaced(leader)
                  .thenAccept(
                      replaced -> {
                        if (replaced) {
                          pending.completeExceptionally(
                              new RpcException(
                                  RpcStatus.UNAVAILABLE,
                                  "the leader is no longer " + leader.address()));
                        } else if (!pending.isDone()) {
                          scheduleLeaderCheck(leader, pending);
                        }
                      });
            }
          });
    }

    private void onResponse(R response) {
      ResponseHeader header = kind.header().apply(response);
      PdException error = PdFailures.ofHeader(kind.method().name(), header);
      if (error == null) {
        result.complete(response);
      } else {
        result.completeExceptionally(error);
      }
    }

    private void failed(LeaderFinder.Leader leader, Throwable failure) {
      if (!(failure instanceof RpcException rpcFailure)) {
        result.completeExceptionally(
            new PdException(
                PdException.Code.REJECTED,
                kind.method().name() + " failed: " + failure.getMessage(),
                failure));
        return;
      }
      if (rpcFailure.status() != RpcStatus.RESOURCE_EXHAUSTED
          && rpcFailure.status() != RpcStatus.UNIMPLEMENTED) {
        finder.forget(leader);
      }
      PdException permanent = PdFailures.permanent(kind.method().name(), rpcFailure);
      if (permanent != null) {
        result.completeExceptionally(permanent);
      } else {
        retry(failure, result, this::next);
      }
    }

    private void retry(Throwable failure, CompletableFuture<?> target, Runnable nextAttempt) {
      Duration pause = backoff(failures++);
      if (pause.compareTo(deadline.remaining(time)) >= 0) {
        target.completeExceptionally(failure instanceof PdException ? failure : timeout(failure));
        return;
      }
      retries.increment();
      loop.schedule(pause, nextAttempt);
    }

    private PdException timeout(Throwable last) {
      return new PdException(
          PdException.Code.TIMEOUT,
          "The "
              + kind.method().name()
              + " call to the placement driver timed out after "
              + failures
              + " failed attempts"
              + (last == null ? "." : ". Last failure: " + last.getMessage()),
          last);
    }
  }
}

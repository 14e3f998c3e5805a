package io.arrowraft.kv.region;

import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.RoutingException;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.kv.retry.BackoffKind;
import io.arrowraft.pd.client.PdClient;
import io.arrowraft.pd.client.PdException;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Calls the placement driver and translates its errors into client exceptions. The placement driver
 * client already retries requests that its servers could not serve. This class additionally backs
 * off and retries while the cluster is not bootstrapped, a region is not yet known or the placement
 * driver is overloaded.
 */
final class RetryingPdCalls {
  private final PdClient pd;
  private final EventLoop loop;
  private long clusterId;
  private boolean clusterIdRequested;

  RetryingPdCalls(PdClient pd, EventLoop loop) {
    this.pd = pd;
    this.loop = loop;
  }

  PdClient pd() {
    return pd;
  }

  /** Returns the cluster id, or 0 until it has been fetched. */
  long clusterId() {
    if (!clusterIdRequested) {
      clusterIdRequested = true;
      Async.on(loop, pd.clusterId())
          .whenComplete(
              (id, failure) -> {
                if (failure == null) {
                  clusterId = id;
                } else {
                  clusterIdRequested = false;
                }
              });
    }
    return clusterId;
  }

  /**
   * Retries a request until it succeeds, fails with a non-retryable error or reaches the deadline.
   */
  <T> CompletableFuture<T> call(Supplier<CompletableFuture<T>> request, Backoff backoff) {
    CompletableFuture<T> response = new CompletableFuture<>();
    Async.on(loop, request.get())
        .whenComplete(
            (value, failure) -> {
              if (failure == null) {
                response.complete(value);
                return;
              }
              Throwable cause = Async.cause(failure);
              if (!isRetryable(cause)) {
                response.completeExceptionally(translate(cause));
                return;
              }
              backoff
                  .pause(BackoffKind.PLACEMENT, cause.getMessage())
                  .thenCompose(paused -> call(request, backoff))
                  .whenComplete((later, late) -> Async.complete(response, later, late));
            });
    return response;
  }

  private static boolean isRetryable(Throwable cause) {
    return cause instanceof PdException pd
        && switch (pd.code()) {
          case NOT_BOOTSTRAPPED, REGION_NOT_FOUND, OVERLOADED -> true;
          case UNREACHABLE,
              TIMEOUT,
              CLUSTER_MISMATCH,
              STORE_REMOVED,
              STORE_REPLACED,
              REJECTED,
              CLOSED ->
              false;
        };
  }

  private static Throwable translate(Throwable cause) {
    if (cause instanceof ArrowraftException || !(cause instanceof PdException pd)) {
      return cause;
    }
    return switch (pd.code()) {
      case UNREACHABLE, TIMEOUT, NOT_BOOTSTRAPPED, REGION_NOT_FOUND, OVERLOADED ->
          new RoutingException(ErrorCode.PLACEMENT_UNREACHABLE, pd.getMessage(), pd);
      case CLOSED -> new InvalidRequestException(ErrorCode.CLIENT_CLOSED, pd.getMessage(), pd);
      case CLUSTER_MISMATCH, STORE_REMOVED, STORE_REPLACED, REJECTED ->
          new InvalidRequestException(ErrorCode.REQUEST_REFUSED, pd.getMessage(), pd);
    };
  }
}

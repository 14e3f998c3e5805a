package io.arrowraft.kv.region;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.OutcomeUnknownException;
import io.arrowraft.client.error.OverloadedException;
import io.arrowraft.client.options.ReadPreference;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.kv.retry.BackoffKind;
import io.arrowraft.proto.errorpb.Error;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Retry state machine that sends one request to the replicas of one region until it completes. */
final class RegionAttempts<Q, R> {
  private static final Logger LOG = LoggerFactory.getLogger(RegionAttempts.class);

  private final RegionRequestSender sender;
  private final Region region;
  private final RegionRequest<Q, R> request;
  private final Backoff backoff;
  private final CompletableFuture<RegionOutcome<R>> outcome = new CompletableFuture<>();
  private Peer target;
  private int replicasTried;
  private int hintsFollowed;
  private boolean isRetry;

  /**
   * Whether another replica has just reported the target as the leader, or the target is the only
   * replica.
   */
  private boolean isReportedLeader;

  /** Whether the request is sent as a replica read, which a non-leader may serve. */
  private boolean asReplica;

  RegionAttempts(
      RegionRequestSender sender, Region region, RegionRequest<Q, R> request, Backoff backoff) {
    this.sender = sender;
    this.region = region;
    this.request = request;
    this.backoff = backoff;
    this.target = region.leader();
    this.isReportedLeader = region.peers().size() == 1;
  }

  CompletableFuture<RegionOutcome<R>> start() {
    if (!request.anyReplica() || (!isStale() && sender.readPreference() == ReadPreference.LEADER)) {
      attempt();
      return outcome;
    }
    (isStale()
            ? sender.replicas().nearestRowReplica(region)
            : sender.replicas().select(region, sender.readPreference()))
        .whenComplete(
            (chosen, failure) -> {
              if (failure == null && chosen.getId() != region.leader().getId()) {
                target = chosen;
                asReplica = true;
              }
              guarded(this::attempt);
            });
    return outcome;
  }

  /** A follower that has not closed the timestamp of a stale read rejects it without waiting. */
  private boolean isStale() {
    return request.anyReplica() && backoff.isStale();
  }

  /** Falls back to the leader after a replica read has failed for any reason. */
  private void fallBackToLeader(String reason) {
    LOG.debug("Replica read failed, falling back to the leader: {}", reason);
    sender.countRegionError("replica_refused");
    asReplica = false;
    target = region.leader();
    attempt();
  }

  private void attempt() {
    if (backoff.isCancelled()) {
      outcome.completeExceptionally(Backoff.cancelled(request.method() + " to " + region));
      return;
    }
    sender
        .address(target.getStoreId(), backoff)
        .whenComplete(
            (address, failure) -> {
              if (asReplica && (failure != null || address.isEmpty())) {
                fallBackToLeader("unknown store " + target.getStoreId());
              } else if (failure != null) {
                outcome.completeExceptionally(Async.cause(failure));
              } else if (address.isEmpty()) {
                moved("unknown store " + target.getStoreId());
              } else {
                guarded(() -> sendTo(address.get()));
              }
            });
  }

  /** Runs a step and fails the outcome if it throws, so that the caller does not wait forever. */
  private void guarded(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException broken) {
      outcome.completeExceptionally(broken);
    }
  }

  private void sendTo(String address) {
    Duration timeout =
        backoff.attemptTimeout(sender.attemptTimeout(address, request, isReportedLeader));
    Context context =
        sender
            .context(timeout, backoff)
            .setRegionId(region.id())
            .setRegionEpoch(region.epoch())
            .setPeer(target)
            .setIsRetryRequest(isRetry)
            .setHandlesUndeterminedResult(true)
            .setReplicaRead(asReplica && !isStale())
            .setStaleRead(isStale() && !isRetry)
            .build();
    isRetry = true;
    long sentNanos = sender.nanos();
    CompletableFuture<R> call =
        sender.call(address, request, request.build().apply(context), timeout);
    backoff.follow(call);
    call.whenComplete(
        (response, failure) -> {
          backoff
              .trace()
              .requested(
                  request.method().name(),
                  region.id(),
                  address,
                  Duration.ofNanos(sender.nanos() - sentNanos));
          guarded(
              () -> {
                if (failure != null) {
                  onFailure(address, Async.cause(failure));
                } else {
                  onResponse(address, response);
                }
              });
        });
  }

  private void onResponse(String address, R response) {
    Optional<Error> error = request.regionError().apply(response);
    if (error.isEmpty()) {
      sender.served(address);
      if (!asReplica && target.getId() != region.leader().getId()) {
        sender.cache().updateLeader(region, target);
      }
      outcome.complete(new RegionOutcome.Success<>(response));
      return;
    }
    if (asReplica) {
      if (!isStale() && (error.get().hasNotLeader() || error.get().hasReadIndexNotReady())) {
        sender.replicas().storeFailed(target.getStoreId());
      }
      fallBackToLeader(describe(error.get()));
      return;
    }
    RegionErrorHandler.Reaction reaction =
        new RegionErrorHandler(sender.cache(), sender.stores())
            .react(region, target, error.get(), backoff);
    if (LOG.isDebugEnabled()) {
      LOG.debug(
          "Received a region error: method={}, region={}, store={}, error={}, reaction={}",
          request.method(),
          region.id(),
          target.getStoreId(),
          error.get(),
          reaction);
    }
    sender.countRegionError(reaction.kind());
    if (reaction instanceof RegionErrorHandler.Reaction.Follow follow) {
      follow(follow.peer());
    } else if (reaction instanceof RegionErrorHandler.Reaction.NextReplica) {
      nextReplica(BackoffKind.NOT_LEADER, describe(error.get()));
    } else if (!request.repeatable() && backoff.isOutcomeUnknown()) {
      outcome.completeExceptionally(
          new OutcomeUnknownException(ErrorCode.OUTCOME_UNKNOWN, describe(error.get())));
    } else if (reaction instanceof RegionErrorHandler.Reaction.Wait wait) {
      String reason = describe(error.get());
      // A throttled write is not retried here. Its caller resends it within the reduced congestion
      // window.
      boolean yields = wait.backoff() == BackoffKind.SERVER_BUSY && backoff.window().isPresent();
      pauseThen(
          wait.backoff(),
          reason,
          wait.minDelay(),
          yields ? () -> outcome.complete(new RegionOutcome.Moved<>(reason)) : this::attempt);
    } else if (reaction instanceof RegionErrorHandler.Reaction.Refresh) {
      outcome.complete(new RegionOutcome.Moved<>(describe(error.get())));
    } else if (reaction instanceof RegionErrorHandler.Reaction.Reject reject) {
      outcome.completeExceptionally(reject.failure());
    }
  }

  private void follow(Peer leader) {
    target = leader;
    isReportedLeader = true;
    hintsFollowed++;
    if (hintsFollowed == 1) {
      attempt();
    } else if (hintsFollowed > 2 * region.peers().size()) {
      moved("the replicas report different leaders");
    } else {
      pauseThen(
          BackoffKind.NOT_LEADER,
          "the leader of " + region + " is changing",
          Duration.ZERO,
          this::attempt);
    }
  }

  private void nextReplica(BackoffKind kind, String reason) {
    replicasTried++;
    if (replicasTried >= region.peers().size()) {
      moved(reason);
      return;
    }
    int index = 0;
    while (index < region.peers().size() && region.peers().get(index).getId() != target.getId()) {
      index++;
    }
    target = region.peers().get((index + 1) % region.peers().size());
    isReportedLeader = false;
    pauseThen(kind, reason, Duration.ZERO, this::attempt);
  }

  private void onFailure(String address, Throwable failure) {
    if (!(failure instanceof RpcException rpc)) {
      outcome.completeExceptionally(failure);
      return;
    }
    sender.countFailedRequest(rpc.status().name().toLowerCase(Locale.ROOT));
    String reason =
        request.method().name()
            + " to store "
            + target.getStoreId()
            + " at "
            + address
            + " failed: "
            + rpc.getMessage();
    if (rpc.isNotSent()) {
      pauseThen(BackoffKind.SERVER_BUSY, reason, Duration.ZERO, this::attempt);
    } else if (asReplica && (rpc.isUnreached() || rpc.outcomeUnknown())) {
      if (rpc.status() == RpcStatus.UNAVAILABLE) {
        sender.stores().invalidate(target.getStoreId());
      }
      if (rpc.status() == RpcStatus.DEADLINE_EXCEEDED) {
        sender.replicas().storeFailed(target.getStoreId());
      }
      fallBackToLeader(reason);
    } else if (rpc.isUnreached()) {
      sender.stores().invalidate(target.getStoreId());
      nextReplica(BackoffKind.STORE_UNREACHABLE, reason);
    } else if (rpc.outcomeUnknown()) {
      backoff.noteLostRequest(reason);
      if (rpc.status() == RpcStatus.DEADLINE_EXCEEDED) {
        backoff.noteTimeout();
      }
      if (rpc.status() == RpcStatus.UNAVAILABLE) {
        sender.stores().invalidate(target.getStoreId());
      }
      if (request.repeatable()) {
        nextReplica(BackoffKind.STORE_UNREACHABLE, reason);
      } else {
        // Mark the store as unresponsive so that the next request starts with another replica.
        sender.markUnresponsive(region, target);
        outcome.completeExceptionally(
            new OutcomeUnknownException(ErrorCode.OUTCOME_UNKNOWN, reason, rpc));
      }
    } else if (rpc.status() == RpcStatus.PERMISSION_DENIED) {
      outcome.completeExceptionally(
          new InvalidRequestException(ErrorCode.PERMISSION_DENIED, rpc.getMessage(), rpc));
    } else if (rpc.status() == RpcStatus.RESOURCE_EXHAUSTED) {
      outcome.completeExceptionally(
          new OverloadedException(ErrorCode.RESPONSE_TOO_LARGE, reason, rpc));
    } else {
      outcome.completeExceptionally(
          new InvalidRequestException(ErrorCode.REQUEST_REFUSED, reason, rpc));
    }
  }

  private void moved(String reason) {
    sender.cache().invalidate(region);
    outcome.complete(new RegionOutcome.Moved<>(reason));
  }

  private void pauseThen(BackoffKind kind, String reason, Duration minDelay, Runnable next) {
    backoff
        .pause(kind, reason, minDelay)
        .whenComplete(
            (ignored, exhausted) -> {
              if (exhausted != null) {
                outcome.completeExceptionally(Async.cause(exhausted));
              } else {
                next.run();
              }
            });
  }

  private String describe(Error error) {
    return region
        + " at store "
        + target.getStoreId()
        + ": "
        + (error.getMessage().isEmpty() ? error.toString().trim() : error.getMessage());
  }
}

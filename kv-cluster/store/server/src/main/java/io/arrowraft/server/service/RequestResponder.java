package io.arrowraft.server.service;

import io.arrowraft.pd.client.PdException;
import io.arrowraft.proto.errorpb.Error;
import io.arrowraft.proto.errorpb.UndeterminedResult;
import io.arrowraft.proto.kvrpcpb.KeyError;
import io.arrowraft.proto.kvrpcpb.SafePointPassed;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.FaultHandler;
import io.arrowraft.runtime.InvariantViolation;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.server.region.BusyCause;
import io.arrowraft.server.region.InvalidCommandException;
import io.arrowraft.server.region.ReadBlockedException;
import io.arrowraft.server.region.RegionErrorException;
import io.arrowraft.server.region.RegionErrors;
import io.arrowraft.server.region.SafePointPassedException;
import io.arrowraft.server.region.UndeterminedResultException;
import io.arrowraft.server.txn.MaxTsLimit;
import io.arrowraft.server.txn.ReadCancelledException;
import io.arrowraft.server.txn.ReplicaReads;
import io.arrowraft.server.txn.ResponseTooLargeException;
import io.arrowraft.storage.engine.EngineException;
import io.arrowraft.storage.txn.CommandTooLargeException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Converts request failures to protocol responses. All such conversions go through this class. */
final class RequestResponder {

  /** A step of a request that may throw. */
  @FunctionalInterface
  interface Step<T> {
    T run();
  }

  private final FaultHandler faults;
  private final MaxTsLimit limit;

  /**
   * Creates the converter.
   *
   * @param limit upper limit on the timestamps in requests
   */
  RequestResponder(FaultHandler faults, MaxTsLimit limit) {
    this.faults = faults;
    this.limit = limit;
  }

  /**
   * Runs {@code work} and converts any failure to a response of the method's type.
   *
   * @param work must admit the request before doing anything else
   */
  <R> CompletionStage<R> respond(ErrorResponseFactory<R> form, Step<CompletionStage<R>> work) {
    return admitted(work)
        .thenCompose(Function.identity())
        .handle(
            (respond, failure) ->
                failure == null ? respond : errorResponse(form, Async.cause(failure)));
  }

  /**
   * Runs a step that validates a request. If the request's timestamp is too far ahead of the latest
   * known placement driver timestamp, fetches a new timestamp from the placement driver and retries
   * the step once.
   */
  <T> CompletionStage<T> admitted(Step<T> step) {
    try {
      return CompletableFuture.completedFuture(step.run());
    } catch (TimestampAheadException ahead) {
      return limit
          .refresh()
          .thenApply(
              refreshed -> {
                if (!refreshed) {
                  throw RegionErrors.serverIsBusy(
                      BusyCause.DEPENDENCY_UNAVAILABLE,
                      "the placement driver did not respond, so the request's timestamp cannot be"
                          + " verified: "
                          + ahead.getMessage());
                }
                return step.run();
              });
    } catch (RuntimeException failure) {
      return CompletableFuture.failedFuture(failure);
    }
  }

  /**
   * Returns the response for {@code failure}, or throws an {@link RpcException} if no response can
   * express it.
   */
  <R> R errorResponse(ErrorResponseFactory<R> form, Throwable failure) {
    if (failure instanceof RegionErrorException regionError) {
      return form.regionError().apply(regionError.error());
    }
    if (failure instanceof PdException pd && isTransient(pd)) {
      // A store calls the placement driver only before it changes anything, so a retry is safe.
      return errorResponse(
          form, RegionErrors.serverIsBusy(BusyCause.DEPENDENCY_UNAVAILABLE, pd.getMessage()));
    }
    if (failure instanceof ReadBlockedException blocked) {
      return form.keyError()
          .apply(
              KeyError.newBuilder()
                  .setLocked(ReplicaReads.lockIn(blocked.guardResponse()))
                  .build());
    }
    if (failure instanceof SafePointPassedException passed) {
      return form.keyError().apply(safePointPassed(passed));
    }
    if (failure instanceof UndeterminedResultException unknown) {
      return form.regionError().apply(undetermined(unknown));
    }
    if (failure instanceof InvalidStoreRequestException
        || failure instanceof InvalidCommandException
        || failure instanceof CommandTooLargeException) {
      return form.invalid().apply(failure.getMessage());
    }
    if (failure instanceof ResponseTooLargeException tooLarge) {
      throw new RpcException(RpcStatus.RESOURCE_EXHAUSTED, tooLarge.getMessage());
    }
    if (failure instanceof ReadCancelledException cancelled) {
      throw new RpcException(RpcStatus.DEADLINE_EXCEEDED, cancelled.getMessage());
    }
    if (failure instanceof RpcException status) {
      throw status;
    }
    throw internal(failure);
  }

  private static boolean isTransient(PdException failure) {
    return switch (failure.code()) {
      case UNREACHABLE, TIMEOUT, OVERLOADED, REGION_NOT_FOUND -> true;
      case NOT_BOOTSTRAPPED, CLUSTER_MISMATCH, STORE_REMOVED, STORE_REPLACED, REJECTED, CLOSED ->
          false;
    };
  }

  private RpcException internal(Throwable failure) {
    if (failure instanceof EngineException engine && engine.kind() == EngineException.Kind.CLOSED) {
      return new RpcException(RpcStatus.UNAVAILABLE, "The store is shutting down.");
    }
    if (failure instanceof EngineException) {
      // A store must not keep serving from an engine that it cannot read.
      faults.fatal("request", failure);
    } else if (failure instanceof InvariantViolation) {
      // Evaluating a request changes no durable state, so this failure must not stop the store.
      faults.contained("request", failure);
    } else {
      // Only this request fails. The failure is logged and counted.
      faults.report("request", failure);
    }
    return new RpcException(
        RpcStatus.INTERNAL, "The store failed to serve the request: " + failure, failure);
  }

  /**
   * Builds the non-retryable abort error for a timestamp that the GC safe point has passed. TiKV
   * clients read only its message.
   */
  private static KeyError safePointPassed(SafePointPassedException passed) {
    return KeyError.newBuilder()
        .setAbort(passed.getMessage())
        .setSafePointPassed(
            SafePointPassed.newBuilder()
                .setTimestamp(passed.timestamp())
                .setSafePoint(passed.safePoint()))
        .build();
  }

  private static Error undetermined(UndeterminedResultException unknown) {
    return Error.newBuilder()
        .setMessage("Undetermined result: " + unknown.getMessage())
        .setUndeterminedResult(
            UndeterminedResult.newBuilder().setMessage(String.valueOf(unknown.getMessage())))
        .build();
  }
}

package io.arrowraft.server.service;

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

/**
 * Turns every way in which a request can fail into the response that clients understand. The one
 * place where failures become protocol.
 */
final class Answers {

  /** A step of a request that may throw. */
  @FunctionalInterface
  interface Step<T> {
    T run();
  }

  private final FaultHandler faults;
  private final MaxTsLimit limit;

  /**
   * @param limit of the timestamps that requests may carry
   */
  Answers(FaultHandler faults, MaxTsLimit limit) {
    this.faults = faults;
    this.limit = limit;
  }

  /**
   * The stage that {@code work} starts, with failures in the form of the method's responses.
   *
   * @param work admits the request before anything else
   */
  <R> CompletionStage<R> answer(ResponseForm<R> form, Step<CompletionStage<R>> work) {
    return admitted(work)
        .thenCompose(Function.identity())
        .handle((answer, failure) -> failure == null ? answer : refuse(form, Async.cause(failure)));
  }

  /**
   * What {@code step} returns, which admits a request: if that has a timestamp ahead of what is
   * known of the placement driver's, once more after asking it.
   */
  <T> CompletionStage<T> admitted(Step<T> step) {
    try {
      return CompletableFuture.completedFuture(step.run());
    } catch (TimestampAheadException ahead) {
      return limit
          .ask()
          .thenApply(
              answered -> {
                if (!answered) {
                  throw RegionErrors.serverIsBusy(
                      BusyCause.DEPENDENCY_UNAVAILABLE,
                      "the placement driver does not answer, and without it: "
                          + ahead.getMessage());
                }
                return step.run();
              });
    } catch (RuntimeException failure) {
      return CompletableFuture.failedFuture(failure);
    }
  }

  /** The response that says {@code failure}; throws an {@link RpcException} where none can. */
  <R> R refuse(ResponseForm<R> form, Throwable failure) {
    if (failure instanceof RegionErrorException refused) {
      return form.regionError().apply(refused.error());
    }
    if (failure instanceof ReadBlockedException blocked) {
      return form.keyError()
          .apply(KeyError.newBuilder().setLocked(ReplicaReads.lockIn(blocked.answer())).build());
    }
    if (failure instanceof SafePointPassedException passed) {
      return form.keyError().apply(safePointPassed(passed));
    }
    if (failure instanceof UndeterminedResultException unknown) {
      return form.regionError().apply(undetermined(unknown));
    }
    if (failure instanceof InvalidRequestException
        || failure instanceof InvalidCommandException
        || failure instanceof CommandTooLargeException) {
      return form.invalid().apply(failure.getMessage());
    }
    if (failure instanceof ResponseTooLargeException tooLarge) {
      throw new RpcException(RpcStatus.RESOURCE_EXHAUSTED, tooLarge.getMessage());
    }
    if (failure instanceof ReadCancelledException gaveUp) {
      throw new RpcException(RpcStatus.DEADLINE_EXCEEDED, gaveUp.getMessage());
    }
    if (failure instanceof RpcException status) {
      throw status;
    }
    throw internal(failure);
  }

  private RpcException internal(Throwable failure) {
    if (failure instanceof EngineException engine && engine.kind() == EngineException.Kind.CLOSED) {
      return new RpcException(RpcStatus.UNAVAILABLE, "the store is shutting down");
    }
    if (failure instanceof EngineException) {
      // What cannot be read must not be served from.
      faults.fatal("request", failure);
    } else if (failure instanceof InvariantViolation) {
      // Evaluating a request changes no durable state, so no request may stop the store this way.
      faults.contained("request", failure);
    } else {
      // Only this request fails. The failure is logged and counted.
      faults.report("request", failure);
    }
    return new RpcException(
        RpcStatus.INTERNAL, "the store could not serve this request: " + failure, failure);
  }

  /** Clients of TiKV know the text alone; nobody tries again for it. */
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
        .setMessage("it is not known whether the write will apply: " + unknown.getMessage())
        .setUndeterminedResult(
            UndeterminedResult.newBuilder().setMessage(String.valueOf(unknown.getMessage())))
        .build();
  }
}

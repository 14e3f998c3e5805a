package io.arrowraft.server.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.arrowraft.keys.Bytes;
import io.arrowraft.proto.errorpb.Error;
import io.arrowraft.proto.kvrpcpb.Action;
import io.arrowraft.proto.kvrpcpb.BatchRollbackRequest;
import io.arrowraft.proto.kvrpcpb.BatchRollbackResponse;
import io.arrowraft.proto.kvrpcpb.CheckSecondaryLocksRequest;
import io.arrowraft.proto.kvrpcpb.CheckSecondaryLocksResponse;
import io.arrowraft.proto.kvrpcpb.CheckTxnStatusRequest;
import io.arrowraft.proto.kvrpcpb.CheckTxnStatusResponse;
import io.arrowraft.proto.kvrpcpb.CleanupRequest;
import io.arrowraft.proto.kvrpcpb.CleanupResponse;
import io.arrowraft.proto.kvrpcpb.CommitRequest;
import io.arrowraft.proto.kvrpcpb.CommitResponse;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.proto.kvrpcpb.FlushRequest;
import io.arrowraft.proto.kvrpcpb.FlushResponse;
import io.arrowraft.proto.kvrpcpb.KeyError;
import io.arrowraft.proto.kvrpcpb.PrewriteRequest;
import io.arrowraft.proto.kvrpcpb.PrewriteResponse;
import io.arrowraft.proto.kvrpcpb.TxnHeartBeatRequest;
import io.arrowraft.proto.kvrpcpb.TxnHeartBeatResponse;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.region.UndeterminedResultException;
import io.arrowraft.server.txn.InternalCall;
import io.arrowraft.server.txn.LockInfos;
import io.arrowraft.server.txn.TimestampSync;
import io.arrowraft.server.txn.TxnCommands;
import io.arrowraft.storage.txn.CheckSecondaryLocks;
import io.arrowraft.storage.txn.CheckTxnStatus;
import io.arrowraft.storage.txn.Cleanup;
import io.arrowraft.storage.txn.Command;
import io.arrowraft.storage.txn.Commit;
import io.arrowraft.storage.txn.Flush;
import io.arrowraft.storage.txn.Prewrite;
import io.arrowraft.storage.txn.Rollback;
import io.arrowraft.storage.txn.TxnError;
import io.arrowraft.storage.txn.TxnHeartBeat;
import io.arrowraft.storage.txn.TxnResult;
import io.arrowraft.storage.txn.TxnStatus;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Handles transactional requests that may write, such as prewrite, commit and rollback. */
final class TxnWriteRequests {
  private final RequestGate gate;
  private final RequestResponder responder;
  private final TxnCommands commands;
  private final TimestampSync sync;

  TxnWriteRequests(
      RequestGate gate, RequestResponder responder, TxnCommands commands, TimestampSync sync) {
    this.sync = sync;
    this.gate = gate;
    this.responder = responder;
    this.commands = commands;
  }

  CompletionStage<PrewriteResponse> prewrite(PrewriteRequest request, RpcCall call) {
    return responder.respond(
        ErrorResponseFactory.transactional(
            error ->
                PrewriteResponse.newBuilder()
                    .setRegionError(understood(error, request.getContext()))
                    .build(),
            error -> PrewriteResponse.newBuilder().addErrors(error).build()),
        () -> {
          RegionContext region = gate.admit(request, request.getContext(), call);
          Prewrite prewrite = Prewrites.command(request, gate, call);
          return aboveReads(region, prewrite, prewrite, request, call)
              .thenApply(
                  result ->
                      response(
                          result,
                          done ->
                              PrewriteResponse.newBuilder()
                                  .setMinCommitTs(done.minCommitTs())
                                  .setOnePcCommitTs(done.onePhaseCommitTs())
                                  .build(),
                          errors ->
                              PrewriteResponse.newBuilder().addAllErrors(all(errors)).build()));
        });
  }

  CompletionStage<FlushResponse> flush(FlushRequest request, RpcCall call) {
    return responder.respond(
        ErrorResponseFactory.transactional(
            error -> FlushResponse.newBuilder().setRegionError(error).build(),
            error -> FlushResponse.newBuilder().addErrors(error).build()),
        () -> {
          RegionContext region = gate.admit(request, request.getContext(), call);
          Flush flush = Prewrites.flush(request, gate);
          return aboveReads(region, flush, flush.prewrite(), request, call)
              .thenApply(
                  result ->
                      response(
                          result,
                          done -> FlushResponse.getDefaultInstance(),
                          errors -> FlushResponse.newBuilder().addAllErrors(all(errors)).build()));
        });
  }

  /**
   * Runs a command that prewrites, so that its locks cannot commit below a change query that missed
   * them. The locks of a restricted client cannot commit below any such read. That costs a request
   * to the placement driver, on which the writes of other clients must not depend.
   */
  private CompletionStage<TxnResult<Prewrite.Result>> aboveReads(
      RegionContext region,
      Command<Prewrite.Result> command,
      Prewrite prewrite,
      Message request,
      RpcCall call) {
    boolean restricted = commands.grants().authorityOver(call).isPresent();
    Runnable withdraw = commands.memoryLocks().announce(prewrite, restricted);
    return CompletableFuture.completedFuture(region.regionId())
        .thenCompose(sync::ensure)
        .thenCompose(
            synced ->
                restricted
                    ? sync.sealReads(prewrite.startTs())
                    : CompletableFuture.completedFuture(null))
        .thenCompose(ready -> commands.submit(region, command, request.getSerializedSize(), call))
        .whenComplete((result, failure) -> withdraw.run());
  }

  CompletionStage<CommitResponse> commit(CommitRequest request, RpcCall call) {
    ErrorResponseFactory<CommitResponse> form =
        ErrorResponseFactory.transactional(
            error ->
                CommitResponse.newBuilder()
                    .setRegionError(understood(error, request.getContext()))
                    .build(),
            error -> CommitResponse.newBuilder().setError(error).build());
    return responder.respond(
        form,
        () -> {
          RegionContext region = gate.admit(request, request.getContext(), call);
          Commit command =
              new Commit(
                  keys(request.getKeysList()),
                  request.getStartVersion(),
                  request.getCommitVersion());
          return commands
              .submit(region, command, request.getSerializedSize(), call)
              .thenCompose(result -> commitRest(region, command, result))
              .thenApply(
                  result ->
                      response(
                          result,
                          done ->
                              CommitResponse.newBuilder()
                                  .setCommitVersion(request.getCommitVersion())
                                  .build(),
                          errors -> CommitResponse.newBuilder().setError(first(errors)).build()));
        });
  }

  /**
   * Commits the remaining keys of an already committed transaction, even if the client disconnects.
   */
  private CompletionStage<TxnResult<List<Bytes>>> commitRest(
      RegionContext region, Commit before, TxnResult<List<Bytes>> result) {
    if (!(result instanceof TxnResult.Success<List<Bytes>> success) || success.value().isEmpty()) {
      return CompletableFuture.completedFuture(result);
    }
    Commit rest = new Commit(success.value(), before.startTs(), before.commitTs());
    long bytes = rest.keys().stream().mapToLong(Bytes::length).sum();
    return commands
        .submit(region.until(gate.deadlineOfOwnWork()), rest, bytes, InternalCall.INSTANCE)
        .handle(
            (next, failure) -> {
              if (failure != null) {
                // Report the outcome as unknown, because a region error would wrongly imply that
                // nothing was committed.
                throw new UndeterminedResultException(
                    region.regionId(),
                    "The commit of "
                        + before.keys().size()
                        + " keys was interrupted with "
                        + rest.keys().size()
                        + " keys remaining. Retry the commit. Cause: "
                        + Async.cause(failure).getMessage());
              }
              return next;
            })
        .thenCompose(next -> commitRest(region, rest, next));
  }

  CompletionStage<CleanupResponse> cleanup(CleanupRequest request, RpcCall call) {
    return run(
        request.getContext(),
        request,
        call,
        ErrorResponseFactory.transactional(
            error -> CleanupResponse.newBuilder().setRegionError(error).build(),
            error -> CleanupResponse.newBuilder().setError(error).build()),
        () -> new Cleanup(key(request.getKey()), request.getStartVersion(), request.getCurrentTs()),
        done -> CleanupResponse.getDefaultInstance(),
        errors ->
            // For cleanup, an already committed transaction is a result, not an error.
            errors.get(0) instanceof TxnError.Committed committed
                ? CleanupResponse.newBuilder().setCommitVersion(committed.commitTs()).build()
                : CleanupResponse.newBuilder().setError(first(errors)).build());
  }

  CompletionStage<BatchRollbackResponse> batchRollback(BatchRollbackRequest request, RpcCall call) {
    return run(
        request.getContext(),
        request,
        call,
        ErrorResponseFactory.transactional(
            error -> BatchRollbackResponse.newBuilder().setRegionError(error).build(),
            error -> BatchRollbackResponse.newBuilder().setError(error).build()),
        () -> new Rollback(gate.lockable(request.getKeysList()), request.getStartVersion()),
        done -> BatchRollbackResponse.getDefaultInstance(),
        errors -> BatchRollbackResponse.newBuilder().setError(first(errors)).build());
  }

  CompletionStage<CheckSecondaryLocksResponse> checkSecondaryLocks(
      CheckSecondaryLocksRequest request, RpcCall call) {
    return run(
        request.getContext(),
        request,
        call,
        ErrorResponseFactory.transactional(
            error -> CheckSecondaryLocksResponse.newBuilder().setRegionError(error).build(),
            error -> CheckSecondaryLocksResponse.newBuilder().setError(error).build()),
        () -> new CheckSecondaryLocks(keys(request.getKeysList()), request.getStartVersion()),
        found ->
            CheckSecondaryLocksResponse.newBuilder()
                .addAllLocks(found.locks().stream().map(LockInfos::of).toList())
                .setCommitTs(found.commitTs())
                .build(),
        errors -> CheckSecondaryLocksResponse.newBuilder().setError(first(errors)).build());
  }

  CompletionStage<TxnHeartBeatResponse> heartBeat(TxnHeartBeatRequest request, RpcCall call) {
    return run(
        request.getContext(),
        request,
        call,
        ErrorResponseFactory.transactional(
            error -> TxnHeartBeatResponse.newBuilder().setRegionError(error).build(),
            error -> TxnHeartBeatResponse.newBuilder().setError(error).build()),
        () ->
            new TxnHeartBeat(
                key(request.getPrimaryLock()),
                request.getStartVersion(),
                request.getAdviseLockTtl(),
                request.getMinCommitTs()),
        ttl -> TxnHeartBeatResponse.newBuilder().setLockTtl(ttl).build(),
        errors -> TxnHeartBeatResponse.newBuilder().setError(first(errors)).build());
  }

  CompletionStage<CheckTxnStatusResponse> checkTxnStatus(
      CheckTxnStatusRequest request, RpcCall call) {
    return run(
        request.getContext(),
        request,
        call,
        ErrorResponseFactory.transactional(
            error -> CheckTxnStatusResponse.newBuilder().setRegionError(error).build(),
            error -> CheckTxnStatusResponse.newBuilder().setError(error).build()),
        () ->
            new CheckTxnStatus(
                key(request.getPrimaryKey()),
                request.getLockTs(),
                request.getCallerStartTs(),
                request.getCurrentTs(),
                request.getRollbackIfNotExist(),
                request.getForceSyncCommit(),
                request.getResolvingPessimisticLock(),
                request.getVerifyIsPrimary()),
        TxnWriteRequests::status,
        errors -> CheckTxnStatusResponse.newBuilder().setError(first(errors)).build());
  }

  private static CheckTxnStatusResponse status(TxnStatus status) {
    CheckTxnStatusResponse.Builder response = CheckTxnStatusResponse.newBuilder();
    if (status instanceof TxnStatus.Committed committed) {
      response.setCommitVersion(committed.commitTs());
    } else if (status instanceof TxnStatus.Uncommitted alive) {
      response
          .setLockTtl(alive.primary().lock().ttlMillis())
          .setLockInfo(LockInfos.of(alive.primary()))
          .setAction(alive.minCommitTsPushed() ? Action.MinCommitTSPushed : Action.NoAction);
    } else if (status instanceof TxnStatus.TtlExpired) {
      response.setAction(Action.TTLExpireRollback);
    } else if (status instanceof TxnStatus.LockNotExist) {
      response.setAction(Action.LockNotExistRollback);
    } else if (status instanceof TxnStatus.LockNotExistDoNothing) {
      response.setAction(Action.LockNotExistDoNothing);
    } else if (status instanceof TxnStatus.PessimisticallyRolledBack) {
      response.setAction(Action.TTLExpirePessimisticRollback);
    }
    return response.build();
  }

  private <V, R> CompletionStage<R> run(
      Context context,
      Message request,
      RpcCall call,
      ErrorResponseFactory<R> form,
      RequestResponder.Step<Command<V>> command,
      Function<V, R> success,
      Function<List<TxnError>, R> failure) {
    return responder.respond(
        form,
        () -> {
          RegionContext region = gate.admit(request, context, call);
          return commands
              .submit(region, command.run(), request.getSerializedSize(), call)
              .thenApply(result -> response(result, success, failure));
        });
  }

  private static <V, R> R response(
      TxnResult<V> result, Function<V, R> success, Function<List<TxnError>, R> failure) {
    if (result instanceof TxnResult.Success<V> done) {
      return success.apply(done.value());
    }
    return failure.apply(((TxnResult.Failure<V>) result).errors());
  }

  private Bytes key(ByteString key) {
    return Bytes.wrap(gate.key(key));
  }

  private List<Bytes> keys(List<ByteString> keys) {
    return keys.stream().map(this::key).toList();
  }

  /**
   * Returns the region error of a request that can commit a transaction. TiKV's Go client 2.0.7
   * assumes that no region error has an effect, and reports a definite failure if its retries fail
   * too. It reports an undetermined result only after a failed RPC.
   */
  private static Error understood(Error error, Context context) {
    if (error.hasUndeterminedResult() && !context.getHandlesUndeterminedResult()) {
      throw new RpcException(RpcStatus.UNKNOWN, error.getMessage());
    }
    return error;
  }

  private static KeyError first(List<TxnError> errors) {
    return TxnErrors.keyError(errors.get(0));
  }

  private static List<KeyError> all(List<TxnError> errors) {
    return errors.stream().map(TxnErrors::keyError).toList();
  }
}

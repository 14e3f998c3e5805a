package io.arrowraft.server.service;

import io.arrowraft.proto.kvrpcpb.GCRequest;
import io.arrowraft.proto.kvrpcpb.GCResponse;
import io.arrowraft.proto.kvrpcpb.RawCoprocessorRequest;
import io.arrowraft.proto.kvrpcpb.RawCoprocessorResponse;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.rpc.limits.RequestLimits;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.server.activity.StoreActivity;
import io.arrowraft.server.batch.BatchStreams;
import io.arrowraft.server.flow.MemoryGuard;
import io.arrowraft.server.grants.GrantGuard;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Binds the methods of {@code tikvpb.Tikv} to their handlers. */
record TikvService(
    TxnReadRequests txnReads,
    TxnWriteRequests txnWrites,
    PessimisticRequests pessimistic,
    ResolveLockRequests resolveLocks,
    RawReadRequests rawReads,
    RawWriteRequests rawWrites,
    CoprocessorRequests coprocessor,
    RegionAdminRequests regions,
    StoreRequests store,
    HistoryRequests history,
    RangeRequests ranges) {

  /**
   * Builds the RPC service.
   *
   * @param memory accounts for the memory of requests and responses
   * @param streams tracks the open batch command streams
   */
  RpcService bind(
      StoreActivity activity, MemoryGuard memory, BatchStreams streams, GrantGuard grants) {
    RpcService.Builder service = RpcService.named(TikvGrpc.SERVICE_NAME);
    bindTransactions(service);
    bindRaw(service);
    service
        .unary(RpcMethods.of(TikvGrpc.getCoprocessorMethod()), coprocessor::unary)
        .unary(RpcMethods.of(TikvGrpc.getSplitRegionMethod()), regions::split)
        .unary(RpcMethods.of(TikvGrpc.getReadIndexMethod()), regions::readIndex)
        .unary(RpcMethods.of(TikvGrpc.getGetStoreSafeTSMethod()), store::safeTs)
        .unary(RpcMethods.of(TikvGrpc.getGetHealthFeedbackMethod()), store::health)
        .unary(RpcMethods.of(TikvGrpc.getBroadcastTxnStatusMethod()), store::hint);
    // The store checks request limits and grants only for the calls that it receives, so check
    // each request of a batch here.
    RpcService unary =
        RequestLimits.guard(
            grants.guard(memory.guard(activity.watch(service.build()))), LimitErrors::ofBatched);
    RpcService all =
        service.stream(RpcMethods.of(TikvGrpc.getCoprocessorStreamMethod()), coprocessor::stream)
            .stream(RpcMethods.of(TikvGrpc.getBatchCoprocessorMethod()), coprocessor::batch)
            .stream(RpcMethods.of(TikvGrpc.getBatchCommandsMethod()), streams.handlerFor(unary))
            .build();
    return memory.guard(activity.watch(all));
  }

  private void bindTransactions(RpcService.Builder service) {
    service
        .unary(RpcMethods.of(TikvGrpc.getKvGetMethod()), txnReads::get)
        .unary(RpcMethods.of(TikvGrpc.getKvScanMethod()), txnReads::scan)
        .unary(RpcMethods.of(TikvGrpc.getKvBatchGetMethod()), txnReads::batchGet)
        .unary(RpcMethods.of(TikvGrpc.getKvPrewriteMethod()), txnWrites::prewrite)
        .unary(RpcMethods.of(TikvGrpc.getKvCommitMethod()), txnWrites::commit)
        .unary(RpcMethods.of(TikvGrpc.getKvCleanupMethod()), txnWrites::cleanup)
        .unary(RpcMethods.of(TikvGrpc.getKvBatchRollbackMethod()), txnWrites::batchRollback)
        .unary(RpcMethods.of(TikvGrpc.getKvScanLockMethod()), txnReads::scanLock)
        .unary(RpcMethods.of(TikvGrpc.getKvResolveLockMethod()), resolveLocks::resolve)
        .unary(RpcMethods.of(TikvGrpc.getKvCheckTxnStatusMethod()), txnWrites::checkTxnStatus)
        .unary(
            RpcMethods.of(TikvGrpc.getKvCheckSecondaryLocksMethod()),
            txnWrites::checkSecondaryLocks)
        .unary(RpcMethods.of(TikvGrpc.getKvPessimisticLockMethod()), pessimistic::lock)
        .unary(RpcMethods.of(TikvGrpc.getKVPessimisticRollbackMethod()), pessimistic::rollback)
        .unary(RpcMethods.of(TikvGrpc.getKvFlushMethod()), txnWrites::flush)
        .unary(RpcMethods.of(TikvGrpc.getKvBufferBatchGetMethod()), txnReads::bufferBatchGet)
        .unary(RpcMethods.of(TikvGrpc.getGetLockWaitInfoMethod()), pessimistic::waiting)
        .unary(
            RpcMethods.of(TikvGrpc.getKvTxnHeartBeatMethod()),
            (request, call) -> {
              pessimistic.noteCaller(request);
              return txnWrites.heartBeat(request, call);
            })
        .unary(RpcMethods.of(TikvGrpc.getKvGCMethod()), TikvService::collectGarbage)
        .unary(RpcMethods.of(TikvGrpc.getKvDeleteRangeMethod()), ranges::delete)
        .unary(RpcMethods.of(TikvGrpc.getUnsafeDestroyRangeMethod()), ranges::destroy)
        .unary(RpcMethods.of(TikvGrpc.getMvccGetByKeyMethod()), history::byKey)
        .unary(RpcMethods.of(TikvGrpc.getMvccGetByStartTsMethod()), history::byStartTs);
  }

  private void bindRaw(RpcService.Builder service) {
    service
        .unary(RpcMethods.of(TikvGrpc.getRawGetMethod()), rawReads::get)
        .unary(RpcMethods.of(TikvGrpc.getRawBatchGetMethod()), rawReads::batchGet)
        .unary(RpcMethods.of(TikvGrpc.getRawPutMethod()), rawWrites::put)
        .unary(RpcMethods.of(TikvGrpc.getRawBatchPutMethod()), rawWrites::batchPut)
        .unary(RpcMethods.of(TikvGrpc.getRawDeleteMethod()), rawWrites::delete)
        .unary(RpcMethods.of(TikvGrpc.getRawBatchDeleteMethod()), rawWrites::batchDelete)
        .unary(RpcMethods.of(TikvGrpc.getRawScanMethod()), rawReads::scan)
        .unary(RpcMethods.of(TikvGrpc.getRawBatchScanMethod()), rawReads::batchScan)
        .unary(RpcMethods.of(TikvGrpc.getRawDeleteRangeMethod()), rawWrites::deleteRange)
        .unary(RpcMethods.of(TikvGrpc.getRawGetKeyTTLMethod()), rawReads::getKeyTtl)
        .unary(RpcMethods.of(TikvGrpc.getRawChecksumMethod()), rawReads::checksum)
        .unary(RpcMethods.of(TikvGrpc.getRawCompareAndSwapMethod()), rawWrites::compareAndSwap)
        .unary(RpcMethods.of(TikvGrpc.getRawCoprocessorMethod()), TikvService::runPlugIn);
  }

  /** Responds like a TiKV server without coprocessor plug-ins. */
  private static CompletionStage<RawCoprocessorResponse> runPlugIn(
      RawCoprocessorRequest request, RpcCall call) {
    return CompletableFuture.completedFuture(
        RawCoprocessorResponse.newBuilder()
            .setError(
                "Coprocessor plug-in '"
                    + request.getCoprName()
                    + "' was not found: this store does not support plug-ins. Send a plan to the"
                    + " Coprocessor method instead.")
            .build());
  }

  /**
   * Rejects a {@code KvGC} request as unimplemented, as TiKV does. Stores collect garbage
   * automatically.
   */
  private static CompletionStage<GCResponse> collectGarbage(GCRequest request, RpcCall call) {
    return CompletableFuture.failedFuture(
        new RpcException(
            RpcStatus.UNIMPLEMENTED,
            "KvGC is not supported: stores collect garbage automatically. Set gc-life-time on the"
                + " placement driver to control it."));
  }
}

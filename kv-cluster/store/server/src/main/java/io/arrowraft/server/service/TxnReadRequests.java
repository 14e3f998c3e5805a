package io.arrowraft.server.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.proto.kvrpcpb.BatchGetRequest;
import io.arrowraft.proto.kvrpcpb.BatchGetResponse;
import io.arrowraft.proto.kvrpcpb.BufferBatchGetRequest;
import io.arrowraft.proto.kvrpcpb.BufferBatchGetResponse;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.proto.kvrpcpb.ExecDetailsV2;
import io.arrowraft.proto.kvrpcpb.GetRequest;
import io.arrowraft.proto.kvrpcpb.GetResponse;
import io.arrowraft.proto.kvrpcpb.KeyError;
import io.arrowraft.proto.kvrpcpb.KvPair;
import io.arrowraft.proto.kvrpcpb.LockInfo;
import io.arrowraft.proto.kvrpcpb.ScanDetailV2;
import io.arrowraft.proto.kvrpcpb.ScanLockRequest;
import io.arrowraft.proto.kvrpcpb.ScanLockResponse;
import io.arrowraft.proto.kvrpcpb.ScanRequest;
import io.arrowraft.proto.kvrpcpb.ScanResponse;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.server.grants.GrantGuard;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.txn.LockInfos;
import io.arrowraft.server.txn.MemoryLocks;
import io.arrowraft.server.txn.PessimisticLockTable;
import io.arrowraft.server.txn.ReadViews;
import io.arrowraft.server.txn.ReplicaReads;
import io.arrowraft.server.txn.ResponseTooLargeException;
import io.arrowraft.server.txn.ScanBuffers;
import io.arrowraft.server.txn.SnapshotReads;
import io.arrowraft.server.txn.TimestampSync;
import io.arrowraft.server.txn.TxnCommands;
import io.arrowraft.server.txn.TxnReads;
import io.arrowraft.storage.mvcc.GetResult;
import io.arrowraft.storage.mvcc.LockedKey;
import io.arrowraft.storage.mvcc.ReadView;
import io.arrowraft.storage.mvcc.ScanEntry;
import io.arrowraft.storage.mvcc.ScanStatistics;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/**
 * Handles transactional read requests. Before taking its snapshot, each read raises the store's
 * maximum read timestamp and checks the in-memory locks. For a replica read, the leader does both
 * as part of the read index request.
 */
final class TxnReadRequests {
  private final RequestGate gate;
  private final RequestResponder responder;
  private final SnapshotReads reads;
  private final MemoryLocks memoryLocks;
  private final TimestampSync sync;
  private final PessimisticLockTable lockTable;
  private final ScanBuffers buffers;
  private final LargeScans largeScans;
  private final TimeSource time;
  private final GrantGuard grants;

  TxnReadRequests(
      RequestGate gate,
      RequestResponder responder,
      SnapshotReads reads,
      TxnCommands commands,
      TimestampSync sync,
      ScanBuffers buffers,
      LargeScans largeScans,
      TimeSource time,
      GrantGuard grants) {
    this.gate = gate;
    this.responder = responder;
    this.reads = reads;
    this.memoryLocks = commands.memoryLocks();
    this.lockTable = commands.lockTable();
    this.sync = sync;
    this.buffers = buffers;
    this.largeScans = largeScans;
    this.time = time;
    this.grants = grants;
  }

  CompletionStage<GetResponse> get(GetRequest request, RpcCall call) {
    ErrorResponseFactory<GetResponse> form =
        ErrorResponseFactory.transactional(
            error -> GetResponse.newBuilder().setRegionError(error).build(),
            error -> GetResponse.newBuilder().setError(error).build());
    return responder.respond(
        form,
        () -> {
          RegionContext region =
              gate.admit(request, request.getContext(), call)
                  .staleAt(request.getContext(), request.getVersion());
          Bytes key = Bytes.wrap(gate.key(request.getKey()));
          ReadView view =
              view(request.getContext(), request.getVersion(), request.getNeedCommitTs());
          memoryLocks.observeRead(view.readTs());
          Optional<LockedKey> blocking = memoryLocks.blocking(key, view);
          if (blocking.isPresent()) {
            return CompletableFuture.completedFuture(form.keyError().apply(locked(blocking.get())));
          }
          return reads.read(
              region,
              call,
              /* rows= */ 1,
              () -> ReplicaReads.describeKeys(List.of(key), view),
              snapshot -> {
                GetResponse.Builder response =
                    response(TxnReads.get(snapshot, key, view), request.getNeedCommitTs());
                if (request.getNeedMaxTs() && !region.replicaRead()) {
                  response.setMaxTs(sync.maxTimestamp(snapshot));
                }
                return response.build();
              });
        });
  }

  private static GetResponse.Builder response(TxnReads.Read<GetResult> read, boolean needCommitTs) {
    GetResponse.Builder response = GetResponse.newBuilder().setExecDetailsV2(cost(read.cost()));
    GetResult result = read.result();
    if (result instanceof GetResult.Found found) {
      response.setValue(wrap(found.value()));
      if (needCommitTs) {
        response.setCommitTs(found.commitTs());
      }
    } else if (result instanceof GetResult.Locked blocked) {
      response.setError(locked(blocked.locked()));
    } else {
      response.setNotFound(true);
    }
    return response;
  }

  CompletionStage<BatchGetResponse> batchGet(BatchGetRequest request, RpcCall call) {
    ErrorResponseFactory<BatchGetResponse> form =
        ErrorResponseFactory.transactional(
            error -> BatchGetResponse.newBuilder().setRegionError(error).build(),
            // Also put the error in a key-value pair, for clients that check only the pairs for
            // errors.
            error ->
                BatchGetResponse.newBuilder()
                    .setError(error)
                    .addPairs(KvPair.newBuilder().setError(error))
                    .build());
    return responder.respond(
        form,
        () -> {
          RegionContext region =
              gate.admit(request, request.getContext(), call)
                  .staleAt(request.getContext(), request.getVersion());
          List<Bytes> keys = keys(request.getKeysList());
          ReadView view =
              view(request.getContext(), request.getVersion(), request.getNeedCommitTs());
          memoryLocks.observeRead(view.readTs());
          for (Bytes key : keys) {
            Optional<LockedKey> blocking = memoryLocks.blocking(key, view);
            if (blocking.isPresent()) {
              return CompletableFuture.completedFuture(
                  form.keyError().apply(locked(blocking.get())));
            }
          }
          return reads.read(
              region,
              call,
              keys.size(),
              () -> ReplicaReads.describeKeys(keys, view),
              snapshot -> {
                TxnReads.Read<List<ScanEntry>> read =
                    TxnReads.batchGet(snapshot, keys, view, gate.responseBytesMax());
                return BatchGetResponse.newBuilder()
                    .addAllPairs(pairs(read.result(), request.getNeedCommitTs()))
                    .setExecDetailsV2(cost(read.cost()))
                    .build();
              });
        });
  }

  /**
   * Returns the values that the caller's own pipelined transaction has flushed. They are read from
   * that transaction's locks, which no other transaction can have changed.
   */
  CompletionStage<BufferBatchGetResponse> bufferBatchGet(
      BufferBatchGetRequest request, RpcCall call) {
    ErrorResponseFactory<BufferBatchGetResponse> form =
        ErrorResponseFactory.transactional(
            error -> BufferBatchGetResponse.newBuilder().setRegionError(error).build(),
            error -> BufferBatchGetResponse.newBuilder().setError(error).build());
    return responder.respond(
        form,
        () -> {
          RegionContext region = gate.admit(request, request.getContext(), call).byLeader();
          List<Bytes> keys = keys(request.getKeysList());
          return reads.read(
              region,
              call,
              snapshot -> {
                TxnReads.Read<List<ScanEntry>> read =
                    TxnReads.flushed(
                        snapshot,
                        keys,
                        request.getVersion(),
                        grants.ownerOf(call),
                        gate.responseBytesMax());
                return BufferBatchGetResponse.newBuilder()
                    .addAllPairs(pairs(read.result(), false))
                    .setExecDetailsV2(cost(read.cost()))
                    .build();
              });
        });
  }

  CompletionStage<ScanResponse> scan(ScanRequest request, RpcCall call) {
    ErrorResponseFactory<ScanResponse> form =
        ErrorResponseFactory.transactional(
            error -> ScanResponse.newBuilder().setRegionError(error).build(),
            error ->
                ScanResponse.newBuilder()
                    .setError(error)
                    .addPairs(KvPair.newBuilder().setError(error))
                    .build());
    return responder.respond(
        form,
        () -> {
          RegionContext region =
              gate.admit(request, request.getContext(), call)
                  .staleAt(request.getContext(), request.getVersion());
          TxnReads.Scan scan = scanOf(request);
          ReadView view = view(request.getContext(), request.getVersion());
          memoryLocks.observeRead(view.readTs());
          Optional<LockedKey> blocking = memoryLocks.blocking(scan.lower(), scan.upper(), view);
          if (blocking.isPresent()) {
            return CompletableFuture.completedFuture(form.keyError().apply(locked(blocking.get())));
          }
          BooleanSupplier cancelled = () -> call.isCancelled() || region.deadline().isExpired(time);
          CompletionStage<ScanResponse> scanned =
              reads.read(
                  region,
                  call,
                  scan.limit(),
                  () ->
                      ReplicaReads.describeRanges(
                          List.of(new KeyRange(scan.lower(), scan.upper())), view),
                  snapshot -> {
                    var read = TxnReads.scan(snapshot, scan, view, buffers, cancelled);
                    return ScanResponse.newBuilder()
                        .addAllPairs(pairs(read.result(), false))
                        .build();
                  });
          return largeScans.respond(region, scanned);
        });
  }

  /** Builds a scan. In the protocol, the start key of a descending scan is its upper bound. */
  private TxnReads.Scan scanOf(ScanRequest request) {
    Bytes start = Bytes.wrap(gate.bound(request.getStartKey()));
    Bytes end = Bytes.wrap(gate.bound(request.getEndKey()));
    boolean reverse = request.getReverse();
    return new TxnReads.Scan(
        reverse ? end : start,
        reverse ? start : end,
        reverse,
        request.getKeyOnly(),
        RequestGate.limit(request.getLimit()),
        Math.max(1, RequestGate.limit(request.getSampleStep())));
  }

  CompletionStage<ScanLockResponse> scanLock(ScanLockRequest request, RpcCall call) {
    ErrorResponseFactory<ScanLockResponse> form =
        ErrorResponseFactory.transactional(
            error -> ScanLockResponse.newBuilder().setRegionError(error).build(),
            error -> ScanLockResponse.newBuilder().setError(error).build());
    return responder.respond(
        form,
        () -> {
          RegionContext region = gate.admit(request, request.getContext(), call).byLeader();
          Bytes start = Bytes.wrap(gate.bound(request.getStartKey()));
          Bytes end = Bytes.wrap(gate.bound(request.getEndKey()));
          long maxTs = request.getMaxVersion();
          // Raise the max read timestamp, because the caller assumes that no lock taken after this
          // scan commits below maxTs.
          memoryLocks.observeRead(maxTs);
          Optional<LockedKey> blocking = memoryLocks.startedBy(start, end, maxTs);
          if (blocking.isPresent()) {
            return CompletableFuture.completedFuture(form.keyError().apply(locked(blocking.get())));
          }
          // Copy these first, because a lock leaves the table when it reaches the engine.
          var unreplicated = lockTable.copyIfFew(Memcomparable.encode(new KeyRange(start, end)));
          return reads.read(
              region,
              call,
              snapshot ->
                  locks(
                      TxnReads.locks(
                          snapshot,
                          unreplicated,
                          start,
                          end,
                          maxTs,
                          RequestGate.limit(request.getLimit()),
                          gate.responseBytesMax())));
        });
  }

  private ScanLockResponse locks(List<LockedKey> found) {
    ScanLockResponse.Builder response = ScanLockResponse.newBuilder();
    long bytes = 0;
    for (LockedKey locked : found) {
      LockInfo info = LockInfos.of(locked);
      bytes += info.getSerializedSize();
      if (bytes > gate.responseBytesMax()) {
        throw new ResponseTooLargeException("lock scan", gate.responseBytesMax());
      }
      response.addLocks(info);
    }
    return response.build();
  }

  private List<Bytes> keys(List<ByteString> keys) {
    return gate.keys(keys).stream().map(Bytes::wrap).toList();
  }

  /**
   * Returns the read view. If commit timestamps are needed, locks must be resolved rather than read
   * through, because a lock has no commit timestamp.
   */
  private ReadView view(Context context, long version, boolean needCommitTs) {
    ReadView view = view(context, version);
    return needCommitTs ? view.withoutAccessLocks() : view;
  }

  private ReadView view(Context context, long version) {
    return ReadViews.of(context, version, grants)
        .orElseThrow(
            () ->
                new InvalidStoreRequestException(
                    "Isolation level "
                        + context.getIsolationLevel()
                        + " is not supported. Use SI or RC."));
  }

  private static List<KvPair> pairs(List<ScanEntry> entries, boolean commitTs) {
    List<KvPair> pairs = new ArrayList<>(entries.size());
    for (ScanEntry entry : entries) {
      if (entry instanceof ScanEntry.Row row) {
        KvPair.Builder pair =
            KvPair.newBuilder().setKey(wrap(row.key())).setValue(wrap(row.value()));
        pairs.add(commitTs ? pair.setCommitTs(row.commitTs()).build() : pair.build());
      } else if (entry instanceof ScanEntry.Blocked blocked) {
        pairs.add(KvPair.newBuilder().setError(locked(blocked.locked())).build());
      }
    }
    return pairs;
  }

  private static KeyError locked(LockedKey locked) {
    return KeyError.newBuilder().setLocked(LockInfos.of(locked)).build();
  }

  private static ExecDetailsV2 cost(ScanStatistics statistics) {
    return ExecDetailsV2.newBuilder()
        .setScanDetailV2(
            ScanDetailV2.newBuilder()
                .setProcessedVersions(statistics.processedKeys())
                .setTotalVersions(statistics.scannedVersions())
                .setProcessedVersionsSize(statistics.valueBytes()))
        .build();
  }

  private static ByteString wrap(Bytes bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes.unsafeArray());
  }
}

package io.arrowraft.server.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.proto.history.Change;
import io.arrowraft.proto.history.Continuation;
import io.arrowraft.proto.history.HistoryGrpc;
import io.arrowraft.proto.history.ScanChangesRequest;
import io.arrowraft.proto.history.ScanChangesResponse;
import io.arrowraft.proto.kvrpcpb.KeyError;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.server.changes.RecentChanges;
import io.arrowraft.server.flow.MemoryGuard;
import io.arrowraft.server.grants.GrantGuard;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.slowlog.SlowLog;
import io.arrowraft.server.txn.ChangeReads;
import io.arrowraft.server.txn.LockInfos;
import io.arrowraft.server.txn.MemoryLocks;
import io.arrowraft.server.txn.ReadViews;
import io.arrowraft.server.txn.ReplicaReads;
import io.arrowraft.server.txn.SnapshotReads;
import io.arrowraft.server.txn.TimestampSync;
import io.arrowraft.storage.mvcc.ChangeScan;
import io.arrowraft.storage.mvcc.LockedKey;
import io.arrowraft.storage.mvcc.MvccChange;
import io.arrowraft.storage.mvcc.ReadView;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Serves requests for the changes committed between two timestamps. With respect to locks, such a
 * request is a read at the upper timestamp: once it has returned, no transaction can commit at or
 * below that timestamp.
 */
final class ChangeRequests {
  /**
   * Maximum page size: small enough for a client to receive in one message, and to leave memory for
   * other requests.
   */
  private static final long PAGE_BYTES_MAX = 4 << 20;

  private static final ErrorResponseFactory<ScanChangesResponse> FORM =
      ErrorResponseFactory.transactional(
          error -> ScanChangesResponse.newBuilder().setRegionError(error).build(),
          error -> ScanChangesResponse.newBuilder().addErrors(error).build());

  private final RequestGate gate;
  private final RequestResponder responder;
  private final SnapshotReads reads;
  private final MemoryLocks memoryLocks;
  private final TimestampSync sync;
  private final RecentChanges recent;
  private final GrantGuard grants;

  ChangeRequests(
      RequestGate gate,
      RequestResponder responder,
      SnapshotReads reads,
      MemoryLocks memoryLocks,
      TimestampSync sync,
      RecentChanges recent,
      GrantGuard grants) {
    this.gate = gate;
    this.responder = responder;
    this.reads = reads;
    this.memoryLocks = memoryLocks;
    this.sync = sync;
    this.recent = recent;
    this.grants = grants;
  }

  RpcService bind(SlowLog slow, MemoryGuard memory) {
    return memory.guard(
        slow.watch(
            RpcService.named(HistoryGrpc.SERVICE_NAME)
                .unary(RpcMethods.of(HistoryGrpc.getScanChangesMethod()), this::scan)
                .build()));
  }

  CompletionStage<ScanChangesResponse> scan(ScanChangesRequest request, RpcCall call) {
    return responder.respond(
        FORM,
        () -> {
          RegionContext region = gate.admit(request, request.getContext(), call);
          ChangeReads.Request wanted = wanted(request);
          ReadView view =
              ReadViews.of(request.getContext(), request.getVersion(), grants)
                  .orElseThrow(
                      () ->
                          new InvalidStoreRequestException(
                              "Change queries require isolation level SI."))
                  // Do not read values from locks, because a lock has no commit timestamp.
                  .withoutAccessLocks();
          return sync.seal(view.readTs())
              .thenCompose(
                  issued -> {
                    if (!issued) {
                      throw new InvalidStoreRequestException(
                          "The end timestamp "
                              + Timestamps.describe(view.readTs())
                              + " of a change query is in the future, so more changes can commit"
                              + " before it. Use a timestamp from the placement driver.");
                    }
                    return read(region, call, wanted, view);
                  });
        });
  }

  private CompletionStage<ScanChangesResponse> read(
      RegionContext region, RpcCall call, ChangeReads.Request wanted, ReadView view) {
    KeyRange keys = new KeyRange(wanted.start(), wanted.end());
    memoryLocks.observeRead(view.readTs());
    Optional<LockedKey> blocking = memoryLocks.blockingSealed(keys, view);
    if (blocking.isPresent()) {
      return CompletableFuture.completedFuture(locked(List.of(blocking.get())));
    }
    long bytesMax = Math.min(PAGE_BYTES_MAX, gate.responseBytesMax());
    return reads.read(
        region,
        call,
        /* rows= */ Integer.MAX_VALUE,
        () -> ReplicaReads.describeSealed(keys, view),
        snapshot ->
            response(
                ChangeReads.read(
                    snapshot,
                    wanted,
                    view,
                    bytesMax,
                    range -> recent.changedKeys(snapshot, range, wanted.wanted()))));
  }

  private ChangeReads.Request wanted(ScanChangesRequest request) {
    long after = request.getAfterVersion();
    long upTo = request.getVersion();
    if (upTo == Timestamps.MAX || Timestamps.isAfter(after, upTo)) {
      throw new InvalidStoreRequestException(
          "A change query needs a start timestamp that is not after its end timestamp, and an end"
              + " timestamp below the maximum, but has start "
              + Long.toUnsignedString(after)
              + " and end "
              + Long.toUnsignedString(upTo)
              + ".");
    }
    Bytes start = Bytes.wrap(gate.bound(request.getStartKey()));
    return new ChangeReads.Request(
        start,
        Bytes.wrap(gate.bound(request.getEndKey())),
        new ChangeScan.ChangeFilter(
            after, upTo, request.getPreviousValues(), request.getNewestOnly()),
        request.getFromVersion() == 0
            ? Optional.empty()
            : Optional.of(new ChangeScan.Position(start, request.getFromVersion())));
  }

  private static ScanChangesResponse response(ChangeReads.Result page) {
    if (!page.locks().isEmpty()) {
      return locked(page.locks());
    }
    ScanChangesResponse.Builder response = ScanChangesResponse.newBuilder();
    page.changes().forEach(change -> response.addChanges(message(change)));
    page.rest()
        .ifPresent(
            rest ->
                response.setRest(
                    Continuation.newBuilder()
                        .setStartKey(wrap(rest.key()))
                        .setFromVersion(rest.upTo())));
    return response.build();
  }

  private static Change message(MvccChange change) {
    Change.Builder message =
        Change.newBuilder()
            .setKey(wrap(change.key()))
            .setStartVersion(change.startTs())
            .setCommitVersion(change.commitTs())
            .setTxnSource(change.txnSource());
    change.value().ifPresent(value -> message.setValue(wrap(value)));
    change.previous().ifPresent(value -> message.setPreviousValue(wrap(value)));
    return message.build();
  }

  private static ScanChangesResponse locked(List<LockedKey> locks) {
    ScanChangesResponse.Builder response = ScanChangesResponse.newBuilder();
    locks.forEach(
        locked -> response.addErrors(KeyError.newBuilder().setLocked(LockInfos.of(locked))));
    return response.build();
  }

  private static ByteString wrap(Bytes bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes.unsafeArray());
  }
}

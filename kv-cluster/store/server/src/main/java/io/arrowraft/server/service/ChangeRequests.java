package io.arrowraft.server.service;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.proto.history.HistoryGrpc;
import io.arrowraft.proto.history.ScanChangesRequest;
import io.arrowraft.proto.history.ScanChangesResponse;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.server.flow.MemoryGuard;
import io.arrowraft.server.grants.GrantGuard;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.slowlog.SlowLog;
import io.arrowraft.server.txn.ChangeReads;
import io.arrowraft.server.txn.ReadViews;
import io.arrowraft.server.txn.TimestampSync;
import io.arrowraft.storage.mvcc.ChangeScan;
import io.arrowraft.storage.mvcc.ReadView;
import java.util.Optional;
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
  private final ChangeQueries queries;
  private final TimestampSync sync;

  private final GrantGuard grants;

  ChangeRequests(
      RequestGate gate,
      RequestResponder responder,
      ChangeQueries queries,
      TimestampSync sync,
      GrantGuard grants) {
    this.gate = gate;
    this.responder = responder;
    this.queries = queries;
    this.sync = sync;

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
                    long bytesMax = Math.min(PAGE_BYTES_MAX, gate.responseBytesMax());
                    ChangeQueries.Query query = new ChangeQueries.Query(region, call, wanted, view);
                    return request.getRegionsCount() == 0
                        ? queries.page(query, bytesMax)
                        : queries.regions(query, request.getRegionsList(), bytesMax);
                  });
        });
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
}

package io.arrowraft.kv.txn;

import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.kv.keyvalue.ChangePage;
import io.arrowraft.kv.keyvalue.ChangeRange;
import io.arrowraft.kv.keyvalue.CommittedChange;
import io.arrowraft.kv.keyvalue.Wire;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.region.Region;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.region.RegionOutcome;
import io.arrowraft.kv.region.RegionRequest;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.kv.retry.BackoffKind;
import io.arrowraft.kv.txn.ChangePrefetch.Prefetched;
import io.arrowraft.proto.history.Change;
import io.arrowraft.proto.history.Continuation;
import io.arrowraft.proto.history.HistoryGrpc;
import io.arrowraft.proto.history.ScanChangesRequest;
import io.arrowraft.proto.history.ScanChangesResponse;
import io.arrowraft.proto.kvrpcpb.KeyError;
import io.arrowraft.proto.kvrpcpb.LockInfo;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.rpc.RpcMethod;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reads one page of committed changes: the first region by itself, and the others together. Locks
 * that may still commit within the timestamp interval block the read, as they would block a
 * snapshot read at the end of the interval. Confined to the client's event loop.
 */
final class ChangePageReader {
  private static final RpcMethod<ScanChangesRequest, ScanChangesResponse> SCAN_CHANGES =
      RpcMethods.of(HistoryGrpc.getScanChangesMethod());

  /**
   * Maximum number of requests per page. If they find no changes, the page is returned empty with a
   * continuation.
   */
  private static final int REQUESTS_MAX = 32;

  /** A page of this size needs no further request. */
  private static final long BYTES_MIN = 1 << 20;

  private final RegionCalls calls;
  private final LockResolver resolver;
  private final Backoff backoff;
  private final List<CommittedChange> changes = new ArrayList<>();

  /** By the region's first key. */
  private final Map<Bytes, Prefetched> prefetched = new HashMap<>();

  private PassableLocks passable = PassableLocks.NONE;
  private int requests;
  private long bytes;
  private boolean hasPrefetched;

  ChangePageReader(RegionCalls calls, LockResolver resolver, Backoff backoff) {
    this.calls = calls;
    this.resolver = resolver;
    this.backoff = backoff;
  }

  CompletableFuture<ChangePage> page(ChangeRange range) {
    Optional<ChangeRange> left = Optional.of(range);
    while (left.isPresent()
        && left.get().from().equals(range.upTo())
        && prefetched.containsKey(left.get().start())) {
      Prefetched next = prefetched.remove(left.get().start());
      add(next.changes());
      left = after(next.region(), left.get());
    }
    left = left.filter(rest -> !rest.isEmpty());
    if (left.isEmpty() || bytes >= BYTES_MIN || requests++ == REQUESTS_MAX) {
      return CompletableFuture.completedFuture(new ChangePage(changes, left));
    }
    ChangeRange rest = left.get();
    return calls
        .locate(KeySpace.TRANSACTIONAL.regionKey(rest.start()), backoff)
        .thenCompose(region -> in(region, rest));
  }

  private CompletableFuture<ChangePage> in(Region region, ChangeRange range) {
    return calls
        .send(region, request(region, range), backoff)
        .thenCompose(
            outcome -> {
              if (!(outcome instanceof RegionOutcome.Success<ScanChangesResponse> success)) {
                String reason = ((RegionOutcome.Moved<ScanChangesResponse>) outcome).reason();
                return backoff
                    .pause(BackoffKind.REGION_MOVED, reason)
                    .thenCompose(paused -> page(range));
              }
              ScanChangesResponse response = success.response();
              if (response.getErrorsCount() > 0) {
                return clear(response.getErrorsList(), range).thenCompose(cleared -> page(range));
              }
              add(response.getChangesList());
              if (response.hasRest()) {
                Continuation rest = response.getRest();
                return page(
                    range.continuedAt(
                        Wire.of(rest.getStartKey()), new Timestamp(rest.getFromVersion())));
              }
              return after(region, range)
                  .map(rest -> prefetch(rest).thenCompose(fetched -> page(rest)))
                  .orElseGet(
                      () ->
                          CompletableFuture.completedFuture(
                              new ChangePage(changes, Optional.empty())));
            });
  }

  private void add(List<Change> found) {
    for (Change change : found) {
      changes.add(change(change));
      bytes += change.getSerializedSize();
    }
  }

  /** Reads the following regions together, if they probably changed little. */
  private CompletableFuture<Void> prefetch(ChangeRange range) {
    if (hasPrefetched || bytes >= BYTES_MIN || range.after().equals(Timestamp.ZERO)) {
      return CompletableFuture.completedFuture(null);
    }
    hasPrefetched = true;
    return new ChangePrefetch(
            calls, backoff, regions -> request(message(range, range.end()).addAllRegions(regions)))
        .read(range)
        .thenAccept(prefetched::putAll);
  }

  private RegionRequest<ScanChangesRequest, ScanChangesResponse> request(
      Region region, ChangeRange range) {
    Bytes end =
        KeySpace.TRANSACTIONAL.endsIn(region, range.end())
            ? range.end()
            : KeySpace.TRANSACTIONAL.scanBound(region.endKey());
    return request(message(range, end)).ofAnyReplica();
  }

  private RegionRequest<ScanChangesRequest, ScanChangesResponse> request(
      ScanChangesRequest.Builder message) {
    return new RegionRequest<>(
        SCAN_CHANGES,
        context -> message.setContext(passable.addTo(context)).build(),
        Wire.regionError(ScanChangesResponse::hasRegionError, ScanChangesResponse::getRegionError));
  }

  private static ScanChangesRequest.Builder message(ChangeRange range, Bytes end) {
    return ScanChangesRequest.newBuilder()
        .setStartKey(Wire.of(range.start()))
        .setEndKey(Wire.of(end))
        .setAfterVersion(range.after().value())
        .setVersion(range.upTo().value())
        .setFromVersion(range.from().equals(range.upTo()) ? 0 : range.from().value())
        .setPreviousValues(range.previousValues())
        .setNewestOnly(range.newestOnly());
  }

  /** Returns the part of a range that follows a region. */
  static Optional<ChangeRange> after(Region region, ChangeRange range) {
    return KeySpace.TRANSACTIONAL.endsIn(region, range.end())
        ? Optional.empty()
        : Optional.of(
            range.continuedAt(KeySpace.TRANSACTIONAL.keyAt(region.endKey()), range.upTo()));
  }

  private static CommittedChange change(Change change) {
    return new CommittedChange(
        Wire.of(change.getKey()),
        new Timestamp(change.getStartVersion()),
        new Timestamp(change.getCommitVersion()),
        change.hasValue() ? Optional.of(Wire.of(change.getValue())) : Optional.empty(),
        change.hasPreviousValue()
            ? Optional.of(Wire.of(change.getPreviousValue()))
            : Optional.empty());
  }

  private CompletableFuture<Void> clear(List<KeyError> errors, ChangeRange range) {
    List<LockInfo> locks = new ArrayList<>();
    for (KeyError error : errors) {
      if (!error.hasLocked()) {
        return CompletableFuture.failedFuture(failure(error, range));
      }
      locks.add(error.getLocked());
    }
    return resolver
        .clearForRead(locks, range.upTo().value(), passable, backoff)
        .thenAccept(more -> passable = passable.and(more));
  }

  private static ArrowraftException failure(KeyError error, ChangeRange range) {
    return error.hasSafePointPassed()
        ? new TransactionAbortedException(
            ErrorCode.TIMESTAMP_TOO_OLD,
            "Changes after "
                + Timestamps.describe(range.after().value())
                + " are no longer available because the GC safe point has advanced to "
                + Timestamps.describe(error.getSafePointPassed().getSafePoint()))
        : KeyErrors.failure(error, range.upTo().value());
  }
}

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
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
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

  private static final int PREFETCHED_REGIONS_MAX = 4_096;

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

  /** All requested changes of one region. */
  private record Prefetched(Region region, List<Change> changes) {}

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

  /**
   * Reads the following regions with one request for each store, if they probably changed little.
   */
  private CompletableFuture<Void> prefetch(ChangeRange range) {
    if (hasPrefetched || bytes >= BYTES_MIN || range.after().equals(Timestamp.ZERO)) {
      return CompletableFuture.completedFuture(null);
    }
    hasPrefetched = true;
    KeySpace space = KeySpace.TRANSACTIONAL;
    Map<Bytes, Region> regions = new LinkedHashMap<>();
    return addCached(range, regions)
        .map(
            rest ->
                calls
                    .loadRegions(
                        space.regionKey(rest.start()), space.regionKey(rest.end()), backoff)
                    .thenRun(() -> addCached(rest, regions)))
        .orElse(CompletableFuture.completedFuture(null))
        .thenCompose(
            loaded -> {
              // Stale routes can repeat an id, but the response names a region only by its id.
              Set<Long> ids = new HashSet<>();
              regions.values().removeIf(region -> !ids.add(region.id()));
              Map<Long, Map<Bytes, Region>> byStore = new TreeMap<>();
              regions.forEach(
                  (start, region) ->
                      byStore
                          .computeIfAbsent(
                              region.leader().getStoreId(), id -> new LinkedHashMap<>())
                          .put(start, region));
              return CompletableFuture.allOf(
                  byStore.values().stream()
                      .filter(led -> regions.size() > 1)
                      .map(led -> prefetch(range, led))
                      .toArray(CompletableFuture<?>[]::new));
            });
  }

  /** Adds the cached regions of a range by start key, and returns the rest after a cache miss. */
  private Optional<ChangeRange> addCached(ChangeRange range, Map<Bytes, Region> regions) {
    Optional<ChangeRange> left = Optional.of(range);
    while (left.isPresent() && regions.size() < PREFETCHED_REGIONS_MAX) {
      Optional<Region> region =
          calls.cachedRegion(KeySpace.TRANSACTIONAL.regionKey(left.get().start()));
      if (region.isEmpty()) {
        return left;
      }
      // A stale route may begin before the key, and its result would repeat earlier changes.
      if (KeySpace.TRANSACTIONAL.keyAt(region.get().startKey()).equals(left.get().start())) {
        regions.put(left.get().start(), region.get());
      }
      left = after(region.get(), left.get());
    }
    return Optional.empty();
  }

  private CompletableFuture<Void> prefetch(ChangeRange range, Map<Bytes, Region> led) {
    ScanChangesRequest.Builder message = message(range, range.end());
    led.values()
        .forEach(region -> message.addRegionsBuilder().setId(region.id()).setEpoch(region.epoch()));
    return calls
        .send(led.values().iterator().next(), request(message), backoff.fork())
        .thenAccept(
            outcome -> {
              if (outcome instanceof RegionOutcome.Success<ScanChangesResponse> success) {
                Map<Long, List<Change>> found = new HashMap<>();
                success
                    .response()
                    .getRegionsList()
                    .forEach(region -> found.put(region.getRegionId(), region.getChangesList()));
                led.forEach(
                    (start, region) -> {
                      if (found.containsKey(region.id())) {
                        prefetched.put(start, new Prefetched(region, found.get(region.id())));
                      }
                    });
              }
            });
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
  private static Optional<ChangeRange> after(Region region, ChangeRange range) {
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

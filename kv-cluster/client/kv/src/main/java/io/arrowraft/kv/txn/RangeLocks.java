package io.arrowraft.kv.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.keyvalue.Wire;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.region.Region;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.region.RegionOutcome;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.kv.retry.BackoffKind;
import io.arrowraft.proto.kvrpcpb.LockInfo;
import io.arrowraft.proto.kvrpcpb.Op;
import io.arrowraft.proto.kvrpcpb.ScanLockRequest;
import io.arrowraft.proto.kvrpcpb.ScanLockResponse;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Resolves the locks in a key range that belong to transactions started at or before a given
 * timestamp. It commits locks whose primary key is committed, rolls back expired locks, and waits
 * for the rest. Afterwards nothing can commit in the range at or below that timestamp, because a
 * store that has served the lock scan assigns only higher commit timestamps. For the same reason it
 * skips pessimistic locks, whose keys have yet to be prewritten. Confined to the client's event
 * loop.
 */
final class RangeLocks {
  private static final int PAGE = 1024;

  /** The letter t and the table id. */
  private static final int TABLE_PREFIX_LENGTH = 1 + Long.BYTES;

  private final RegionCalls calls;
  private final LockResolver resolver;
  private final long maxTs;

  RangeLocks(RegionCalls calls, LockResolver resolver, long maxTs) {
    this.calls = calls;
    this.resolver = resolver;
    this.maxTs = maxTs;
  }

  /** One lock scan response, and the end key of the range that it covers. */
  private record Page(ScanLockResponse response, Bytes end) {
    /** Returns the key at which the scan continues. */
    Bytes next() {
      return response.getLocksCount() < PAGE ? end : Wire.of(response.getLocks(PAGE - 1).getKey());
    }
  }

  CompletableFuture<Void> clear(Bytes start, Bytes end, Backoff backoff) {
    return page(start, end, backoff).thenCompose(page -> clear(page, start, end, backoff));
  }

  /** Visits the locks in a range without resolving them; a lock may be visited twice. */
  CompletableFuture<Void> forEach(
      Bytes start, Bytes end, Consumer<LockInfo> visitor, Backoff backoff) {
    return page(start, end, backoff)
        .thenCompose(
            page -> {
              if (page.response().hasError()) {
                throw KeyErrors.failure(page.response().getError(), maxTs);
              }
              page.response().getLocksList().forEach(visitor);

              Bytes next = page.next();
              return next.equals(end)
                  ? CompletableFuture.completedFuture(null)
                  : forEach(next, end, visitor, backoff);
            });
  }

  /**
   * Adds the locks in several ranges to {@code found}. One request covers all ranges of a table in
   * a region.
   *
   * @param ranges by start key; they must not overlap
   */
  CompletableFuture<Void> collect(
      NavigableMap<Bytes, KeyRange> ranges, Bytes from, List<LockInfo> found, Backoff backoff) {
    Map.Entry<Bytes, KeyRange> around = ranges.floorEntry(from);
    Bytes start =
        around != null && around.getValue().contains(from) ? from : ranges.ceilingKey(from);
    if (start == null) {
      return CompletableFuture.completedFuture(null);
    }
    return page(start, endOfScan(ranges, start), backoff)
        .thenCompose(
            page -> {
              ScanLockResponse response = page.response();
              if (response.getError().hasLocked()) {
                // A one-phase or async commit is being applied, and has no stored lock to list yet.
                return backoff
                    .pause(BackoffKind.LOCK, "a commit is in progress")
                    .thenCompose(paused -> collect(ranges, start, found, backoff));
              }
              if (response.hasError()) {
                throw KeyErrors.failure(response.getError(), maxTs);
              }
              for (LockInfo lock : response.getLocksList()) {
                Bytes key = Wire.of(lock.getKey());
                if (ranges.floorEntry(key).getValue().contains(key)) {
                  found.add(lock);
                }
              }
              return collect(ranges, page.next(), found, backoff);
            });
  }

  /** A scan must not span the keys of other tables or of the catalog, which grants may protect. */
  private static Bytes endOfScan(NavigableMap<Bytes, KeyRange> ranges, Bytes start) {
    boolean ofTable = start.length() >= TABLE_PREFIX_LENGTH && start.at(0) == 't';
    Bytes last =
        ofTable
            ? ranges.lowerKey(
                KeyRange.prefix(Arrays.copyOf(start.unsafeArray(), TABLE_PREFIX_LENGTH)).end())
            : ranges.floorKey(start);
    return ranges.get(last).end();
  }

  private CompletableFuture<Page> page(Bytes start, Bytes end, Backoff backoff) {
    return calls
        .locate(KeySpace.TRANSACTIONAL.regionKey(start), backoff)
        .thenCompose(
            region ->
                calls
                    .send(
                        region,
                        TxnRequests.scanLock(
                            context ->
                                ScanLockRequest.newBuilder()
                                    .setContext(context)
                                    .setMaxVersion(maxTs)
                                    .setStartKey(Wire.of(start))
                                    .setEndKey(Wire.of(endIn(region, end)))
                                    .setLimit(PAGE)
                                    .build()),
                        backoff)
                    .thenCompose(outcome -> onResponse(outcome, region, start, end, backoff)));
  }

  private static Bytes endIn(Region region, Bytes end) {
    return KeySpace.TRANSACTIONAL.endsIn(region, end)
        ? end
        : KeySpace.TRANSACTIONAL.keyAt(region.endKey());
  }

  private CompletableFuture<Page> onResponse(
      RegionOutcome<ScanLockResponse> outcome,
      Region region,
      Bytes start,
      Bytes end,
      Backoff backoff) {
    if (outcome instanceof RegionOutcome.Moved<ScanLockResponse> moved) {
      return backoff
          .pause(BackoffKind.REGION_MOVED, moved.reason())
          .thenCompose(paused -> page(start, end, backoff));
    }
    ScanLockResponse response = ((RegionOutcome.Success<ScanLockResponse>) outcome).response();
    return CompletableFuture.completedFuture(new Page(response, endIn(region, end)));
  }

  private CompletableFuture<Void> clear(Page page, Bytes start, Bytes end, Backoff backoff) {
    ScanLockResponse response = page.response();
    List<LockInfo> locks =
        response.hasError() && response.getError().hasLocked()
            ? List.of(response.getError().getLocked())
            : response.getLocksList().stream()
                .filter(lock -> lock.getLockType() != Op.PessimisticLock)
                .toList();
    if (!locks.isEmpty()) {
      // Scan again afterwards, to confirm that the locks that were waited for are gone.
      return resolver
          .clearForWrite(locks, backoff)
          .thenCompose(cleared -> clear(start, end, backoff));
    }
    if (response.hasError()) {
      return CompletableFuture.failedFuture(KeyErrors.failure(response.getError(), maxTs));
    }
    Bytes next = page.next();
    return next.equals(end) ? CompletableFuture.completedFuture(null) : clear(next, end, backoff);
  }
}

package io.arrowraft.kv.region;

import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.error.OverloadedException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.keyvalue.ScanPage;
import io.arrowraft.kv.keyvalue.ScanRange;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.kv.retry.BackoffKind;
import io.arrowraft.runtime.Async;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Scans a key range region by region, in ascending or descending order. Confined to the client's
 * event loop.
 */
public final class RegionScan {
  /** Reads a page from one region. */
  @FunctionalInterface
  public interface Page {
    /**
     * Returns the first pairs of a range, in scan order.
     *
     * @param range the range to read; an empty bound stands for the region's boundary
     * @param rows maximum number of pairs; a shorter result means that the range is exhausted
     */
    CompletableFuture<RegionOutcome<List<KeyValue>>> read(
        Region region, ScanRange range, int rows, Backoff backoff);
  }

  private final RegionCalls calls;
  private final KeySpace space;
  private final Page page;

  /**
   * Maximum number of rows per scan request. Halved whenever a response exceeds the message size
   * limit.
   */
  private int rowsPerRequest;

  public RegionScan(RegionCalls calls, KeySpace space, Page page) {
    this.calls = calls;
    this.space = space;
    this.page = page;
    this.rowsPerRequest = calls.options().limits().scanRowsPerRequest();
  }

  /** Returns up to {@code limit} pairs from the beginning of a range, in scan order. */
  public CompletableFuture<ScanPage> run(ScanRange range, int limit, Backoff backoff) {
    if (range.isEmpty()) {
      return CompletableFuture.completedFuture(ScanPage.EMPTY);
    }
    Bytes bound = space.regionKey(range.descending() ? range.end() : range.start());
    return new Run(limit, backoff).from(range, bound);
  }

  private final class Run {
    private final int limit;
    private final Backoff backoff;
    private final List<KeyValue> found = new ArrayList<>();

    Run(int limit, Backoff backoff) {
      this.limit = limit;
      this.backoff = backoff;
    }

    /**
     * Continues the scan.
     *
     * @param bound region key at which to continue; a region boundary need not be the encoding of
     *     any key
     */
    CompletableFuture<ScanPage> from(ScanRange left, Bytes bound) {
      CompletableFuture<Region> next =
          left.descending() ? calls.locateBelow(bound, backoff) : calls.locate(bound, backoff);
      return next.thenCompose(region -> in(region, left, bound));
    }

    private CompletableFuture<ScanPage> in(Region region, ScanRange left, Bytes bound) {
      int rows = Math.min(limit - found.size(), rowsPerRequest);
      ScanRange here = within(region, left);
      if (here.isEmpty() || startsAfterRegion(region, left)) {
        return addPage(List.of(), rows, region, left);
      }
      return page.read(region, here, rows, backoff)
          .handle(
              (outcome, failure) -> {
                if (failure != null) {
                  if (rows > 1 && OverloadedException.isTooLarge(failure)) {
                    rowsPerRequest = rows / 2;
                    return from(left, bound);
                  }
                  return CompletableFuture.<ScanPage>failedFuture(Async.cause(failure));
                }
                if (outcome instanceof RegionOutcome.Success<List<KeyValue>> success) {
                  return addPage(success.response(), rows, region, left);
                }
                String reason = ((RegionOutcome.Moved<List<KeyValue>>) outcome).reason();
                return backoff
                    .pause(BackoffKind.REGION_MOVED, reason)
                    .thenCompose(paused -> from(left, bound));
              })
          .thenCompose(result -> result);
    }

    private CompletableFuture<ScanPage> addPage(
        List<KeyValue> pairs, int rows, Region region, ScanRange left) {
      found.addAll(pairs);
      boolean regionDone = pairs.size() < rows;
      if (regionDone && reachesEnd(region, left)) {
        return CompletableFuture.completedFuture(new ScanPage(found, Optional.empty()));
      }
      Bytes bound;
      Bytes next;
      if (regionDone) {
        bound = left.descending() ? region.startKey() : region.endKey();
        next = space.keyAt(bound);
      } else {
        Bytes last = found.get(found.size() - 1).key();
        next = left.descending() ? last : last.next();
        bound = space.regionKey(next);
      }
      return found.size() >= limit
          ? CompletableFuture.completedFuture(new ScanPage(found, Optional.of(next)))
          : from(left.continuedAt(next), bound);
    }
  }

  private boolean reachesEnd(Region region, ScanRange range) {
    return range.descending()
        ? region.startKey().compareTo(space.regionKey(range.start())) <= 0
        : space.endsIn(region, range.end());
  }

  /**
   * Returns whether the range starts at or after the region's end. This happens if no key falls
   * between the region's boundaries, and the store would reject such a range.
   */
  private boolean startsAfterRegion(Region region, ScanRange range) {
    return !region.endKey().isEmpty()
        && space.regionKey(range.start()).compareTo(region.endKey()) >= 0;
  }

  /** Clips a range to a region. */
  private ScanRange within(Region region, ScanRange range) {
    return new ScanRange(
        space.regionKey(range.start()).compareTo(region.startKey()) < 0
            ? space.scanBound(region.startKey())
            : range.start(),
        space.endsIn(region, range.end()) ? range.end() : space.scanBound(region.endKey()),
        range.descending(),
        range.keysOnly());
  }
}

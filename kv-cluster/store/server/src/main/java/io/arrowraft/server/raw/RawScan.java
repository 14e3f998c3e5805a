package io.arrowraft.server.raw;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.server.region.QueryKind;
import io.arrowraft.server.region.RegionLoad;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.server.txn.RegionBounds;
import io.arrowraft.server.txn.ResponseTooLargeException;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.EngineIterator;
import io.arrowraft.storage.engine.IterateOptions;
import io.arrowraft.storage.txn.RawValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A scan of raw key-value pairs in one region.
 *
 * @param lower inclusive lower bound; empty if unbounded
 * @param upper exclusive upper bound; empty if unbounded
 * @param descending whether to scan downwards from the upper bound
 * @param limit maximum number of pairs
 * @param keysOnly whether to omit the values
 * @param bytesMax maximum total size of keys and values; a larger result fails instead of being
 *     truncated
 */
public record RawScan(
    ColumnFamily family,
    byte[] lower,
    byte[] upper,
    boolean descending,
    int limit,
    boolean keysOnly,
    long bytesMax) {
  /**
   * Returns the pairs that have not expired by {@code nowSeconds}. Fewer pairs than the limit means
   * that the range is exhausted within this region.
   *
   * @throws ResponseTooLargeException if their size exceeds {@code bytesMax}
   */
  public List<RawPair> run(RegionSnapshot snapshot, long nowSeconds) {
    RegionBounds bounds = RegionBounds.of(snapshot.region());
    // Only the starting bound must be in this region, because the client routes the request by it.
    if (descending) {
      if (upper.length > 0) {
        bounds.requireContainsAsEnd(upper);
      }
    } else {
      bounds.requireContains(lower);
    }
    byte[] first = bounds.clampStart(lower);
    byte[] last = bounds.clampEnd(upper);
    List<RawPair> pairs = new ArrayList<>();
    if (limit == 0 || (last.length > 0 && Arrays.compareUnsigned(first, last) >= 0)) {
      return pairs;
    }
    IterateOptions options = IterateOptions.range(first, last).withoutFillingCache();
    long bytes = 0;
    try (EngineIterator iterator = snapshot.data().iterator(family, options)) {
      boolean valid = descending ? iterator.seekToLast() : iterator.seekToFirst();
      while (valid && pairs.size() < limit) {
        RawValue stored = RawValue.decode(iterator.value());
        if (!stored.isExpiredAt(nowSeconds)) {
          Bytes value = keysOnly ? Bytes.EMPTY : stored.value();
          snapshot.responseMemory().add(RawPair.OVERHEAD_BYTES + value.length());
          RawPair pair = new RawPair(Bytes.wrap(iterator.key()), value);
          bytes += pair.key().length() + (long) value.length();
          if (bytes > bytesMax) {
            pairs.add(pair);
            Bytes middle = pairs.size() < 2 ? null : pairs.get(pairs.size() / 2).key();
            throw new ResponseTooLargeException("raw scan", bytesMax, middle);
          }
          pairs.add(pair);
        }
        valid = descending ? iterator.prev() : iterator.next();
      }
    }
    RegionLoad load = snapshot.load();
    load.onRead(QueryKind.SCAN, pairs.size(), bytes);
    if (load.isSampleWanted()) {
      load.sample(covered(pairs, first, last));
    }
    return pairs;
  }

  /**
   * Returns the range that was actually read, which is smaller than the requested one if the scan
   * reached its limit.
   */
  private KeyRange covered(List<RawPair> pairs, byte[] first, byte[] last) {
    if (pairs.isEmpty() || pairs.size() < limit) {
      return KeyRange.of(first, last);
    }
    Bytes reached = pairs.get(pairs.size() - 1).key();
    return descending
        ? new KeyRange(reached, Bytes.wrap(last))
        : new KeyRange(Bytes.wrap(first), reached.next());
  }
}

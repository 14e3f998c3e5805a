package io.arrowraft.server.raw;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.server.region.QueryKind;
import io.arrowraft.server.region.RegionLoad;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.server.txn.RegionBounds;
import io.arrowraft.server.txn.ResponseTooLargeException;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.txn.RawValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Point reads of raw data. */
public final class RawReads {
  private RawReads() {}

  /**
   * Returns the value of a key, or empty if the key is absent or has expired by {@code nowSeconds}.
   */
  public static Optional<RawValue> get(
      RegionSnapshot snapshot, ColumnFamily family, byte[] key, long nowSeconds) {
    RegionBounds.of(snapshot.region()).requireContains(key);
    Optional<RawValue> live = read(snapshot, family, key, nowSeconds);
    RegionLoad load = snapshot.load();
    load.onRead(
        QueryKind.GET, 1, key.length + live.map(value -> (long) value.value().length()).orElse(0L));
    if (load.isSampleWanted()) {
      load.sample(KeyRange.point(key));
    }
    return live;
  }

  /**
   * Returns the pairs that exist and have not expired, in the order of {@code keys}.
   *
   * @throws ResponseTooLargeException if their size exceeds {@code bytesMax}
   */
  public static List<RawPair> batchGet(
      RegionSnapshot snapshot,
      ColumnFamily family,
      List<byte[]> keys,
      long nowSeconds,
      long bytesMax) {
    RegionBounds bounds = RegionBounds.of(snapshot.region());
    List<RawPair> pairs = new ArrayList<>(keys.size());
    long bytes = 0;
    for (byte[] key : keys) {
      bounds.requireContains(key);
      Optional<RawValue> live = read(snapshot, family, key, nowSeconds);
      if (live.isPresent()) {
        snapshot.responseMemory().add(RawPair.OVERHEAD_BYTES + live.get().value().length());
        bytes += key.length + (long) live.get().value().length();
        if (bytes > bytesMax) {
          throw new ResponseTooLargeException("raw batch get", bytesMax);
        }
        pairs.add(new RawPair(Bytes.wrap(key), live.get().value()));
      }
    }
    RegionLoad load = snapshot.load();
    load.onRead(QueryKind.GET, keys.size(), bytes);
    if (!keys.isEmpty() && load.isSampleWanted()) {
      load.sample(KeyRange.point(keys.get(0)));
    }
    return pairs;
  }

  static Optional<RawValue> read(
      RegionSnapshot snapshot, ColumnFamily family, byte[] key, long nowSeconds) {
    byte[] stored = snapshot.data().get(family, key);
    return Optional.ofNullable(stored)
        .map(RawValue::decode)
        .filter(value -> !value.isExpiredAt(nowSeconds));
  }
}

package io.arrowraft.server.split;

import io.arrowraft.keys.Memcomparable;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.server.state.KeyRanges;
import io.arrowraft.server.state.RegionSizeStats;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.EngineIterator;
import io.arrowraft.storage.engine.EngineReader;
import io.arrowraft.storage.engine.IterateOptions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Scans a region once to count its data and find keys that split it into parts of equal size. */
final class SplitCheck {
  /** Maximum number of new regions per split. A later split handles the rest. */
  private static final int SPLIT_KEYS_MAX = 16;

  private static final byte WRITE_PUT = 'P';
  private static final byte WRITE_DELETE = 'D';

  private final Region region;
  private final long splitBytes;
  private final long splitKeys;
  private final List<byte[]> cuts = new ArrayList<>();
  private final List<Cursor> cursors = new ArrayList<>();
  private byte[] before = new byte[0];
  private long bytes;
  private long bytesAtCut;
  private long keysAtCut;
  private long keys;
  private long deletes;

  /**
   * The result of a scan.
   *
   * @param counts exact counts for the scanned engine state
   * @param splitKeys keys that never divide a row and are validly encoded where the data allows;
   *     empty if the region is small enough
   */
  record Result(RegionSizeStats counts, List<byte[]> splitKeys) {
    Result {
      splitKeys = List.copyOf(splitKeys);
    }
  }

  private record Cursor(ColumnFamily family, EngineIterator pairs) {}

  private SplitCheck(Region region, long splitBytes, long splitKeys) {
    this.region = region;
    this.splitBytes = splitBytes;
    this.splitKeys = splitKeys;
  }

  /**
   * Scans a region and returns its size and split keys. There are no split keys if the region is
   * below 1.5 times both targets.
   *
   * @param splitBytes target size of each part
   * @param splitKeys target number of keys in each part
   */
  static Result run(EngineReader data, Region region, long splitBytes, long splitKeys) {
    SplitCheck scan = new SplitCheck(region, splitBytes, splitKeys);
    return new Result(scan.count(data), scan.splitKeys());
  }

  /**
   * Finds the middle of a region of any size in two scans. The split key is the first row after
   * half of the bytes; there is none if the midpoint falls in the last row.
   */
  static Result halve(EngineReader data, Region region) {
    long bytes = new SplitCheck(region, Long.MAX_VALUE, Long.MAX_VALUE).count(data).bytes();
    SplitCheck scan = new SplitCheck(region, Math.max(1, bytes / 2), Long.MAX_VALUE);
    return new Result(scan.count(data), scan.cuts.stream().limit(1).toList());
  }

  private RegionSizeStats count(EngineReader data) {
    IterateOptions range =
        IterateOptions.range(region.getStartKey().toByteArray(), region.getEndKey().toByteArray())
            .withoutFillingCache();
    try {
      for (ColumnFamily family :
          List.of(
              ColumnFamily.DEFAULT,
              ColumnFamily.WRITE,
              ColumnFamily.RAW,
              ColumnFamily.RAW_LOCK,
              ColumnFamily.RAW_WRITE)) {
        EngineIterator pairs = data.iterator(family, range);
        cursors.add(new Cursor(family, pairs));
        pairs.seekToFirst();
      }
      walk();
    } finally {
      cursors.forEach(cursor -> cursor.pairs().close());
    }
    return new RegionSizeStats(bytes, keys, deletes);
  }

  private void walk() {
    byte[][] heads = new byte[cursors.size()][];
    for (int i = 0; i < heads.length; i++) {
      heads[i] = headOf(cursors.get(i));
    }
    int smallest;
    while ((smallest = smallestOf(heads)) >= 0) {
      Cursor cursor = cursors.get(smallest);
      take(cursor.family(), heads[smallest], cursor.pairs().value());
      cursor.pairs().next();
      heads[smallest] = headOf(cursor);
    }
  }

  private void take(ColumnFamily family, byte[] key, byte[] value) {
    boolean full = bytes - bytesAtCut >= splitBytes || keys - keysAtCut >= splitKeys;
    if (full && cuts.size() < SPLIT_KEYS_MAX) {
      byte[] row = Memcomparable.boundBetween(before, Memcomparable.withoutSuffix(key));
      byte[] last = cuts.isEmpty() ? null : cuts.get(cuts.size() - 1);
      // Skip a split key that is not after the previous one. This happens when a single row is
      // larger than the target size.
      if (KeyRanges.containsInside(region, row)
          && (last == null || Arrays.compareUnsigned(last, row) < 0)) {
        cuts.add(row);
        bytesAtCut = bytes;
        keysAtCut = keys;
      }
    }
    before = key;
    bytes += key.length + value.length;
    if (family.isRaw()) {
      keys++;
    } else if (family == ColumnFamily.WRITE && value.length > 0) {
      keys += value[0] == WRITE_PUT || value[0] == WRITE_DELETE ? 1 : 0;
      deletes += value[0] == WRITE_DELETE ? 1 : 0;
    }
  }

  private List<byte[]> splitKeys() {
    if (bytes < splitBytes + splitBytes / 2 && keys < splitKeys + splitKeys / 2) {
      return List.of();
    }
    // Avoid a small last part, which would only be merged again.
    boolean small = bytes - bytesAtCut < splitBytes / 2 && keys - keysAtCut < splitKeys / 2;
    if (!cuts.isEmpty() && small) {
      cuts.remove(cuts.size() - 1);
    }
    return cuts;
  }

  private static byte[] headOf(Cursor cursor) {
    return cursor.pairs().valid() ? cursor.pairs().key() : null;
  }

  private static int smallestOf(byte[][] heads) {
    int smallest = -1;
    for (int i = 0; i < heads.length; i++) {
      if (heads[i] != null
          && (smallest < 0 || Arrays.compareUnsigned(heads[i], heads[smallest]) < 0)) {
        smallest = i;
      }
    }
    return smallest;
  }
}

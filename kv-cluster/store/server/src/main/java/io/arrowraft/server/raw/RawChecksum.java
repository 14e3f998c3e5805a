package io.arrowraft.server.raw;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.server.region.QueryKind;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.server.txn.ReadCancelledException;
import io.arrowraft.server.txn.RegionBounds;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.EngineIterator;
import io.arrowraft.storage.engine.IterateOptions;
import io.arrowraft.storage.txn.RawValue;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * A checksum of raw key-value pairs that is independent of how they are partitioned. It is the XOR
 * of each pair's CRC-64 (ECMA-182, reflected, as in xz), computed over the key followed by the
 * value.
 *
 * @param pairs number of unexpired pairs
 * @param bytes total size of their keys and values
 */
public record RawChecksum(long checksum, long pairs, long bytes) {
  private static final long POLYNOMIAL = 0xC96C5795D7870F42L;
  private static final long[] TABLE = table();
  private static final int PAIRS_PER_CANCEL_CHECK = 1024;

  /**
   * Computes the checksum of ranges within one region. Keys are checksummed in their client-visible
   * form.
   *
   * @throws ReadCancelledException if the request was cancelled
   */
  public static RawChecksum of(
      RegionSnapshot snapshot,
      List<KeyRange> ranges,
      ApiVersion api,
      long nowSeconds,
      BooleanSupplier cancelled) {
    RegionBounds bounds = RegionBounds.of(snapshot.region());
    long checksum = 0;
    long pairs = 0;
    long bytes = 0;
    for (KeyRange range : ranges) {
      bounds.requireContains(range.start().unsafeArray());
      if (!range.end().isEmpty()) {
        bounds.requireContainsAsEnd(range.end().unsafeArray());
      }
      KeyRange here = range.within(bounds.range());
      if (here.isEmpty()) {
        continue;
      }
      IterateOptions options =
          IterateOptions.range(here.start().unsafeArray(), here.end().unsafeArray())
              .withoutFillingCache();
      try (EngineIterator stored = snapshot.data().iterator(ColumnFamily.RAW, options)) {
        for (boolean on = stored.seekToFirst(); on; on = stored.next()) {
          RawValue value = RawValue.decode(stored.value());
          if (value.isExpiredAt(nowSeconds)) {
            continue;
          }
          byte[] key = api.plain(Bytes.wrap(stored.key())).unsafeArray();
          Bytes content = value.value();
          checksum ^= ~update(update(-1L, key), content.unsafeArray());
          bytes += key.length + (long) content.length();
          if (++pairs % PAIRS_PER_CANCEL_CHECK == 0 && cancelled.getAsBoolean()) {
            throw new ReadCancelledException();
          }
        }
      }
    }
    snapshot.load().onRead(QueryKind.SCAN, pairs, bytes);
    return new RawChecksum(checksum, pairs, bytes);
  }

  /** Returns the CRC-64 of {@code content}. */
  static long crc64(byte[] content) {
    return ~update(-1L, content);
  }

  private static long update(long register, byte[] content) {
    long value = register;
    for (byte each : content) {
      value = TABLE[((int) value ^ each) & 0xff] ^ (value >>> 8);
    }
    return value;
  }

  private static long[] table() {
    long[] table = new long[256];
    for (int i = 0; i < table.length; i++) {
      long value = i;
      for (int bit = 0; bit < 8; bit++) {
        value = (value & 1) == 0 ? value >>> 1 : (value >>> 1) ^ POLYNOMIAL;
      }
      table[i] = value;
    }
    return table;
  }
}

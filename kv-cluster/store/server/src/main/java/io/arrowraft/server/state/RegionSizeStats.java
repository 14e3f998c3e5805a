package io.arrowraft.server.state;

import io.arrowraft.proto.store.DataCounts;
import io.arrowraft.proto.store.Family;
import io.arrowraft.proto.store.StagedFile;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.WriteBatch;

/**
 * Estimated size statistics of a region. They are updated as entries are applied, because the
 * engine has no hook for counting. Overwrites are not detected; split check scans correct the
 * drift.
 *
 * @param bytes total size of keys and values
 * @param keys number of transactional versions plus raw pairs
 * @param deletes number of versions that are delete records
 * @param garbage number of versions that are or may become garbage: all versions written since the
 *     last garbage collection, plus the versions that it retained other than each key's newest PUT
 */
public record RegionSizeStats(long bytes, long keys, long deletes, long garbage) {
  public static final RegionSizeStats ZERO = new RegionSizeStats(0, 0, 0);

  /** The first byte of a DELETE write record. */
  private static final byte WRITE_DELETE = 'D';

  public RegionSizeStats {
    bytes = Math.max(0, bytes);
    keys = Math.max(0, keys);
    deletes = Math.max(0, deletes);
    garbage = Math.max(0, garbage);
  }

  /** Creates counts from a size scan, which does not measure garbage. */
  public RegionSizeStats(long bytes, long keys, long deletes) {
    this(bytes, keys, deletes, 0);
  }

  /** Returns a copy with the given garbage count. */
  public RegionSizeStats withGarbage(long other) {
    return new RegionSizeStats(bytes, keys, deletes, other);
  }

  public static RegionSizeStats of(DataCounts stored) {
    return new RegionSizeStats(
        stored.getBytes(), stored.getKeys(), stored.getDeletes(), stored.getGarbage());
  }

  public DataCounts toProto() {
    return DataCounts.newBuilder()
        .setBytes(bytes)
        .setKeys(keys)
        .setDeletes(deletes)
        .setGarbage(garbage)
        .build();
  }

  /**
   * Divides the statistics by {@code parts}, as an estimate for each region that results from a
   * split until that region is scanned.
   */
  public RegionSizeStats dividedBy(int parts) {
    return new RegionSizeStats(
        bytes / parts, keys / parts, deletes / parts, (garbage + parts - 1) / parts);
  }

  public RegionSizeStats plus(RegionSizeStats other) {
    return new RegionSizeStats(
        bytes + other.bytes, keys + other.keys, deletes + other.deletes, garbage + other.garbage);
  }

  /** Returns the counts after ingesting a file. */
  public RegionSizeStats after(StagedFile file) {
    boolean counted = file.getFamily() == Family.WRITE || file.getFamily() == Family.RAW;
    return new RegionSizeStats(
        bytes + file.getBytes(),
        keys + (counted ? file.getPairs() : 0),
        deletes + file.getDeletes(),
        garbage + (file.getFamily() == Family.WRITE ? file.getPairs() : 0));
  }

  /** Returns the counts after applying {@code operation}. */
  public RegionSizeStats after(WriteBatch.Operation operation) {
    ColumnFamily family = operation.family();
    if (family == ColumnFamily.LOCK) {
      return this;
    }
    boolean counted = family == ColumnFamily.WRITE || family.isRaw();
    if (operation instanceof WriteBatch.Put put) {
      boolean delete =
          family == ColumnFamily.WRITE && put.value().length > 0 && put.value()[0] == WRITE_DELETE;
      return new RegionSizeStats(
          bytes + put.key().length + put.value().length,
          keys + (counted ? 1 : 0),
          deletes + (delete ? 1 : 0),
          garbage + (family == ColumnFamily.WRITE ? 1 : 0));
    }
    if (operation instanceof WriteBatch.Delete removal) {
      return new RegionSizeStats(
          bytes - removal.key().length, keys - (counted ? 1 : 0), deletes, garbage);
    }
    return this;
  }
}

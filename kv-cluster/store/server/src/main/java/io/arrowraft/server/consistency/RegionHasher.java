package io.arrowraft.server.consistency;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.ApplyState;
import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.proto.store.RegionState;
import io.arrowraft.server.region.RegionErrors;
import io.arrowraft.server.region.RegionHash;
import io.arrowraft.server.state.DataFamilies;
import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.Engine;
import io.arrowraft.storage.engine.EngineIterator;
import io.arrowraft.storage.engine.EngineSnapshot;
import io.arrowraft.storage.engine.IterateOptions;
import java.util.Iterator;
import java.util.Optional;

/**
 * Hashes a region's data so that replicas can be compared, either in one call or incrementally.
 * Uses 64-bit FNV-1a over the lengths and bytes of keys and values.
 */
public final class RegionHasher implements AutoCloseable {
  private static final long OFFSET_BASIS = 0xcbf29ce484222325L;
  private static final long PRIME = 0x100000001b3L;

  private final EngineSnapshot data;
  private final Region region;
  private final long appliedIndex;
  private final Iterator<ColumnFamily> families = DataFamilies.all().iterator();
  private EngineIterator pairs;
  private long hash = OFFSET_BASIS;
  private long keys;
  private long bytes;

  private RegionHasher(EngineSnapshot data, Region region, long appliedIndex) {
    this.data = data;
    this.region = region;
    this.appliedIndex = appliedIndex;
  }

  /**
   * Hashes the current data of a region.
   *
   * @throws io.arrowraft.server.region.RegionErrorException if the store has no replica of the
   *     region with data
   */
  public static RegionHash hash(Engine engine, long regionId) {
    try (EngineSnapshot data = engine.snapshot()) {
      return hash(data, regionId);
    }
  }

  /**
   * Hashes a region's data in an engine snapshot.
   *
   * @throws io.arrowraft.server.region.RegionErrorException if the snapshot has no replica of the
   *     region with data
   */
  public static RegionHash hash(EngineSnapshot data, long regionId) {
    try (RegionHasher hasher = open(data, regionId)) {
      while (hasher.step(Long.MAX_VALUE)) {
        continue;
      }
      return hasher.result();
    }
  }

  /**
   * Starts hashing a region in an engine snapshot, which must outlive the hasher.
   *
   * @throws io.arrowraft.server.region.RegionErrorException if the snapshot has no replica of the
   *     region with data
   */
  public static RegionHasher open(EngineSnapshot data, long regionId) {
    Optional<RegionState> state = RegionRecords.regionState(data, regionId);
    Optional<ApplyState> applied = RegionRecords.applyState(data, regionId);
    if (state.isEmpty() || state.get().getPhase() != RegionPhase.NORMAL || applied.isEmpty()) {
      throw RegionErrors.regionNotFound(regionId);
    }
    return new RegionHasher(data, state.get().getRegion(), applied.get().getAppliedIndex());
  }

  /**
   * Hashes the next piece of the region.
   *
   * @param bytesMax size of the piece; hashing stops after the key-value pair that reaches it
   * @return whether more data may remain
   */
  public boolean step(long bytesMax) {
    long begun = bytes;
    while (bytes - begun < bytesMax) {
      if (pairs != null && pairs.valid()) {
        addBytes(pairs.key());
        addBytes(pairs.value());
        keys++;
        pairs.next();
      } else if (!nextFamily()) {
        return false;
      }
    }
    return true;
  }

  private boolean nextFamily() {
    close();
    if (!families.hasNext()) {
      return false;
    }
    ColumnFamily family = families.next();
    IterateOptions range =
        IterateOptions.range(region.getStartKey().toByteArray(), region.getEndKey().toByteArray())
            .withoutFillingCache();
    pairs = data.iterator(family, range);
    // Earlier releases lack the column families after RAW. Skip these while they are empty, so that
    // hashes match across releases.
    if (pairs.seekToFirst() || family.ordinal() <= ColumnFamily.RAW.ordinal()) {
      addInt(family.ordinal());
    }
    return true;
  }

  /** Returns the number of key and value bytes hashed so far. */
  public long bytes() {
    return bytes;
  }

  /** Returns the hash. Call after {@link #step} has returned false. */
  public RegionHash result() {
    return new RegionHash(region, appliedIndex, hash, keys);
  }

  /** Closes the iterator over the snapshot. Idempotent. */
  @Override
  public void close() {
    if (pairs != null) {
      pairs.close();
      pairs = null;
    }
  }

  private void addBytes(byte[] added) {
    addInt(added.length);
    for (byte b : added) {
      addByte(b);
    }
    bytes += added.length;
  }

  private void addInt(int value) {
    for (int shift = 24; shift >= 0; shift -= 8) {
      addByte((byte) (value >>> shift));
    }
  }

  private void addByte(byte b) {
    hash = (hash ^ (b & 0xFF)) * PRIME;
  }
}

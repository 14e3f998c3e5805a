package io.arrowraft.server.region;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.storage.engine.EngineSnapshot;
import java.util.Objects;
import java.util.function.LongSupplier;

/**
 * A snapshot of a store's engine, together with the region for which it was taken.
 *
 * @param region the region's range and epoch as of this snapshot
 * @param term the leader term in which the snapshot was confirmed, which a write computed from it
 *     must specify; for a replica read, the replica's term
 * @param applied supplies the region's applied index in this snapshot
 * @param data the engine snapshot, which covers the whole store
 * @param load receives read statistics
 * @param safePoint the GC safe point; versions below it may be missing
 * @param responseMemory reserves memory for the response before it is built
 */
public record RegionSnapshot(
    Region region,
    long term,
    LongSupplier applied,
    EngineSnapshot data,
    RegionLoad load,
    long safePoint,
    ResponseMemory responseMemory)
    implements AutoCloseable {
  public RegionSnapshot {
    Objects.requireNonNull(region, "region");
    Objects.requireNonNull(applied, "applied");
    Objects.requireNonNull(data, "data");
    Objects.requireNonNull(load, "load");
    Objects.requireNonNull(responseMemory, "answer");
  }

  /** Creates a snapshot that does not track response memory. */
  public RegionSnapshot(
      Region region,
      long term,
      LongSupplier applied,
      EngineSnapshot data,
      RegionLoad load,
      long safePoint) {
    this(region, term, applied, data, load, safePoint, ResponseMemory.UNCOUNTED);
  }

  /** Creates a snapshot whose reads are not counted in the region's load. */
  public RegionSnapshot(Region region, long term, long appliedIndex, EngineSnapshot data) {
    this(region, term, () -> appliedIndex, data, new RegionLoad(), 0);
  }

  /** Returns a copy that reserves response memory in {@code counted}. */
  public RegionSnapshot withResponseMemory(ResponseMemory counted) {
    return new RegionSnapshot(region, term, applied, data, load, safePoint, counted);
  }

  /** Returns a copy that reads through another view of the same data. */
  public RegionSnapshot withData(EngineSnapshot view) {
    return new RegionSnapshot(region, term, applied, view, load, safePoint, responseMemory);
  }

  /** Returns the region's applied index in this snapshot. The snapshot must be open. */
  public long appliedIndex() {
    return applied.getAsLong();
  }

  /**
   * Rejects a read whose versions may already have been garbage-collected.
   *
   * @throws SafePointPassedException if garbage collection has passed the timestamp
   */
  public void requireReadable(long readTs) {
    if (Long.compareUnsigned(readTs, safePoint) < 0) {
      throw new SafePointPassedException("The read at", readTs, safePoint);
    }
  }

  /**
   * Rejects a transaction whose rollback records, or the records that it would conflict with, may
   * already have been garbage-collected.
   *
   * @throws SafePointPassedException if garbage collection has passed the start timestamp
   */
  public void requireWritable(long startTs) {
    if (safePoint != 0 && Long.compareUnsigned(startTs, safePoint) <= 0) {
      throw new SafePointPassedException("The transaction started at", startTs, safePoint);
    }
  }

  /** Releases the snapshot. Idempotent. */
  @Override
  public void close() {
    data.close();
  }
}

package io.arrowraft.server.columnar;

import io.arrowraft.coprocessor.columnar.delta.Overlay;
import io.arrowraft.coprocessor.columnar.directory.Chunk;
import io.arrowraft.coprocessor.columnar.directory.ChunkDirectory;
import io.arrowraft.coprocessor.columnar.directory.ChunkPart;
import io.arrowraft.coprocessor.engine.memory.MemoryAccount;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.coprocessor.plan.TableScan;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.ListChunksRequest;
import io.arrowraft.proto.store.ListChunksResponse;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.server.region.RegionView;
import io.arrowraft.server.stream.ChangeStreams;
import io.arrowraft.server.stream.StreamPosition;
import io.arrowraft.server.txn.RegionBounds;
import io.arrowraft.storage.engine.Engine;
import io.arrowraft.storage.mvcc.ReadView;
import io.arrowraft.table.row.TableKeys;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * The interface between plans and a store's columnar tier. An import, a policy or a scan of rows
 * starts a background build of a table's column chunks; later scans read the chunks. Thread-safe.
 */
public final class ColumnarTier {
  /**
   * Dependencies of the tier.
   *
   * @param engine the store's data engine
   * @param background runs background work, one task at a time
   * @param acceptsWrites returns false while the engine is short of space or overloaded, which
   *     pauses builds
   */
  public record Wiring(
      Engine engine,
      ChunkFiles files,
      ChangeStreams streams,
      ChunkHandover handover,
      Executor background,
      EventLoop timers,
      TimeSource time,
      BooleanSupplier acceptsWrites,
      MeterRegistry meters) {}

  /** A consistent snapshot of a chunk's columns, in scan order, and its delta. */
  record Pinned(List<ChunkPart> columns, Overlay overlay) {}

  private final ColumnarConfig config;
  private final TimeSource time;
  private final ColumnarMeters meters;
  private final ChunkStore store;
  private final ColumnarWorker worker;
  private final FollowedRegions regions;

  /** Creates a tier. It has no chunks and builds none until {@link #start} is called. */
  public ColumnarTier(ColumnarConfig config, Wiring wiring) {
    this.config = config;
    this.time = wiring.time();
    this.meters = new ColumnarMeters(wiring.meters());
    this.store = new ChunkStore(wiring.files(), config.cacheBytesMax(), meters);
    this.worker = new ColumnarWorker(config, wiring, store, meters);
    this.regions = worker.regions();
    meters.watch(regions, store);
  }

  /** Loads the stored chunks in the background. Call after the replicas have started. */
  public void start() {
    worker.start();
  }

  /** Stops background work and writes checkpoints for the next start. May block on disk I/O. */
  public void stop() {
    worker.stop();
  }

  /**
   * Starts to build the chunks that a removed replica of the region had. May wait for the delta
   * feed.
   *
   * @return false if this replica has no data yet, or has been removed too
   */
  public boolean takeOver(Region replica, TableScan scan) {
    if (!ColumnarPlans.readsStoredColumns(scan)) {
      return true;
    }
    synchronized (regions) {
      regions.requestBackgroundBuild(
          replica, scan.tableId(), ColumnarPlans.columnsOf(scan), time.nanos());
      worker.wakeUp(replica.getId());
      return regions.find(replica.getId()).isPresent();
    }
  }

  /** Applies policies in the background. */
  void apply(ChunkPolicies policies) {
    worker.apply(policies);
  }

  /**
   * Returns the number of a plan's table's rows in this replica's chunks, if another replica may
   * serve the plan better. Returns empty if the chunks are complete, or the plan does not benefit
   * from chunks.
   *
   * @param range the plan's first range of unencoded keys
   */
  OptionalLong rowsIfIncomplete(
      PlanRequest request, ReadView view, RegionView replica, KeyRange range) {
    long tableId = request.plan().scan().tableId();
    Optional<KeyRange> rows =
        ChunkDirectory.plainPart(
            TableKeys.tableRange(tableId), RegionBounds.of(replica.region()).range());
    if (replica.approximateKeys() < config.scanRowsMin()
        || ColumnarRead.isPoint(range)
        || !ColumnarPlans.mayUseChunks(request, view)
        || rows.flatMap(range::intersection).isEmpty()
        || regions.isDisabled(tableId)) {
      return OptionalLong.empty();
    }
    List<Chunk> chunks;
    synchronized (regions) {
      chunks =
          regions.find(replica.region().getId()).map(at -> at.directory.chunks()).orElse(List.of());
    }
    long count = 0;
    Bytes covered = rows.get().start();
    for (Chunk chunk : chunks) {
      count += chunk.header().tableId() == tableId ? chunk.header().rows() : 0;
      covered = chunk.range().contains(covered) ? chunk.range().end() : covered;
    }
    return rows.get().contains(covered) ? OptionalLong.of(count) : OptionalLong.empty();
  }

  /**
   * Opens a read for a plan.
   *
   * @param snapshot must be readable at the view's timestamp and stay open until the read is closed
   * @return the read, or empty if the plan cannot use chunks
   */
  public Optional<ColumnarRead> read(
      PlanRequest request, RegionSnapshot snapshot, ReadView view, MemoryAccount memory) {
    return ColumnarPlans.mayUseChunks(request, view)
        ? Optional.of(new ColumnarRead(this, request, snapshot, view, memory))
        : Optional.empty();
  }

  /**
   * Summarizes the chunks. May wait for the delta feed.
   *
   * @param appliedIndexes the applied index of each replica, by region id
   */
  public ListChunksResponse list(ListChunksRequest request, Map<Long, Long> appliedIndexes) {
    return ChunkListing.of(regions, request, appliedIndexes);
  }

  ColumnarConfig config() {
    return config;
  }

  ChunkStore store() {
    return store;
  }

  ColumnarMeters meters() {
    return meters;
  }

  /**
   * Returns the first chunk in a range. Only its header and keys may be accessed until it is
   * pinned.
   */
  Optional<Chunk> firstIn(long regionId, KeyRange range) {
    synchronized (regions) {
      return regions.find(regionId).flatMap(region -> region.directory.firstIn(range));
    }
  }

  /**
   * Pins a chunk's columns and delta for a read. Returns empty if the chunk cannot serve the read.
   */
  Optional<Pinned> pin(
      Chunk chunk, Region viewed, long appliedIndex, List<ScanColumn> columns, long readTs) {
    synchronized (regions) {
      boolean fresh =
          regions
              .find(viewed.getId())
              .filter(region -> regions.catchUp(region, viewed, appliedIndex))
              .filter(region -> region.directory.contains(chunk))
              .isPresent();
      if (!fresh || !chunk.canServe(columns, readTs, appliedIndex)) {
        return Optional.empty();
      }
      chunk.onRead(readTs, time.nanos());
      return Optional.of(
          new Pinned(columns.stream().map(chunk.columns()::get).toList(), chunk.delta().overlay()));
    }
  }

  /** Drops a chunk that has an unreadable part. */
  void dropUnreadable(long regionId, Chunk chunk) {
    synchronized (regions) {
      regions.find(regionId).ifPresent(region -> region.directory.drop(chunk));
    }
  }

  /**
   * Records a scan that was large enough to benefit from column chunks, and schedules a build of
   * the table's missing chunks and columns in the region.
   */
  void requestBuild(Region viewed, long appliedIndex, TableScan scan, long readTs) {
    long tableId = scan.tableId();
    synchronized (regions) {
      if (regions.isDisabled(tableId)) {
        return;
      }
      FollowedRegion region =
          regions
              .find(viewed.getId())
              .orElseGet(
                  () ->
                      regions.follow(
                          new StreamPosition(
                              viewed.getId(),
                              appliedIndex,
                              viewed.getRegionEpoch().getVersion(),
                              false)));
      region.directory.requestColumns(tableId, ColumnarPlans.columnsOf(scan), time.nanos());
      if (region.nextStep(tableId, TableKeys.tableRange(tableId), viewed).isPresent()) {
        region.requestBuild(tableId, readTs);
        worker.wakeUp(region.id);
      }
    }
  }
}

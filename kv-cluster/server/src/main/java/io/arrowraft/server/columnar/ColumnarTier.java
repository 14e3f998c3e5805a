package io.arrowraft.server.columnar;

import io.arrowraft.coprocessor.columnar.delta.Overlay;
import io.arrowraft.coprocessor.columnar.directory.Chunk;
import io.arrowraft.coprocessor.columnar.directory.Part;
import io.arrowraft.coprocessor.engine.memory.MemoryAccount;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.coprocessor.plan.TableScan;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.server.stream.ChangeStreams;
import io.arrowraft.server.stream.StreamPosition;
import io.arrowraft.storage.engine.Engine;
import io.arrowraft.storage.mvcc.ReadView;
import io.arrowraft.table.TableKeys;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * The columnar tier of one store, as plans see it. A table gets chunks by being scanned: the first
 * plan reads rows, and has its columns built in the background. Safe for use by any thread.
 */
public final class ColumnarTier {
  /**
   * What the tier is built from.
   *
   * @param engine the store's data
   * @param background is given one task at a time
   * @param takesWrites false while the engine lacks space or is behind; nothing is built then
   */
  public record Wiring(
      Engine engine,
      ChunkFiles files,
      ChangeStreams streams,
      Executor background,
      EventLoop timers,
      TimeSource time,
      BooleanSupplier takesWrites,
      MeterRegistry meters) {}

  /** A chunk's columns in the order of a scan, and its delta, as they were at one moment. */
  record Pinned(List<Part> columns, Overlay overlay) {}

  private final ColumnarConfig config;
  private final TimeSource time;
  private final ColumnarMeters meters;
  private final ChunkStore store;
  private final ColumnarWorker worker;
  private final FollowedRegions regions;

  /** A tier that has no chunks and builds none before {@link #start}. */
  public ColumnarTier(ColumnarConfig config, Wiring wiring) {
    this.config = config;
    this.time = wiring.time();
    this.meters = new ColumnarMeters(wiring.meters());
    this.store = new ChunkStore(wiring.files(), config.cacheBytesMax(), meters);
    this.worker = new ColumnarWorker(config, wiring, store, meters);
    this.regions = worker.regions();
    meters.watch(regions, store);
  }

  /** Takes up the stored chunks, in the background. Comes after the replicas have started. */
  public void start() {
    worker.start();
  }

  /** Ends the background work, and stores what the next start needs. May wait for the disk. */
  public void stop() {
    worker.stop();
  }

  /**
   * Begins a plan's read.
   *
   * @param snapshot readable at the view's timestamp, and open until the read is closed
   * @return empty if the plan is one for the rows alone
   */
  public Optional<ColumnarRead> read(
      PlanRequest request, RegionSnapshot snapshot, ReadView view, MemoryAccount memory) {
    return ColumnarPlans.mayUseChunks(request, view)
        ? Optional.of(new ColumnarRead(this, request.plan(), snapshot, view, memory))
        : Optional.empty();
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

  /** The first chunk in a range; only its header and keys may be looked at before it is pinned. */
  Optional<Chunk> firstIn(long regionId, KeyRange range) {
    synchronized (regions) {
      return regions.find(regionId).flatMap(region -> region.directory.firstIn(range));
    }
  }

  /** Empty if the chunk cannot answer this read. */
  Optional<Pinned> pin(
      Chunk chunk, Region viewed, long appliedIndex, List<ScanColumn> columns, long readTs) {
    synchronized (regions) {
      boolean fresh =
          regions
              .find(viewed.getId())
              .filter(region -> regions.catchUp(region, viewed, appliedIndex))
              .filter(region -> region.directory.holds(chunk))
              .isPresent();
      if (!fresh || !chunk.serves(columns, readTs, appliedIndex)) {
        return Optional.empty();
      }
      chunk.onRead(readTs, time.nanos());
      return Optional.of(
          new Pinned(columns.stream().map(chunk.columns()::get).toList(), chunk.delta().overlay()));
    }
  }

  /** Drops a chunk of which a part cannot be read. */
  void lost(long regionId, Chunk chunk) {
    synchronized (regions) {
      regions.find(regionId).ifPresent(region -> region.directory.drop(chunk));
    }
  }

  /** Notes a scan that was worth chunks, and has built what its table lacks in the region. */
  void want(Region viewed, long appliedIndex, TableScan scan, long readTs) {
    long tableId = scan.tableId();
    synchronized (regions) {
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
      region.directory.want(tableId, scan.columns(), time.nanos());
      if (region.nextStep(tableId, TableKeys.tableRange(tableId), viewed).isPresent()) {
        region.demand(tableId, readTs);
        worker.wakeUp(region.id);
      }
    }
  }
}

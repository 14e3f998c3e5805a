package io.arrowraft.server.coprocessor;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.coprocessor.engine.ExecutionLimits;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.coprocessor.plan.TableScan;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.proto.coprocessor.Response;
import io.arrowraft.server.columnar.ColumnarConfig;
import io.arrowraft.server.columnar.ColumnarTier;
import io.arrowraft.server.columnar.MemoryChunkFiles;
import io.arrowraft.server.flow.FlowController;
import io.arrowraft.server.flow.FlowLimits;
import io.arrowraft.server.flow.StoreMemoryPool;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.server.service.CoprocessorFixture;
import io.arrowraft.server.stream.StreamFixture;
import io.arrowraft.server.txn.RegionBounds;
import io.arrowraft.server.txn.ScanBuffers;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.WriteBatch;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.mvcc.LockType;
import io.arrowraft.storage.mvcc.MvccKeys;
import io.arrowraft.storage.mvcc.ReadView;
import io.arrowraft.storage.mvcc.ScanOptions;
import io.arrowraft.storage.mvcc.Write;
import io.arrowraft.storage.mvcc.WriteType;
import io.arrowraft.table.ColumnSource;
import io.arrowraft.table.DataType;
import io.arrowraft.table.row.RowWriter;
import io.arrowraft.table.row.TableKeys;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;

/**
 * Test fixture for the columnar tier: one table in a store with real region appliers, change
 * streams and plan cursors. The test controls when background work runs. Each row has a number in
 * column 2 and the negated number in column 3.
 */
final class ColumnarFixture {
  static final long TABLE = 42;
  static final KeyRange ALL = TableKeys.tableRange(TABLE);
  static final ColumnarConfig SMALL =
      ColumnarConfig.defaults().withChunkRowsMax(100).withScanRowsMin(32);

  final StreamFixture store = new StreamFixture();

  /** Region ids of the table, keyed by the region's first row. */
  final NavigableMap<Long, Long> regions = new TreeMap<>(Map.of(Long.MIN_VALUE, 1L));

  private final ColumnarConfig config;
  private final ScanBuffers buffers = new ScanBuffers(1 << 20, 1);
  private final StoreMemoryPool memoryPool =
      new FlowController(FlowLimits.defaults(), new ManualLoop(), new SimpleMeterRegistry())
          .memory();
  private SimpleMeterRegistry meters;
  private long nextRegionId = 100;
  MemoryChunkFiles files = new MemoryChunkFiles();
  ManualLoop loop;
  ColumnarTier tier;
  PlanCursor.Cost lastCost;
  List<Bytes> lastSplitKeys;
  MvccRowSource.Limits limits = new MvccRowSource.Limits(Long.MAX_VALUE, Long.MAX_VALUE);

  /** Runs once, after the next chunk build has taken its snapshot. */
  Runnable duringBuild = () -> {};

  /**
   * The result of running a plan.
   *
   * @param covered maps the end key of each range reported as covered to the number of values
   *     returned up to that point
   */
  record PlanReadResult(
      List<Long> values, Map<Bytes, Integer> covered, Optional<Bytes> locked, long fromChunks) {}

  ColumnarFixture(ColumnarConfig config) {
    this.config = config;
    start();
  }

  /**
   * Creates a table whose chunks are already built. Rows 0, 10, ..., 2990 each hold their row
   * number, committed at timestamp 20.
   */
  static ColumnarFixture warm(ColumnarConfig config) {
    ColumnarFixture table = new ColumnarFixture(config);
    table.load(300);
    table.warmUp(scan(2), 30);
    return table;
  }

  private void start() {
    loop = new ManualLoop();
    meters = new SimpleMeterRegistry();
    tier =
        new ColumnarTier(
            config,
            new ColumnarTier.Wiring(
                store.engine,
                files,
                store.streams,
                (region, tables) -> {},
                loop,
                loop,
                loop,
                this::onBuild,
                meters));
    tier.start();
    loop.advance(Duration.ZERO);
  }

  private boolean onBuild() {
    Runnable once = duringBuild;
    duringBuild = () -> {};
    once.run();
    return true;
  }

  /** Simulates a restart without a final checkpoint. */
  void restart() {
    store.engine.sync();
    powerCut();
  }

  /** Simulates a power loss, which discards unsynced writes. */
  void powerCut() {
    store.crash();
    start();
  }

  /** Advances time far enough for builds to finish, but not far enough to trigger a checkpoint. */
  void finishBuilds() {
    loop.advance(Duration.ofMillis(100));
  }

  void checkpoint() {
    loop.advance(config.checkpointInterval().multipliedBy(3));
  }

  void warmUp(PlanRequest plan, long readTs) {
    read(plan, readTs);
    finishBuilds();
  }

  long meter(String noun, String... tags) {
    return (long)
        meters
            .get("arrowraft_columnar_" + noun)
            .tags(tags)
            .meter()
            .measure()
            .iterator()
            .next()
            .getValue();
  }

  static Bytes key(long row) {
    return Bytes.wrap(TableKeys.rowKey(TABLE, row));
  }

  static byte[] stored(long row, long timestamp) {
    return MvccKeys.withTimestamp(Memcomparable.encode(key(row)), timestamp);
  }

  static Bytes value(long number, int padding) {
    return Bytes.wrap(
        new RowWriter()
            .reset()
            .setLong(2, number)
            .setLong(3, -number)
            .setString(4, "x".repeat(padding))
            .toByteArray());
  }

  static Write write(WriteType type, long commitTs, Bytes value) {
    return new Write(type, commitTs - 1, value, false, OptionalLong.empty(), 0, Bytes.EMPTY);
  }

  static WriteBatch.Put record(long row, long commitTs, Write write) {
    return new WriteBatch.Put(ColumnFamily.WRITE, stored(row, commitTs), write.encode());
  }

  static WriteBatch.Put version(long row, long number, long commitTs) {
    return record(row, commitTs, write(WriteType.PUT, commitTs, value(number, 0)));
  }

  void apply(long row, WriteBatch.Operation mutation) {
    store.write(regions.floorEntry(row).getValue(), mutation);
  }

  void load(int rows) {
    store.write(
        1,
        LongStream.range(0, rows)
            .mapToObj(i -> version(10 * i, 10 * i, 20))
            .toArray(WriteBatch.Operation[]::new));
  }

  void put(long row, long number, long commitTs) {
    apply(row, version(row, number, commitTs));
  }

  void putLong(long row, long number, long commitTs, int bytes) {
    apply(
        row,
        new WriteBatch.Put(
            ColumnFamily.DEFAULT, stored(row, commitTs - 1), value(number, bytes).toByteArray()));
    apply(row, record(row, commitTs, write(WriteType.PUT, commitTs, null)));
  }

  void delete(long row, long commitTs) {
    apply(row, record(row, commitTs, write(WriteType.DELETE, commitTs, null)));
  }

  /** Removes a version, as garbage collection does. */
  void collect(long row, long commitTs) {
    apply(row, new WriteBatch.Delete(ColumnFamily.WRITE, stored(row, commitTs)));
  }

  void lock(long row, long number, long startTs) {
    Lock lock = Lock.twoPhase(LockType.PUT, key(0), startTs, 3_000, value(number, 0), 1, 0);
    apply(
        row, new WriteBatch.Put(ColumnFamily.LOCK, Memcomparable.encode(key(row)), lock.encode()));
  }

  /** Deletes rows {@code [from, to)} of the last region with a range deletion. */
  void deleteRange(long from, long to) {
    store.write(
        1,
        new WriteBatch.DeleteRange(
            ColumnFamily.WRITE, Memcomparable.encode(key(from)), Memcomparable.encode(key(to))));
  }

  /** Splits the last region. */
  void split(long row) {
    store.split(Memcomparable.encode(key(row)), nextRegionId);
    regions.put(regions.lastKey(), nextRegionId++);
    regions.put(row, 1L);
  }

  /** Merges the last two regions. */
  void merge() {
    regions.pollLastEntry();
    store.merge(regions.put(regions.lastKey(), 1L));
  }

  static PlanRequest scan(long columnId) {
    return scan(new ScanColumn(columnId, DataType.BIGINT, ColumnSource.VALUE, Optional.empty()));
  }

  static PlanRequest scan(ScanColumn column) {
    return PlanRequest.of(Plan.of(new TableScan(TABLE, List.of(column), false)));
  }

  static PlanRequest scanThen(long columnId, PlanStep step) {
    return PlanRequest.of(scan(columnId).plan().then(step));
  }

  /**
   * Returns a plan that computes the distinct values of a column and therefore does not need its
   * input in key order.
   */
  static PlanRequest distinct(long columnId) {
    return scanThen(
        columnId,
        new PlanStep.PartialAggregation(List.of(Expression.column(0, DataType.BIGINT)), List.of()));
  }

  /** Scans column 2 and asserts that the result is the same with and without column chunks. */
  PlanReadResult readAndVerify(long readTs) {
    return readAndVerify(scan(2), ReadView.at(readTs));
  }

  PlanReadResult readAndVerify(PlanRequest plan, ReadView view) {
    PlanReadResult result = read(plan, view, ALL);
    PlanReadResult ofRows = read(plan.withRowsOnly(true), view, ALL);
    assertThat(ofRows.fromChunks()).isZero();
    assertThat(result.values()).isEqualTo(ofRows.values());
    assertThat(result.locked()).isEqualTo(ofRows.locked());
    return result;
  }

  PlanReadResult read(PlanRequest plan, long readTs) {
    return read(plan, ReadView.at(readTs), ALL);
  }

  /** Runs the plan on every region and concatenates the results. */
  PlanReadResult read(PlanRequest plan, ReadView view, KeyRange... ranges) {
    List<Long> values = new ArrayList<>();
    Map<Bytes, Integer> covered = new TreeMap<>();
    Optional<Bytes> locked = Optional.empty();
    long fromChunks = 0;
    for (long regionId : regions.values()) {
      PlanReadResult part = read(store.view(regionId), plan, view, ranges);
      part.covered().forEach((end, count) -> covered.put(end, values.size() + count));
      values.addAll(part.values());
      locked = locked.or(part::locked);
      fromChunks += part.fromChunks();
    }
    return new PlanReadResult(values, covered, locked, fromChunks);
  }

  /** Runs the plan on one region and closes the snapshot. */
  PlanReadResult read(
      RegionSnapshot snapshot, PlanRequest plan, ReadView view, KeyRange... wanted) {
    PlanRanges ranges = new PlanRanges(List.of(wanted));
    ScanOptions options = ScanOptions.forward(view).withReverse(plan.plan().scan().descending());
    try (snapshot;
        PlanMemory memory = new PlanMemory(memoryPool.open());
        BufferAllocator allocator = new RootAllocator()) {
      MvccRowSource source =
          new MvccRowSource(
              snapshot.data(),
              RegionBounds.of(snapshot.region()).range(),
              ranges,
              options,
              buffers,
              memory,
              limits);
      tier.read(plan, snapshot, view, memory).ifPresent(source::useChunks);
      try (PlanCursor cursor =
          new EnginePlanCursor(
              plan,
              ranges,
              source,
              allocator,
              ExecutionLimits.DEFAULT,
              memory,
              /* joins= */ new JoinTables(memoryPool, null).new Lease())) {
        PlanReadResult result = drain(cursor);
        lastCost = cursor.cost();
        lastSplitKeys = cursor.splitKeys(/* partsMax= */ 3);
        return result;
      }
    }
  }

  private static PlanReadResult drain(PlanCursor cursor) {
    List<Long> values = new ArrayList<>();
    Map<Bytes, Integer> covered = new TreeMap<>();
    while (true) {
      PlanCursor.StepResult piece = cursor.next();
      if (piece instanceof PlanCursor.StepResult.Batch batch) {
        values.addAll(
            CoprocessorFixture.values(
                List.of(Response.newBuilder().setData(batch.data()).build())));
      } else if (piece instanceof PlanCursor.StepResult.Confirmed settled) {
        covered.put(Bytes.wrap(settled.covered().getEnd().toByteArray()), values.size());
      } else if (piece instanceof PlanCursor.StepResult.Locked locked) {
        return new PlanReadResult(
            values, covered, Optional.of(locked.lock().key()), cursor.cost().rowsFromChunks());
      } else if (piece instanceof PlanCursor.StepResult.End end) {
        covered.put(Bytes.wrap(end.covered().getEnd().toByteArray()), values.size());
        return new PlanReadResult(
            values, covered, Optional.empty(), cursor.cost().rowsFromChunks());
      }
    }
  }
}

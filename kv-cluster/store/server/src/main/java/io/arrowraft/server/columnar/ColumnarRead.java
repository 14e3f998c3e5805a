package io.arrowraft.server.columnar;

import io.arrowraft.coprocessor.columnar.chunk.PackedColumn;
import io.arrowraft.coprocessor.columnar.chunk.PackedKeys;
import io.arrowraft.coprocessor.columnar.delta.OverlayScan;
import io.arrowraft.coprocessor.columnar.delta.RowStoreView;
import io.arrowraft.coprocessor.columnar.directory.Chunk;
import io.arrowraft.coprocessor.columnar.directory.ChunkPart;
import io.arrowraft.coprocessor.engine.memory.MemoryAccount;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.server.txn.RegionBounds;
import io.arrowraft.storage.mvcc.LockedKey;
import io.arrowraft.storage.mvcc.MvccReader;
import io.arrowraft.storage.mvcc.ReadView;
import io.arrowraft.table.row.TableKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Reads a region's column chunks for one plan. Divides the plan's ranges into subranges, each read
 * either from a chunk or from row storage, and holds one chunk at a time. A key whose lock affects
 * the read forms a separate subrange in row storage, where the scan either stops at the lock or
 * reads through it. Not thread-safe.
 */
public final class ColumnarRead {
  /**
   * Maximum number of locks per chunk. After more locks, the rest of the chunk's range is read from
   * row storage.
   */
  private static final int LOCKS_PER_CHUNK_MAX = 32;

  /**
   * A prefix of a range that is read from a single source.
   *
   * @param scan the chunk scan, positioned at the start of the range; empty if the range is read
   *     from row storage
   */
  public record Subrange(KeyRange range, Optional<OverlayScan> scan) {
    /** Returns a subrange that is read from row storage instead of a column chunk. */
    public static Subrange ofRows(KeyRange range) {
      return new Subrange(range, Optional.empty());
    }
  }

  private final ColumnarTier tier;
  private final Plan plan;
  private final boolean buildsChunks;
  private final RegionSnapshot snapshot;
  private final ReadView view;
  private final MemoryAccount memory;
  private final MvccReader rows;

  /**
   * The snapshot's applied index, or -1 until first used. Loaded lazily, because point lookups
   * never need it.
   */
  private long appliedIndex = -1;

  /** The most recently opened chunk, or null. */
  private Chunk opened;

  private Optional<OverlayScan> scan = Optional.empty();
  private long heldBytes;
  private int locksEncountered;
  private boolean missedChunk;

  private long chunkRows;
  private long deltaRows;
  private long bytes;

  ColumnarRead(
      ColumnarTier tier,
      PlanRequest request,
      RegionSnapshot snapshot,
      ReadView view,
      MemoryAccount memory) {
    this.tier = tier;
    this.plan = request.plan();
    this.buildsChunks = request.buildsChunks();
    this.snapshot = snapshot;
    this.view = view;
    this.memory = memory;
    this.rows = new MvccReader(snapshot.data(), RegionBounds.of(snapshot.region()).range());
  }

  /**
   * Returns the first subrange of a range of unencoded keys. The previous subrange must have been
   * fully read.
   *
   * @param paged whether the scan may have to stop after any row
   */
  public Subrange firstOf(KeyRange range, boolean paged) {
    Optional<Chunk> first =
        isPoint(range) && !buildsChunks ? Optional.empty() : tier.firstIn(regionId(), range);
    if (first.isEmpty()) {
      return withoutChunk(range);
    }
    Chunk chunk = first.get();
    KeyRange part = range.within(chunk.range());
    if (!part.start().equals(range.start())) {
      return withoutChunk(new KeyRange(range.start(), part.start()));
    }
    if (!chunk.equals(opened)) {
      Optional<PackedKeys> keys =
          dropChunkIfMissing(chunk, tier.store().keys(chunk.keys()))
              .filter(found -> isWorthOpening(found, part));
      if (keys.isEmpty()) {
        return withoutChunk(part);
      }
      open(chunk, keys.get(), paged || !ColumnarPlans.acceptsAnyOrder(plan));
    }
    return scan.isEmpty() || locksEncountered > LOCKS_PER_CHUNK_MAX
        ? withoutChunk(part)
        : upToLock(part);
  }

  private Subrange withoutChunk(KeyRange range) {
    missedChunk = true;
    return Subrange.ofRows(range);
  }

  /**
   * Returns whether a read of this many rows took any from row storage for lack of a usable chunk.
   */
  public boolean lacksChunks(long allRows) {
    return missedChunk && allRows > rowsRead() && tier.config().diskBytesMax() > 0;
  }

  static boolean isPoint(KeyRange range) {
    int last = TableKeys.INT_HANDLE_KEY_LENGTH - 1;
    Bytes start = range.start();
    Bytes end = range.end();
    boolean oneHandle =
        start.length() == last + 1
            && end.length() == last + 1
            && Arrays.mismatch(start.unsafeArray(), end.unsafeArray()) == last
            && (byte) (start.at(last) + 1) == end.at(last);
    return oneHandle || end.equals(start.next());
  }

  private boolean isWorthOpening(PackedKeys keys, KeyRange part) {
    return buildsChunks
        || OverlayScan.rowsIn(keys, part) >= Math.min(keys.rows(), tier.config().rangeRowsMin());
  }

  private void open(Chunk chunk, PackedKeys keys, boolean keyOrder) {
    release();
    opened = chunk;
    locksEncountered = 0;
    RowStoreView store = new RowStoreView(view.readTs(), appliedIndex(), this::lookUp);
    scan =
        tier.pin(
                chunk,
                snapshot.region(),
                appliedIndex(),
                ColumnarPlans.columnsOf(plan.scan()),
                view.readTs())
            .filter(this::reserve)
            .flatMap(
                pinned ->
                    dropChunkIfMissing(chunk, load(pinned.columns()))
                        .map(
                            columns ->
                                new OverlayScan(keys, columns, pinned.overlay(), store, keyOrder)));
  }

  /**
   * Reserves memory for the chunk, because a slow reader may still hold parts that the cache has
   * evicted.
   */
  private boolean reserve(ColumnarTier.Pinned pinned) {
    long wanted =
        opened.keys().bytes() + pinned.columns().stream().mapToLong(ChunkPart::bytes).sum();
    boolean granted = memory.tryGrow(wanted);
    heldBytes = granted ? wanted : 0;
    return granted;
  }

  private Optional<List<PackedColumn>> load(List<ChunkPart> parts) {
    List<PackedColumn> columns = new ArrayList<>();
    for (int i = 0; i < parts.size(); i++) {
      tier.store()
          .column(parts.get(i), plan.scan().columns().get(i).inChunk().type())
          .ifPresent(columns::add);
    }
    return columns.size() == parts.size() ? Optional.of(columns) : Optional.empty();
  }

  private <T> Optional<T> dropChunkIfMissing(Chunk chunk, Optional<T> loaded) {
    if (loaded.isEmpty()) {
      tier.dropUnreadable(regionId(), chunk);
    }
    return loaded;
  }

  private Subrange upToLock(KeyRange part) {
    // Check each lock as if it were a secondary lock, which is the stricter test.
    List<LockedKey> locks =
        rows.locks(
            Memcomparable.encode(part),
            1,
            lock -> view.checkLock(Bytes.EMPTY, lock) != ReadView.Verdict.IGNORE);
    KeyRange free = locks.isEmpty() ? part : new KeyRange(part.start(), locks.get(0).key());
    if (free.isEmpty()) {
      locksEncountered++;
      return Subrange.ofRows(KeyRange.point(part.start()));
    }
    scan.orElseThrow().seek(free);
    return new Subrange(free, scan);
  }

  private Optional<Bytes> lookUp(Bytes key) {
    return Optional.ofNullable(rows.put(key, view.readTs()))
        .map(put -> rows.value(key, put.write()));
  }

  /**
   * Estimates how many rows of the current chunk add up to {@code rowBytes} in the row format.
   * Returns at least 1.
   */
  public long rowsOf(long rowBytes) {
    long each = opened.header().rowBytes() / Math.max(1, opened.header().rows());
    return 1 + Math.max(0, rowBytes - 1) / Math.max(1, each);
  }

  /**
   * Records a batch read from the current subrange and returns its approximate size in the row
   * format.
   */
  public long count(OverlayScan.Fill fill) {
    int all = Math.max(1, opened.header().rows());
    chunkRows += fill.chunkRows();
    deltaRows += fill.deltaRows();
    bytes += fill.deltaBytes() + heldBytes * fill.chunkRows() / all;
    return fill.deltaBytes() + opened.header().rowBytes() * fill.chunkRows() / all;
  }

  /**
   * Returns the keys that divide the table's chunks in this region into at most this many parts, of
   * at least two chunks each.
   */
  public List<Bytes> splitKeys(int partsMax) {
    List<Bytes> starts = new ArrayList<>();
    KeyRange table = TableKeys.tableRange(plan.scan().tableId());
    Optional<Chunk> next = tier.firstIn(regionId(), table);
    while (next.isPresent()) {
      KeyRange chunk = next.get().range();
      starts.add(chunk.start());
      next =
          table
              .intersection(new KeyRange(chunk.end(), Bytes.EMPTY))
              .flatMap(beyond -> tier.firstIn(regionId(), beyond));
    }
    int parts = Math.min(partsMax, starts.size() / 2);
    return IntStream.range(1, parts)
        .mapToObj(part -> starts.get(part * starts.size() / parts))
        .toList();
  }

  /** Returns the number of rows read so far from chunks and their deltas. */
  public long rowsRead() {
    return chunkRows + deltaRows;
  }

  /** Returns the in-memory size of the rows read so far from chunks and their deltas. */
  public long bytesRead() {
    return bytes;
  }

  /**
   * Returns whether a read of this many rows and ranges is a scan that justifies building chunks.
   */
  public boolean justifiesChunks(long allRows, int ranges) {
    ColumnarConfig config = tier.config();
    return config.diskBytesMax() > 0
        && (buildsChunks
            || (allRows >= config.scanRowsMin() && allRows / ranges >= config.rangeRowsMin()));
  }

  /**
   * Closes the read. If it was a scan rather than a series of lookups, requests a build of any
   * missing chunks and columns.
   *
   * @param allRows number of rows that the plan read from all sources
   * @param ranges number of ranges in the request
   */
  public void close(long allRows, int ranges) {
    release();
    rows.close();
    tier.meters().chunkRows.increment(chunkRows);
    tier.meters().deltaRows.increment(deltaRows);
    tier.meters().storeRows.increment(allRows - rowsRead());
    if (justifiesChunks(allRows, ranges)) {
      tier.requestBuild(snapshot.region(), appliedIndex(), plan.scan(), view.readTs());
    }
  }

  private void release() {
    scan = Optional.empty();
    memory.shrink(heldBytes);
    heldBytes = 0;
  }

  private long regionId() {
    return snapshot.region().getId();
  }

  private long appliedIndex() {
    if (appliedIndex < 0) {
      appliedIndex = snapshot.appliedIndex();
    }
    return appliedIndex;
  }
}

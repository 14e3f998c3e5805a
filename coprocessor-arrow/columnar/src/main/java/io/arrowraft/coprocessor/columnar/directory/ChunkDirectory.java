package io.arrowraft.coprocessor.columnar.directory;

import io.arrowraft.coprocessor.columnar.delta.Change;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.coprocessor.plan.TableScan;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The chunks of one region, indexed by key, and the columns that plans have requested from the
 * region.
 */
public final class ChunkDirectory {
  /** Maximum number of columns built in one step. It limits memory usage for wide tables. */
  private static final int STEP_COLUMNS_MAX = 32;

  /**
   * Maximum memory in bytes for tracking requested columns. A limit is needed because any plan can
   * request a column with a new default value, which is then kept in memory.
   */
  private static final long REQUESTED_BYTES_MAX = 1 << 20;

  /**
   * Maximum number of requested columns that lead into variants. Their number is not limited by a
   * schema, because each query can name new paths.
   */
  private static final int VARIANT_COLUMNS_MAX = 256;

  private static final long REQUESTED_OVERHEAD_BYTES = 200;

  /** Estimated heap size of a column path, for each character of its printed form. */
  private static final long PATH_BYTES_PER_CHARACTER = 8;

  private record RequestedColumn(long tableId, ScanColumn column) {
    long bytes() {
      return REQUESTED_OVERHEAD_BYTES
          + PATH_BYTES_PER_CHARACTER * column.path().toString().length()
          + column.defaultValue().map(Expression.Literal::stringBytes).orElse(0);
    }
  }

  private final NavigableMap<Bytes, Chunk> byStart = new TreeMap<>();
  private final Map<RequestedColumn, Long> requestedAt = new LinkedHashMap<>();
  private final int chunkRowsMax;
  private final Consumer<Chunk> dropped;
  private long requestedBytes;

  /**
   * Creates an empty directory.
   *
   * @param dropped called for each dropped chunk, whose stored keys and columns are no longer
   *     needed
   */
  public ChunkDirectory(int chunkRowsMax, Consumer<Chunk> dropped) {
    this.chunkRowsMax = chunkRowsMax;
    this.dropped = dropped;
  }

  /** Returns a copy of the list of chunks, in key order. */
  public List<Chunk> chunks() {
    return List.copyOf(byStart.values());
  }

  public boolean isEmpty() {
    return byStart.isEmpty();
  }

  public boolean contains(Chunk chunk) {
    return chunk.equals(byStart.get(chunk.range().start()));
  }

  /** Returns the chunk whose range contains a key. */
  public Optional<Chunk> at(Bytes key) {
    return Optional.ofNullable(byStart.floorEntry(key))
        .map(Map.Entry::getValue)
        .filter(chunk -> chunk.range().contains(key));
  }

  /** Returns the first chunk that overlaps a range. */
  public Optional<Chunk> firstIn(KeyRange range) {
    return at(range.start())
        .or(() -> Optional.ofNullable(byStart.higherEntry(range.start())).map(Map.Entry::getValue))
        .filter(chunk -> !chunk.range().within(range).isEmpty());
  }

  /** Adds a chunk, dropping all chunks that overlap it. */
  public void put(Chunk chunk) {
    dropIf(other -> !other.range().within(chunk.range()).isEmpty());
    byStart.put(chunk.range().start(), chunk);
  }

  /** Adds a chunk that was built outside this directory and registers its columns as requested. */
  public void adopt(Chunk chunk) {
    put(chunk);
    requestColumns(chunk.header().tableId(), chunk.columns().keySet(), chunk.usedAt());
  }

  /** Moves the chunks that are fully contained in a range of encoded keys to another directory. */
  public void moveTo(ChunkDirectory other, KeyRange encoded) {
    for (Chunk chunk : chunks()) {
      if (isInside(chunk, encoded)) {
        byStart.remove(chunk.range().start());
        chunk.changeRegion();
        other.adopt(chunk);
      }
    }
  }

  /** Drops the chunks that are not fully contained in a range of encoded keys. */
  public void narrowTo(KeyRange encoded) {
    dropIf(chunk -> !isInside(chunk, encoded));
  }

  private static boolean isInside(Chunk chunk, KeyRange encoded) {
    return plainPart(chunk.range(), encoded).equals(Optional.of(chunk.range()));
  }

  /**
   * Intersects a bounded range of plain keys with a range of encoded keys, such as a region's
   * range. Returns the result as plain keys.
   */
  public static Optional<KeyRange> plainPart(KeyRange plain, KeyRange encoded) {
    return Memcomparable.encode(plain)
        .intersection(encoded)
        .map(
            both ->
                new KeyRange(
                    Memcomparable.lowerBound(both.start()), Memcomparable.lowerBound(both.end())))
        .filter(both -> !both.isEmpty());
  }

  /** Drops a chunk. Does nothing if it is not in this directory. */
  public void drop(Chunk chunk) {
    if (byStart.remove(chunk.range().start(), chunk)) {
      dropped.accept(chunk);
    }
  }

  public void dropIf(Predicate<Chunk> useless) {
    chunks().stream().filter(useless).forEach(this::drop);
  }

  public void clear() {
    chunks().forEach(this::drop);
  }

  /**
   * Adds a change to a chunk's delta. Drops the chunk if the delta has more changes than a full
   * chunk has rows.
   */
  public void change(Chunk chunk, Bytes key, Change change) {
    chunk.delta().add(key, change);
    if (chunk.delta().size() > chunkRowsMax) {
      drop(chunk);
    }
  }

  /**
   * Records that a plan has requested columns. Columns beyond the limits are not recorded and are
   * read from the row store.
   */
  public void requestColumns(long tableId, Collection<ScanColumn> columns, long now) {
    for (ScanColumn column : columns) {
      RequestedColumn requested = new RequestedColumn(tableId, column);
      if (requestedAt.replace(requested, now) == null
          && requestedBytes + requested.bytes() <= REQUESTED_BYTES_MAX
          && (!column.path().entersVariant() || variantColumns() < VARIANT_COLUMNS_MAX)) {
        requestedBytes += requested.bytes();
        requestedAt.put(requested, now);
      }
    }
  }

  /** Returns, for each table, a scan of the columns that are in chunks or have been requested. */
  public List<TableScan> requestedScans() {
    Map<Long, Set<ScanColumn>> tables = new TreeMap<>();
    for (Chunk chunk : byStart.values()) {
      tables
          .computeIfAbsent(chunk.header().tableId(), id -> new LinkedHashSet<>())
          .addAll(chunk.columns().keySet());
    }
    for (RequestedColumn each : requestedAt.keySet()) {
      tables.computeIfAbsent(each.tableId(), id -> new LinkedHashSet<>()).add(each.column());
    }
    return tables.entrySet().stream()
        .map(table -> new TableScan(table.getKey(), List.copyOf(table.getValue()), false))
        .toList();
  }

  private long variantColumns() {
    return requestedAt.keySet().stream()
        .filter(each -> each.column().path().entersVariant())
        .count();
  }

  /** Drops the chunks and the requested columns that have not been used since the given time. */
  public void evictUnusedSince(long cutoff) {
    if (requestedAt.values().removeIf(at -> at - cutoff < 0)) {
      requestedBytes = requestedAt.keySet().stream().mapToLong(RequestedColumn::bytes).sum();
    }
    dropIf(chunk -> chunk.usedAt() - cutoff < 0);
  }

  /**
   * Returns the next build step in a bounded range of a table's rows, or empty if there is nothing
   * to build.
   */
  public Optional<BuildStep> nextStep(long tableId, KeyRange range) {
    for (KeyRange rest = range; !rest.isEmpty(); ) {
      Optional<Chunk> here = at(rest.start());
      if (here.isEmpty()) {
        Bytes end = firstIn(rest).map(next -> next.range().start()).orElse(rest.end());
        return Optional.of(
            new BuildStep.NewChunk(
                tableId,
                new KeyRange(rest.start(), end),
                chunkRowsMax,
                requested(tableId, any -> true),
                false));
      }
      Chunk chunk = here.get();
      if (chunk.needsFold(chunkRowsMax)) {
        return Optional.of(
            new BuildStep.NewChunk(
                tableId,
                chunk.range(),
                rowsAfterFold(chunk),
                requested(tableId, any -> true),
                true));
      }
      List<ScanColumn> lacking = requested(tableId, chunk::lacks);
      if (!lacking.isEmpty()) {
        return Optional.of(new BuildStep.MoreColumns(chunk, lacking));
      }
      rest = new KeyRange(chunk.range().end(), rest.end());
    }
    return Optional.empty();
  }

  /**
   * Returns the row limit for rebuilding a chunk. A chunk that may have outgrown the maximum size
   * is split in half, because otherwise each rebuild would split off a tiny chunk.
   */
  private int rowsAfterFold(Chunk chunk) {
    int maxRows = chunk.header().rows() + chunk.delta().size();
    return maxRows > chunkRowsMax ? Math.min(chunkRowsMax, (maxRows + 1) / 2) : chunkRowsMax;
  }

  private List<ScanColumn> requested(long tableId, Predicate<ScanColumn> needed) {
    return requestedAt.keySet().stream()
        .filter(each -> each.tableId() == tableId)
        .map(RequestedColumn::column)
        .filter(needed)
        .limit(STEP_COLUMNS_MAX)
        .toList();
  }
}

package io.arrowraft.coprocessor.columnar.directory;

import io.arrowraft.coprocessor.columnar.delta.Delta;
import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamps;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** A chunk as its directory knows it: where its parts are, its delta, and how it is used. */
public final class Chunk {
  /** A fold is worth its cost when one row in so many has changed. */
  private static final int ROWS_PER_CHANGE = 10;

  /** However small a chunk is, it may have this fraction of a full one's rows as changes. */
  private static final int SMALL_CHUNK_DIVISOR = 256;

  /** Asking the row store for a mark costs about as much as folding so many rows. */
  private static final int ROWS_PER_LOOKUP = 2;

  private final ChunkHeader header;
  private final Part keys;
  private final Delta delta;
  private final Map<ScanColumn, Part> columns = new LinkedHashMap<>();
  private final Set<ScanColumn> tried = new LinkedHashSet<>();
  private long index;
  private long usedAt;
  private long lastReadTs;
  private long lookups;
  private boolean squeezed;
  private boolean foldRequested;

  /**
   * @param index the region's last entry in the view that it was built from
   */
  public Chunk(ChunkHeader header, Part keys, Delta delta, long index, long now) {
    this.header = header;
    this.keys = keys;
    this.delta = delta;
    this.index = index;
    this.usedAt = now;
  }

  /** How many changes a chunk of so many rows takes before it is folded. */
  public static int changesMax(int rows, int chunkRowsMax) {
    return Math.max(2, Math.max(rows / ROWS_PER_CHANGE, chunkRowsMax / SMALL_CHUNK_DIVISOR));
  }

  public ChunkHeader header() {
    return header;
  }

  public KeyRange range() {
    return header.range();
  }

  public Part keys() {
    return keys;
  }

  public Delta delta() {
    return delta;
  }

  public Map<ScanColumn, Part> columns() {
    return Collections.unmodifiableMap(columns);
  }

  /** Its keys and all its columns. */
  public Stream<Part> parts() {
    return Stream.concat(Stream.of(keys), columns.values().stream());
  }

  public long storedBytes() {
    return parts().mapToLong(Part::bytes).sum();
  }

  /**
   * @param asked those that were to be built; who is not among {@code built} is left to the rows
   */
  public void addColumns(Collection<ScanColumn> asked, Map<ScanColumn, Part> built) {
    tried.addAll(asked);
    columns.putAll(built);
  }

  boolean lacks(ScanColumn column) {
    return !tried.contains(column);
  }

  /** Whether it can answer a read of a view, all of whose entries the delta has. */
  public boolean serves(List<ScanColumn> wanted, long readTs, long appliedIndex) {
    return index <= appliedIndex
        && !Timestamps.isAfter(delta.horizon(), readTs)
        && columns.keySet().containsAll(wanted);
  }

  /** Notes a read. */
  public void onRead(long readTs, long now) {
    usedAt = now;
    lastReadTs = readTs;
    lookups += delta.marks();
  }

  /** The timestamp of its last reader; 0 if it has had none. */
  public long lastReadTs() {
    return lastReadTs;
  }

  /** When it was last read, or else made. */
  public long usedAt() {
    return usedAt;
  }

  /** Whether it should be built anew. One that nobody has read is not worth it. */
  public boolean needsFold(int chunkRowsMax) {
    return lastReadTs != 0
        && (squeezed
            || delta.size() > changesMax(header.rows(), chunkRowsMax)
            || lookups * ROWS_PER_LOOKUP > header.rows());
  }

  /** True the first time only: a fold that has failed is tried again when a plan asks. */
  public boolean requestFold() {
    boolean first = !foldRequested;
    foldRequested = true;
    return first;
  }

  /** Frees the delta's values, and asks for a fold. */
  void squeeze() {
    delta.dropValues();
    squeezed = true;
  }

  /** Every view of the region that takes it over has all that it holds. */
  void changeRegion() {
    index = 0;
    delta.forgetIndexes();
  }
}

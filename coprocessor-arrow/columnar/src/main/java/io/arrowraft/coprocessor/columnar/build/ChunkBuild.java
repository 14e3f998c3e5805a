package io.arrowraft.coprocessor.columnar.build;

import io.arrowraft.coprocessor.columnar.chunk.PackedColumn;
import io.arrowraft.coprocessor.columnar.chunk.PackedKeys;
import io.arrowraft.coprocessor.columnar.delta.Change;
import io.arrowraft.coprocessor.columnar.delta.Delta;
import io.arrowraft.coprocessor.columnar.directory.BuildStep;
import io.arrowraft.coprocessor.columnar.directory.Chunk;
import io.arrowraft.coprocessor.columnar.directory.ChunkHeader;
import io.arrowraft.coprocessor.engine.memory.MemoryBudget;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamps;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The build of one chunk, which ends where the chunk is full. Rows that are newer than the read
 * which asked for it also go into its delta, while they are few: that keeps the horizon low enough
 * for the queries that are running.
 */
public final class ChunkBuild implements VersionSink {
  /** Columns lie unpacked in memory until the end. */
  private static final long ROW_BYTES_MAX = 16 << 20;

  /** Never reached: the keys are part of the rows, and fewer than six copies of them exist. */
  private static final long KEY_MEMORY_BYTES_MAX = 6 * ROW_BYTES_MAX;

  /** Bounds the time of a step where nearly all rows are deleted. */
  private static final int KEYS_MAX = 4 * PackedColumn.ROWS_MAX;

  /** All that a chunk is made of. */
  public record Result(ChunkHeader header, PackedKeys keys, BuiltColumns columns, Delta delta) {}

  private final BuildStep.NewChunk step;
  private final long readTs;
  private final int chunkRowsMax;
  private final PackedKeys.Builder keys =
      PackedKeys.builder(MemoryBudget.standalone(KEY_MEMORY_BYTES_MAX));
  private final ColumnPacker columns;
  private final Map<Bytes, Change> recent = new LinkedHashMap<>();
  private Bytes end;
  private int keysSeen;
  private int rows;
  private long rowBytes;
  private long newestTs;
  private long newestTsOfOthers;

  /**
   * @param readTs of the read that asked for the chunk
   */
  public ChunkBuild(BuildStep.NewChunk step, long readTs, int chunkRowsMax) {
    this.step = step;
    this.readTs = readTs;
    this.chunkRowsMax = chunkRowsMax;
    this.columns = new ColumnPacker(step.columns());
    this.end = step.range().end();
  }

  @Override
  public boolean add(Bytes key, Change version) {
    if (rows == step.rowsMax() || rowBytes >= ROW_BYTES_MAX || keysSeen == KEYS_MAX) {
      end = key;
      return false;
    }
    keysSeen++;
    newestTs = Timestamps.max(newestTs, version.commitTs());
    if (!Timestamps.isAfter(version.commitTs(), readTs)) {
      newestTsOfOthers = Timestamps.max(newestTsOfOthers, version.commitTs());
    } else if (recentAreFewOf(step.rowsMax())) {
      recent.put(key, version);
    }
    if (version.kind() == Change.Kind.PUT) {
      keys.add(key);
      columns.add(key, version.value());
      rows++;
      rowBytes += key.length() + version.value().length();
    }
    return true;
  }

  public Result finish() {
    Delta delta = new Delta(recentAreFewOf(rows) ? newestTsOfOthers : newestTs);
    if (recentAreFewOf(rows)) {
      recent.forEach(delta::add);
    }
    ChunkHeader header =
        new ChunkHeader(step.tableId(), new KeyRange(step.range().start(), end), rows, rowBytes);
    return new Result(header, keys.build(), columns.finish(), delta);
  }

  /** Half of what would have the chunk folded again. */
  private boolean recentAreFewOf(int chunkRows) {
    return recent.size() <= Chunk.changesMax(chunkRows, chunkRowsMax) / 2;
  }
}

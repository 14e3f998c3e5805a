package io.arrowraft.server.columnar;

import io.arrowraft.coprocessor.columnar.chunk.CorruptChunkException;
import io.arrowraft.coprocessor.columnar.chunk.PackedColumn;
import io.arrowraft.coprocessor.columnar.chunk.PackedKeys;
import io.arrowraft.coprocessor.columnar.directory.Chunk;
import io.arrowraft.coprocessor.columnar.directory.ChunkPart;
import io.arrowraft.coprocessor.columnar.directory.PartCache;
import io.arrowraft.coprocessor.plan.PlanException;
import io.arrowraft.proto.store.ChunkManifest;
import io.arrowraft.server.stream.StreamPosition;
import io.arrowraft.table.DataType;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores chunks in {@link ChunkFiles}, with a cache in front. File errors are counted and logged
 * but never thrown; missing or corrupt data is returned as absent. Only the background worker
 * writes; any thread may read and discard.
 *
 * <pre>
 * manifest-REGION   CRC32C, format version, ChunkManifest
 * part-ID           packed keys, or a packed column; its CRC32C is in the manifest
 * </pre>
 */
final class ChunkStore {
  private static final Logger LOG = LoggerFactory.getLogger(ChunkStore.class);
  private static final String MANIFEST = "manifest-";
  private static final String PART = "part-";

  /** Limits the memory that reading a corrupt manifest can take. */
  private static final int MANIFEST_BYTES_MAX = 64 << 20;

  /** Format version of manifests and their parts. Chunks of another version are rebuilt. */
  private static final byte FORMAT = 1;

  private static final int FRAME_BYTES = Integer.BYTES + 1;

  private final ChunkFiles files;
  private final PartCache cache;
  private final ColumnarMeters meters;

  /** Parts whose files await deletion. Bounded by the number of stored parts. */
  private final Queue<ChunkPart> discarded = new ConcurrentLinkedQueue<>();

  /**
   * Ids of the chunk parts whose files should exist. A slow reader may still try to load a
   * discarded part, which must not be reported as corruption.
   */
  private final Set<Long> live = new ConcurrentSkipListSet<>();

  private long nextId;

  ChunkStore(ChunkFiles files, long cacheBytesMax, ColumnarMeters meters) {
    this.files = files;
    this.cache = new PartCache(cacheBytesMax);
    this.meters = meters;
  }

  long cachedBytes() {
    return cache.bytes();
  }

  ChunkPart add(PackedKeys keys) {
    return add(keys, keys.toBytes(), keys.byteSize());
  }

  ChunkPart add(PackedColumn column) {
    return add(column, column.toBytes(), column.byteSize());
  }

  private ChunkPart add(Object content, byte[] stored, long heapBytes) {
    ChunkPart part = new ChunkPart(nextId++, stored.length, checksum(stored, 0));
    // If the write fails, the chunk is usable until the cache evicts this part.
    write(PART + part.id(), stored);
    live.add(part.id());
    cache.put(part, content, heapBytes);
    return part;
  }

  Optional<PackedKeys> keys(ChunkPart part) {
    return cache
        .get(part, PackedKeys.class)
        .or(() -> load(part, PackedKeys::fromBytes, PackedKeys::byteSize));
  }

  Optional<PackedColumn> column(ChunkPart part, DataType type) {
    return cache
        .get(part, PackedColumn.class)
        .or(
            () ->
                load(part, stored -> PackedColumn.fromBytes(type, stored), PackedColumn::byteSize));
  }

  private <T> Optional<T> load(
      ChunkPart part, Function<byte[], T> parse, ToLongFunction<T> heapBytes) {
    meters.loads.increment();
    String name = PART + part.id();
    try {
      byte[] stored = files.read(name, part.bytes());
      if (stored.length != part.bytes() || checksum(stored, 0) != part.checksum()) {
        return unreadable(name, "truncated, or wrong checksum");
      }
      T content = parse.apply(stored);
      cache.put(part, content, heapBytes.applyAsLong(content));
      return Optional.of(content);
    } catch (IOException | CorruptChunkException failure) {
      return live.contains(part.id()) ? unreadable(name, failure.toString()) : Optional.empty();
    }
  }

  /** Frees a part's memory immediately. The next {@link #sweep} deletes its file. */
  void discard(ChunkPart part) {
    live.remove(part.id());
    cache.remove(part);
    discarded.add(part);
  }

  void sweep() {
    for (ChunkPart part = discarded.poll(); part != null; part = discarded.poll()) {
      delete(PART + part.id());
    }
  }

  /**
   * Deletes all files except the given manifests and parts, such as orphans left by a crash. Must
   * be called before the first part is added.
   */
  void retain(SortedSet<Long> regionIds, SortedSet<Long> partIds) {
    live.addAll(partIds);
    discarded.forEach(part -> live.remove(part.id()));
    nextId = partIds.isEmpty() ? 0 : partIds.last() + 1;
    Set<String> kept = new TreeSet<>();
    regionIds.forEach(id -> kept.add(MANIFEST + id));
    partIds.forEach(id -> kept.add(PART + id));
    try {
      files.names().stream()
          .filter(name -> name.startsWith(MANIFEST) || name.startsWith(PART))
          .filter(name -> !kept.contains(name))
          .forEach(this::delete);
    } catch (IOException failure) {
      unwritable("unused files", failure);
    }
  }

  /**
   * Writes the manifest of a region's chunks at a stream position. The manifest is valid only with
   * a checkpoint at the same position.
   */
  void saveManifest(StreamPosition at, List<Chunk> chunks) {
    byte[] body = Manifests.encode(at.index(), chunks).toByteArray();
    ByteBuffer framed =
        ByteBuffer.allocate(FRAME_BYTES + body.length).putInt(0).put(FORMAT).put(body);
    framed.putInt(0, checksum(framed.array(), Integer.BYTES));
    write(MANIFEST + at.regionId(), framed.array());
  }

  /** Returns the chunks saved with a checkpoint, or empty if there is no usable manifest for it. */
  Optional<List<Chunk>> chunksAt(StreamPosition at, long now) {
    String name = MANIFEST + at.regionId();
    try {
      byte[] framed = files.read(name, MANIFEST_BYTES_MAX);
      if (framed.length < FRAME_BYTES
          || ByteBuffer.wrap(framed).getInt() != checksum(framed, Integer.BYTES)) {
        return unreadable(name, "truncated, or wrong checksum");
      }
      if (framed[Integer.BYTES] != FORMAT) {
        return Optional.empty();
      }
      return Optional.of(
              ChunkManifest.parser().parseFrom(framed, FRAME_BYTES, framed.length - FRAME_BYTES))
          .filter(manifest -> manifest.getIndex() == at.index())
          .map(manifest -> Manifests.decode(manifest, now));
    } catch (IOException | PlanException failure) {
      return unreadable(name, failure.toString());
    }
  }

  void deleteManifest(long regionId) {
    delete(MANIFEST + regionId);
  }

  private void write(String name, byte[] content) {
    try {
      files.write(name, content);
    } catch (IOException failure) {
      unwritable(name, failure);
    }
  }

  private void delete(String name) {
    try {
      files.delete(name);
    } catch (IOException failure) {
      unwritable(name, failure);
    }
  }

  private <T> Optional<T> unreadable(String name, String problem) {
    meters.corrupt.increment();
    LOG.atWarn()
        .addKeyValue("file", name)
        .addKeyValue("problem", problem)
        .log("Failed to read a column chunk file; queries read rows until the chunk is rebuilt");
    return Optional.empty();
  }

  private void unwritable(String name, IOException failure) {
    meters.writeErrors.increment();
    LOG.atWarn()
        .addKeyValue("file", name)
        .addKeyValue("problem", failure.toString())
        .log("Failed to write or delete a column chunk file; query results are not affected");
  }

  private static int checksum(byte[] bytes, int from) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, from, bytes.length - from);
    return (int) crc.getValue();
  }
}

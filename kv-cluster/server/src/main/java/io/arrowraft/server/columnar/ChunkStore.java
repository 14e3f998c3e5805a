package io.arrowraft.server.columnar;

import com.google.protobuf.InvalidProtocolBufferException;
import io.arrowraft.coprocessor.columnar.chunk.CorruptChunkException;
import io.arrowraft.coprocessor.columnar.chunk.PackedColumn;
import io.arrowraft.coprocessor.columnar.chunk.PackedKeys;
import io.arrowraft.coprocessor.columnar.directory.Chunk;
import io.arrowraft.coprocessor.columnar.directory.Part;
import io.arrowraft.coprocessor.columnar.directory.PartCache;
import io.arrowraft.coprocessor.plan.PlanException;
import io.arrowraft.proto.store.ChunkManifest;
import io.arrowraft.server.stream.StreamPosition;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.CorruptDataException;
import io.arrowraft.storage.engine.Engine;
import io.arrowraft.storage.engine.EngineIterator;
import io.arrowraft.storage.engine.IterateOptions;
import io.arrowraft.storage.engine.WriteBatch;
import io.arrowraft.table.DataType;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The family "column" of the data engine, with a cache before it. Nothing is synced, and whatever
 * is missing or damaged is reported as absent. Only the background worker adds to it; any thread
 * may read and discard.
 *
 * <pre>
 * 'm' region id -&gt; CRC32C, format version, ChunkManifest
 * 'p' part id   -&gt; packed keys, or a packed column
 * </pre>
 */
final class ChunkStore {
  private static final Logger LOG = LoggerFactory.getLogger(ChunkStore.class);
  private static final ColumnFamily FAMILY = ColumnFamily.COLUMN;
  private static final byte MANIFEST = 'm';
  private static final byte PART = 'p';

  /** Of manifests and their parts. Chunks of another version are built again. */
  private static final byte FORMAT = 1;

  private static final int FRAME_BYTES = Integer.BYTES + 1;

  private final Engine engine;
  private final PartCache cache;
  private final ColumnarMeters meters;

  /** No more than were stored. */
  private final Queue<Part> discarded = new ConcurrentLinkedQueue<>();

  private long nextId;

  ChunkStore(Engine engine, long cacheBytesMax, ColumnarMeters meters) {
    this.engine = engine;
    this.cache = new PartCache(cacheBytesMax);
    this.meters = meters;
  }

  long cachedBytes() {
    return cache.bytes();
  }

  Part add(PackedKeys keys) {
    return add(keys, keys.toBytes(), keys.byteSize());
  }

  Part add(PackedColumn column) {
    return add(column, column.toBytes(), column.byteSize());
  }

  private Part add(Object content, byte[] stored, long heapBytes) {
    Part part = new Part(nextId++, stored.length, checksum(stored, 0));
    engine.write(new WriteBatch().put(FAMILY, key(PART, part.id()), stored), false);
    cache.put(part, content, heapBytes);
    return part;
  }

  Optional<PackedKeys> keys(Part part) {
    return cache
        .get(part, PackedKeys.class)
        .or(() -> load(part, PackedKeys::fromBytes, PackedKeys::byteSize));
  }

  Optional<PackedColumn> column(Part part, DataType type) {
    return cache
        .get(part, PackedColumn.class)
        .or(
            () ->
                load(part, stored -> PackedColumn.fromBytes(type, stored), PackedColumn::byteSize));
  }

  private <T> Optional<T> load(Part part, Function<byte[], T> parse, ToLongFunction<T> heapBytes) {
    meters.loads.increment();
    try {
      byte[] stored = engine.get(FAMILY, key(PART, part.id()));
      if (stored == null) {
        return Optional.empty();
      }
      if (checksum(stored, 0) != part.checksum()) {
        return damaged("part " + part.id(), "wrong checksum");
      }
      T content = parse.apply(stored);
      cache.put(part, content, heapBytes.applyAsLong(content));
      return Optional.of(content);
    } catch (CorruptDataException | CorruptChunkException unreadable) {
      return damaged("part " + part.id(), unreadable.getMessage());
    }
  }

  /** Frees a part's memory now, and its disk with the next {@link #sweep}. */
  void discard(Part part) {
    cache.remove(part);
    discarded.add(part);
  }

  void sweep() {
    WriteBatch batch = new WriteBatch();
    for (Part part = discarded.poll(); part != null; part = discarded.poll()) {
      batch.delete(FAMILY, key(PART, part.id()));
    }
    write(batch);
  }

  /** Removes what a crash has left without a manifest. Comes before the first part is added. */
  void retain(SortedSet<Long> regionIds, SortedSet<Long> partIds) {
    WriteBatch batch = new WriteBatch();
    deleteOthers(batch, MANIFEST, regionIds);
    deleteOthers(batch, PART, partIds);
    write(batch);
    nextId = partIds.isEmpty() ? 0 : partIds.last() + 1;
  }

  private void deleteOthers(WriteBatch batch, byte kind, SortedSet<Long> kept) {
    byte[] from = key(kind, 0);
    for (long id : kept) {
      deleteAny(batch, from, key(kind, id));
      from = key(kind, id + 1);
    }
    deleteAny(batch, from, new byte[] {(byte) (kind + 1)});
  }

  /** Looks first, since every deleted range slows the engine's reads down. */
  private void deleteAny(WriteBatch batch, byte[] start, byte[] end) {
    if (Arrays.compareUnsigned(start, end) >= 0) {
      return;
    }
    try (EngineIterator records =
        engine.iterator(FAMILY, IterateOptions.range(start, end).withoutFillingCache())) {
      if (records.seekToFirst()) {
        batch.deleteRange(FAMILY, start, end);
      }
    } catch (CorruptDataException unreadable) {
      report("unused parts", unreadable.getMessage());
      batch.deleteRange(FAMILY, start, end);
    }
  }

  /** The batch that stores a region's chunks as of a position. */
  static WriteBatch manifestOf(StreamPosition at, List<Chunk> chunks) {
    byte[] body = Manifests.encode(at.index(), chunks).toByteArray();
    ByteBuffer framed =
        ByteBuffer.allocate(FRAME_BYTES + body.length).putInt(0).put(FORMAT).put(body);
    framed.putInt(0, checksum(framed.array(), Integer.BYTES));
    return new WriteBatch().put(FAMILY, key(MANIFEST, at.regionId()), framed.array());
  }

  /** The chunks that were stored with a checkpoint. */
  Optional<List<Chunk>> chunksAt(StreamPosition at, long now) {
    String what = "manifest of region " + at.regionId();
    try {
      byte[] framed = engine.get(FAMILY, key(MANIFEST, at.regionId()));
      if (framed == null
          || framed.length < FRAME_BYTES
          || ByteBuffer.wrap(framed).getInt() != checksum(framed, Integer.BYTES)) {
        return damaged(what, "missing, or wrong checksum");
      }
      if (framed[Integer.BYTES] != FORMAT) {
        return Optional.empty();
      }
      return Optional.of(
              ChunkManifest.parser().parseFrom(framed, FRAME_BYTES, framed.length - FRAME_BYTES))
          .filter(manifest -> manifest.getIndex() == at.index())
          .map(manifest -> Manifests.decode(manifest, now));
    } catch (CorruptDataException | InvalidProtocolBufferException | PlanException unreadable) {
      return damaged(what, unreadable.getMessage());
    }
  }

  void deleteManifest(long regionId) {
    write(new WriteBatch().delete(FAMILY, key(MANIFEST, regionId)));
  }

  private void write(WriteBatch batch) {
    if (!batch.isEmpty()) {
      engine.write(batch, false);
    }
  }

  private <T> Optional<T> damaged(String what, String problem) {
    report(what, problem);
    return Optional.empty();
  }

  private void report(String what, String problem) {
    meters.damaged.increment();
    LOG.atWarn()
        .addKeyValue("what", what)
        .addKeyValue("problem", problem)
        .log("stored column chunks cannot be read; rows answer until they are built again");
  }

  private static byte[] key(byte kind, long id) {
    return ByteBuffer.allocate(1 + Long.BYTES).put(kind).putLong(id).array();
  }

  private static int checksum(byte[] bytes, int from) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, from, bytes.length - from);
    return (int) crc.getValue();
  }
}

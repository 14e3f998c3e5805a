package io.arrowraft.server.columnar;

import io.arrowraft.coprocessor.columnar.delta.Change;
import io.arrowraft.coprocessor.columnar.directory.Chunk;
import io.arrowraft.coprocessor.columnar.directory.ChunkDirectory;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.server.stream.StreamEvent;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.EngineReader;
import io.arrowraft.storage.engine.WriteBatch;
import io.arrowraft.storage.mvcc.MvccKeys;
import io.arrowraft.storage.mvcc.Write;
import io.arrowraft.storage.mvcc.WriteType;
import java.util.Optional;

/**
 * Translates applied writes into changes to chunks. Locks and rollbacks are ignored because they
 * change no row. GC is ignored because it removes only versions that no permitted read can see.
 */
final class DeltaFeed {
  /**
   * Maximum size of a row value that is copied into a chunk's delta. Larger rows are fetched when
   * read, which is cheap compared with decoding them.
   */
  private static final int VALUE_BYTES_MAX = 16 << 10;

  /**
   * Fixed cost of a mutation, in bytes, which is added to the bytes processed when measuring the
   * work done.
   */
  private static final int MUTATION_BYTES = 64;

  private final EngineReader engine;

  DeltaFeed(EngineReader engine) {
    this.engine = engine;
  }

  /** Applies an entry to the deltas and returns the work done, in bytes. */
  long apply(StreamEvent.Applied entry, ChunkDirectory directory) {
    long bytes = MUTATION_BYTES * (1L + entry.mutations().size());
    for (WriteBatch.Operation mutation : entry.mutations()) {
      if (mutation.family() != ColumnFamily.WRITE) {
        continue;
      }
      if (mutation instanceof WriteBatch.Put record) {
        bytes += commit(record, entry.index(), directory);
      } else if (mutation instanceof WriteBatch.DeleteRange range) {
        KeyRange destroyed = KeyRange.of(range.start(), range.end());
        directory.dropIf(chunk -> !Memcomparable.encode(chunk.range()).within(destroyed).isEmpty());
      }
    }
    return bytes;
  }

  private int commit(WriteBatch.Put record, long index, ChunkDirectory directory) {
    byte[] encoded = MvccKeys.withoutTimestamp(record.key());
    Bytes key = MvccKeys.decode(encoded);
    Optional<Chunk> chunk = directory.at(key);
    if (chunk.isEmpty()) {
      return 0;
    }
    Write write = Write.decode(record.value());
    if (!write.type().changesData()) {
      return 0;
    }
    Change change = changeOf(encoded, write, MvccKeys.timestamp(record.key()), index);
    directory.change(chunk.get(), key, change);
    // A change recorded without its value (MARK) counts as the maximum size, because the value may
    // have been fetched and found too large to keep.
    return key.length()
        + (change.kind() == Change.Kind.MARK ? VALUE_BYTES_MAX : change.value().length());
  }

  private Change changeOf(byte[] encoded, Write write, long commitTs, long index) {
    if (write.gcFence().isPresent()) {
      return Change.mark(commitTs); // Rewritten in place, so it may be old or invalid.
    }
    if (write.type() == WriteType.DELETE) {
      return Change.delete(commitTs, index);
    }
    if (write.shortValue() != null) {
      return Change.put(commitTs, index, write.shortValue());
    }
    // The value was written by the prewrite and may have been garbage-collected since.
    byte[] value =
        engine.get(ColumnFamily.DEFAULT, MvccKeys.withTimestamp(encoded, write.startTs()));
    return value == null || value.length > VALUE_BYTES_MAX
        ? Change.mark(commitTs)
        : Change.put(commitTs, index, Bytes.wrap(value));
  }
}

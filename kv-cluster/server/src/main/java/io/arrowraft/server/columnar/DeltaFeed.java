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
 * The translation of applied writes into changes of chunks. Locks and rollbacks change no row, and
 * garbage collection removes only versions that no permitted read sees.
 */
final class DeltaFeed {
  /** A longer row is left where it is: to fetch it costs little beside decoding it. */
  private static final int VALUE_BYTES_MAX = 16 << 10;

  /** What any mutation counts as work. */
  private static final int MUTATION_BYTES = 64;

  private final EngineReader engine;

  DeltaFeed(EngineReader engine) {
    this.engine = engine;
  }

  /** Takes an entry in, and returns a measure of the work in bytes. */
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
    // A mark may stand for a value that was fetched and found too long.
    return key.length()
        + (change.kind() == Change.Kind.MARK ? VALUE_BYTES_MAX : change.value().length());
  }

  private Change changeOf(byte[] encoded, Write write, long commitTs, long index) {
    if (write.gcFence().isPresent()) {
      return Change.mark(commitTs); // rewritten in place: it need not be the newest, nor count
    }
    if (write.type() == WriteType.DELETE) {
      return Change.delete(commitTs, index);
    }
    if (write.shortValue() != null) {
      return Change.put(commitTs, index, write.shortValue());
    }
    // It came with the prewrite, and may have been collected since.
    byte[] value =
        engine.get(ColumnFamily.DEFAULT, MvccKeys.withTimestamp(encoded, write.startTs()));
    return value == null || value.length > VALUE_BYTES_MAX
        ? Change.mark(commitTs)
        : Change.put(commitTs, index, Bytes.wrap(value));
  }
}

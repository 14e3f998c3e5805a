package io.arrowraft.storage.mvcc;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.EngineIterator;
import io.arrowraft.storage.engine.EngineReader;
import io.arrowraft.storage.engine.IterateOptions;
import java.util.Arrays;
import java.util.Optional;

/** A cursor over the newest committed PUT or DELETE of each key in a range. Ignores locks. */
public final class NewestVersionCursor implements AutoCloseable {
  /**
   * The value that all reads of a user key see at or after {@code sinceTs}.
   *
   * @param value empty if the key is deleted
   */
  public record Version(Bytes key, long sinceTs, Optional<Bytes> value) {}

  private final EngineIterator records;
  private final MvccReader values;
  private boolean begun;

  /** The storage key at the iterator's position; null at the end. */
  private byte[] currentKey;

  /** Opens a cursor over a range of encoded keys. */
  public NewestVersionCursor(EngineReader engine, KeyRange range) {
    this.values = new MvccReader(engine, range);
    this.records =
        engine.iterator(
            ColumnFamily.WRITE,
            IterateOptions.range(range.start().unsafeArray(), range.end().unsafeArray())
                .withoutFillingCache());
  }

  /** Returns the newest version of the next key, or empty at the end. */
  public Optional<Version> next() {
    if (!begun) {
      begun = true;
      moved(records.seekToFirst());
    }
    for (; currentKey != null; moved(records.next())) {
      Write write = Write.decode(records.value());
      if (write.type().changesData()) {
        byte[] encoded = MvccKeys.withoutTimestamp(currentKey);
        Version version =
            versionOf(MvccKeys.decode(encoded), MvccKeys.timestamp(currentKey), write);
        skipKey(encoded);
        return Optional.of(version);
      }
    }
    return Optional.empty();
  }

  /**
   * Converts a key's newest write record to a {@code Version}. A GC fence on the record means that
   * a later version has been garbage-collected, so the key is reported as deleted.
   */
  private Version versionOf(Bytes key, long commitTs, Write write) {
    long fence = write.gcFence().orElse(0);
    return write.type() == WriteType.PUT && fence == 0
        ? new Version(key, commitTs, Optional.of(values.value(key, write)))
        : new Version(key, Timestamps.max(commitTs, fence), Optional.empty());
  }

  private void skipKey(byte[] encoded) {
    int steps = 0;
    do {
      moved(
          steps++ < MvccReader.STEPS_BEFORE_SEEK
              ? records.next()
              : records.seek(MvccKeys.afterVersions(encoded)));
    } while (currentKey != null && Arrays.mismatch(currentKey, encoded) == encoded.length);
  }

  private void moved(boolean valid) {
    currentKey = valid ? records.key() : null;
  }

  @Override
  public void close() {
    records.close();
    values.close();
  }
}

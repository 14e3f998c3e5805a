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

/** A cursor over the newest committed PUT or DELETE of each key of a range. It looks at no lock. */
public final class NewestVersions implements AutoCloseable {
  /**
   * What all reads of a user key see from a timestamp on.
   *
   * @param value empty if the key is deleted
   */
  public record Version(Bytes key, long sinceTs, Optional<Bytes> value) {}

  private final EngineIterator records;
  private final MvccReader values;
  private boolean begun;

  /** The stored key at which the iterator stands; null at the end. */
  private byte[] standing;

  /**
   * @param range encoded, as keys are stored
   */
  public NewestVersions(EngineReader engine, KeyRange range) {
    this.values = new MvccReader(engine, range);
    this.records =
        engine.iterator(
            ColumnFamily.WRITE,
            IterateOptions.range(range.start().unsafeArray(), range.end().unsafeArray())
                .withoutFillingCache());
  }

  /** That of the next key; empty at the end. */
  public Optional<Version> next() {
    if (!begun) {
      begun = true;
      moved(records.seekToFirst());
    }
    for (; standing != null; moved(records.next())) {
      Write write = Write.decode(records.value());
      if (write.type().changesData()) {
        byte[] encoded = MvccKeys.withoutTimestamp(standing);
        Version version = versionOf(MvccKeys.decode(encoded), MvccKeys.timestamp(standing), write);
        leave(encoded);
        return Optional.of(version);
      }
    }
    return Optional.empty();
  }

  /** A newest record with a fence was followed by a version that has been collected. */
  private Version versionOf(Bytes key, long commitTs, Write write) {
    long fence = write.gcFence().orElse(0);
    return write.type() == WriteType.PUT && fence == 0
        ? new Version(key, commitTs, Optional.of(values.value(key, write)))
        : new Version(key, Timestamps.max(commitTs, fence), Optional.empty());
  }

  private void leave(byte[] encoded) {
    int steps = 0;
    do {
      moved(
          steps++ < MvccReader.STEPS_BEFORE_SEEK
              ? records.next()
              : records.seek(MvccKeys.afterVersions(encoded)));
    } while (standing != null && Arrays.mismatch(standing, encoded) == encoded.length);
  }

  private void moved(boolean valid) {
    standing = valid ? records.key() : null;
  }

  @Override
  public void close() {
    records.close();
    values.close();
  }
}

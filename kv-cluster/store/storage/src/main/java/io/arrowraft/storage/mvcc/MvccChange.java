package io.arrowraft.storage.mvcc;

import io.arrowraft.keys.Bytes;
import java.util.Objects;
import java.util.Optional;

/**
 * A committed PUT or DELETE of a key.
 *
 * @param key the unencoded user key
 * @param value the new value; empty if the key was deleted
 * @param previous the value that the change replaced; empty if there was none or it was not
 *     requested
 * @param txnSource origin of the write for change feeds; 0 for none
 */
public record MvccChange(
    Bytes key,
    long startTs,
    long commitTs,
    Optional<Bytes> value,
    Optional<Bytes> previous,
    long txnSource) {
  private static final int FIXED_BYTES = 32;

  public MvccChange {
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(value, "value");
    Objects.requireNonNull(previous, "previous");
  }

  MvccChange replacing(Optional<Bytes> replaced) {
    return new MvccChange(key, startTs, commitTs, value, replaced, txnSource);
  }

  /** Returns the approximate memory footprint in bytes. */
  public long byteSize() {
    return FIXED_BYTES
        + key.length()
        + value.map(Bytes::length).orElse(0)
        + (long) previous.map(Bytes::length).orElse(0);
  }
}

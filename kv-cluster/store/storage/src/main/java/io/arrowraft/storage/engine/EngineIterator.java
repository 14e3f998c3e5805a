package io.arrowraft.storage.engine;

import java.nio.ByteBuffer;

/**
 * A cursor over one column family, limited to the bounds it was opened with. Positioning methods
 * return whether the cursor is on a key afterwards. An invalid cursor can be repositioned with a
 * seek.
 */
public interface EngineIterator extends AutoCloseable {
  /** Moves to the first key at or after {@code key}. */
  boolean seek(byte[] key);

  /**
   * Moves to the first key at or after the remaining bytes of {@code key}, which is not consumed.
   */
  boolean seek(ByteBuffer key);

  /**
   * Moves to the first key at or after {@code key} and before {@code end}, which must not be empty.
   * {@code end} remains the upper bound until the next seek. Unlike {@link #seek(byte[])}, this
   * does not scan tombstones at or after {@code end} in search of a live key.
   *
   * @throws IllegalStateException if the cursor was not opened with {@link
   *     IterateOptions#withNarrowing()}
   */
  boolean seekWithin(byte[] key, byte[] end);

  /** Moves to the last key at or before {@code key}. */
  boolean seekForPrev(byte[] key);

  /** Moves to the first key within the bounds. */
  boolean seekToFirst();

  /** Moves to the last key within the bounds. */
  boolean seekToLast();

  /** Moves to the next key. The cursor must be {@link #valid()}. */
  boolean next();

  /** Moves to the previous key. The cursor must be {@link #valid()}. */
  boolean prev();

  /** Returns whether the cursor is positioned on a key. */
  boolean valid();

  /** Returns a copy of the current key. */
  byte[] key();

  /** Returns a copy of the current value. */
  byte[] value();

  /**
   * Copies the current key into {@code target}, a direct or array-backed buffer, without
   * allocating. If the key fits, the buffer position advances past it. Otherwise the position is
   * unchanged, the contents after it are undefined, and the caller should retry with a larger
   * buffer.
   *
   * @return the size of the key in bytes
   */
  int key(ByteBuffer target);

  /**
   * Copies the current value into {@code target}, with the same contract as {@link
   * #key(ByteBuffer)}.
   */
  int value(ByteBuffer target);

  /** Releases the cursor; idempotent. */
  @Override
  void close();
}

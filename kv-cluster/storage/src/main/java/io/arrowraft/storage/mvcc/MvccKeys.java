package io.arrowraft.storage.mvcc;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.storage.engine.CorruptDataException;
import io.arrowraft.storage.engine.EngineException;
import io.arrowraft.storage.engine.WriteBatch;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Keys of versions, as TiKV stores them: the {@link Memcomparable} encoding of the user key,
 * followed by a timestamp.
 */
public final class MvccKeys {
  /**
   * Bytes of the version suffix: the timestamp, big-endian and inverted, so that newer sorts first.
   */
  public static final int TIMESTAMP_BYTES = 8;

  private static final VarHandle WORD =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private MvccKeys() {}

  /** Eight bytes of a key, big-endian. */
  static long word(byte[] key, int at) {
    return (long) WORD.get(key, at);
  }

  /**
   * Refuses a limit of plain keys whose versions an engine could not store.
   *
   * @throws IllegalArgumentException if the limit is too high
   */
  public static void requireStorable(int keyBytesMax) {
    int stored = Memcomparable.encodedLength(keyBytesMax) + TIMESTAMP_BYTES;
    if (stored > WriteBatch.KEY_BYTES_MAX) {
      throw new IllegalArgumentException(
          "keyBytesMax="
              + keyBytesMax
              + " is too much: a version of such a key takes "
              + stored
              + " bytes, and no stored key has more than "
              + WriteBatch.KEY_BYTES_MAX);
    }
  }

  /**
   * Decodes a key without version suffix.
   *
   * @throws EngineException of kind CORRUPTION when it is no encoded key
   */
  public static Bytes decode(byte[] encoded) {
    return decode(encoded, encoded.length);
  }

  static Bytes decode(byte[] encoded, int length) {
    try {
      return Memcomparable.decode(encoded, length);
    } catch (IllegalArgumentException notEncoded) {
      throw malformed(encoded, length);
    }
  }

  /** The length of the user key in the first {@code length} bytes, having checked their form. */
  static int decodedLength(byte[] encoded, int length) {
    try {
      return Memcomparable.decodedLength(encoded, length);
    } catch (IllegalArgumentException notEncoded) {
      throw malformed(encoded, length);
    }
  }

  /** The stored key of one version of an encoded key. */
  public static byte[] withTimestamp(byte[] encoded, long timestamp) {
    byte[] key = Arrays.copyOf(encoded, encoded.length + TIMESTAMP_BYTES);
    putTimestamp(key, encoded.length, timestamp);
    return key;
  }

  /** Greater than every version of an encoded key, and less than those of all greater keys. */
  static byte[] afterVersions(byte[] encoded) {
    return afterVersions(encoded, encoded.length);
  }

  static byte[] afterVersions(byte[] encoded, int length) {
    byte[] after = Arrays.copyOf(encoded, length + TIMESTAMP_BYTES + 1);
    Arrays.fill(after, length, after.length, (byte) 0xff);
    return after;
  }

  static void putTimestamp(byte[] target, int at, long timestamp) {
    long inverted = ~timestamp;
    for (int i = 0; i < TIMESTAMP_BYTES; i++) {
      target[at + i] = (byte) (inverted >>> (56 - 8 * i));
    }
  }

  /** Refuses what is too short to be the key of a version. */
  static void checkVersioned(byte[] key, int length) {
    if (length <= TIMESTAMP_BYTES) {
      throw malformed(key, length);
    }
  }

  /** The timestamp at the end of a version's key, of which {@code length} bytes are in use. */
  static long timestamp(byte[] key, int length) {
    if (length < TIMESTAMP_BYTES) {
      throw malformed(key, length);
    }
    return ~word(key, length - TIMESTAMP_BYTES);
  }

  /** The timestamp at the end of a version's key. */
  public static long timestamp(byte[] key) {
    return timestamp(key, key.length);
  }

  /** The encoded key within a version's key. */
  public static byte[] withoutTimestamp(byte[] key) {
    if (key.length < TIMESTAMP_BYTES) {
      throw malformed(key, key.length);
    }
    return Arrays.copyOf(key, key.length - TIMESTAMP_BYTES);
  }

  private static EngineException malformed(byte[] key, int length) {
    return CorruptDataException.unplaced(
        "not an encoded key: " + Bytes.copyOf(Arrays.copyOf(key, length)), null);
  }
}

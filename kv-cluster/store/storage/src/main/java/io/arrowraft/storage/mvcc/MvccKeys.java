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
 * Encodes and decodes versioned keys in TiKV's format: the {@link Memcomparable} encoding of the
 * user key, followed by a timestamp.
 */
public final class MvccKeys {
  /**
   * Length of the timestamp suffix. It is big-endian and inverted, so that newer versions sort
   * first.
   */
  public static final int TIMESTAMP_BYTES = 8;

  private static final VarHandle WORD =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private MvccKeys() {}

  /** Reads eight bytes of a key as a big-endian long. */
  static long word(byte[] key, int at) {
    return (long) WORD.get(key, at);
  }

  /**
   * Checks that user keys of the given maximum length fit the engine's key limit once versioned.
   *
   * @throws IllegalArgumentException if the limit is too high
   */
  public static void requireStorable(int keyBytesMax) {
    int stored = Memcomparable.encodedLength(keyBytesMax) + TIMESTAMP_BYTES;
    if (stored > WriteBatch.KEY_BYTES_MAX) {
      throw new IllegalArgumentException(
          "keyBytesMax="
              + keyBytesMax
              + " is too large: an encoded, versioned key of that length takes "
              + stored
              + " bytes, but the storage limit is "
              + WriteBatch.KEY_BYTES_MAX);
    }
  }

  /**
   * Decodes a key that has no timestamp suffix.
   *
   * @throws EngineException of kind CORRUPTION if the encoding is invalid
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

  /**
   * Validates the encoding in the first {@code length} bytes and returns the length of the user
   * key.
   */
  static int decodedLength(byte[] encoded, int length) {
    try {
      return Memcomparable.decodedLength(encoded, length);
    } catch (IllegalArgumentException notEncoded) {
      throw malformed(encoded, length);
    }
  }

  /** Appends a timestamp to an encoded key to form the storage key of that version. */
  public static byte[] withTimestamp(byte[] encoded, long timestamp) {
    byte[] key = Arrays.copyOf(encoded, encoded.length + TIMESTAMP_BYTES);
    putTimestamp(key, encoded.length, timestamp);
    return key;
  }

  /** Returns a key that sorts after all versions of {@code encoded} and before all greater keys. */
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

  /** Throws if the key is too short to be a versioned key. */
  static void checkVersioned(byte[] key, int length) {
    if (length <= TIMESTAMP_BYTES) {
      throw malformed(key, length);
    }
  }

  /** Returns the timestamp of the versioned key in the first {@code length} bytes. */
  static long timestamp(byte[] key, int length) {
    if (length < TIMESTAMP_BYTES) {
      throw malformed(key, length);
    }
    return ~word(key, length - TIMESTAMP_BYTES);
  }

  /** Returns the timestamp of a versioned key. */
  public static long timestamp(byte[] key) {
    return timestamp(key, key.length);
  }

  /** Returns a versioned key without its timestamp suffix. */
  public static byte[] withoutTimestamp(byte[] key) {
    if (key.length < TIMESTAMP_BYTES) {
      throw malformed(key, key.length);
    }
    return Arrays.copyOf(key, key.length - TIMESTAMP_BYTES);
  }

  private static EngineException malformed(byte[] key, int length) {
    return CorruptDataException.withoutLocation(
        "Invalid memcomparable key encoding: " + Bytes.copyOf(Arrays.copyOf(key, length)), null);
  }
}

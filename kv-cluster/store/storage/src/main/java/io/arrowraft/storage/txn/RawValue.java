package io.arrowraft.storage.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.storage.engine.CorruptDataException;
import io.arrowraft.storage.engine.EngineException;
import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * A raw value and its storage envelope: a version byte, an eight-byte big-endian expiry time if the
 * value expires, and the value. Only raw values have an envelope; they are stored in a separate
 * column family.
 *
 * @param expiresAtSeconds the time at which the value expires, in seconds since the epoch; 0 for
 *     never
 */
public record RawValue(Bytes value, long expiresAtSeconds) {
  /** The longest time to live that a request may set: a thousand years. */
  public static final long TTL_SECONDS_MAX = 1_000L * 365 * 24 * 3_600;

  private static final byte NON_EXPIRING = 0x10;
  private static final byte EXPIRING = 0x11;

  public RawValue {
    Objects.requireNonNull(value, "value");
    if (expiresAtSeconds < 0) {
      throw new IllegalArgumentException(
          "expiresAtSeconds must not be negative, was " + expiresAtSeconds);
    }
  }

  /** Creates a value that never expires. */
  public static RawValue withoutTtl(Bytes value) {
    return new RawValue(value, 0);
  }

  /** Creates a value that expires {@code ttlSeconds} from now, or never if that is 0. */
  public static RawValue withTtl(Bytes value, long ttlSeconds, long nowSeconds) {
    return new RawValue(value, ttlSeconds == 0 ? 0 : Math.addExact(nowSeconds, ttlSeconds));
  }

  public boolean isExpiredAt(long nowSeconds) {
    return expiresAtSeconds != 0 && nowSeconds >= expiresAtSeconds;
  }

  /** Returns the remaining TTL in seconds; 0 for a value that never expires. */
  public long ttlSeconds(long nowSeconds) {
    return expiresAtSeconds == 0 ? 0 : Math.max(0, expiresAtSeconds - nowSeconds);
  }

  /** Serializes the value to its storage format. */
  public byte[] encode() {
    boolean expiring = expiresAtSeconds != 0;
    ByteBuffer out = ByteBuffer.allocate((expiring ? 9 : 1) + value.length());
    out.put(expiring ? EXPIRING : NON_EXPIRING);
    if (expiring) {
      out.putLong(expiresAtSeconds);
    }
    return out.put(value.unsafeArray()).array();
  }

  /**
   * Parses a value from its storage format.
   *
   * @throws EngineException of kind CORRUPTION if it is malformed or has an unknown version
   */
  public static RawValue decode(byte[] stored) {
    ByteBuffer in = ByteBuffer.wrap(stored);
    byte version = in.hasRemaining() ? in.get() : 0;
    boolean expiring = version == EXPIRING && in.remaining() >= 8;
    if (version != NON_EXPIRING && !expiring) {
      throw CorruptDataException.withoutLocation(
          "Malformed raw value: length " + stored.length + " bytes, version byte " + version, null);
    }
    long expiresAt = expiring ? in.getLong() : 0;
    if (expiresAt < 0) {
      throw CorruptDataException.withoutLocation(
          "Malformed raw value: negative expiry time " + expiresAt, null);
    }
    byte[] value = new byte[in.remaining()];
    in.get(value);
    return new RawValue(Bytes.wrap(value), expiresAt);
  }
}

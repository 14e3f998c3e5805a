package io.arrowraft.table.encoding;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Memcomparable;
import java.math.BigInteger;
import java.util.Arrays;

/**
 * Builds memcomparable keys from raw parts and datums. Each datum starts with a flag byte that
 * identifies its type. A builder can be reused for many keys, and its buffer never shrinks.
 */
public final class KeyBuilder {
  private byte[] buffer = new byte[64];
  private int length;

  /** Clears the builder. */
  public KeyBuilder reset() {
    length = 0;
    return this;
  }

  public int length() {
    return length;
  }

  public byte[] toByteArray() {
    return Arrays.copyOf(buffer, length);
  }

  public Bytes toBytes() {
    return Bytes.wrap(toByteArray());
  }

  private void reserve(int more) {
    if (buffer.length - length < more) {
      buffer = Arrays.copyOf(buffer, Math.max(buffer.length * 2, length + more));
    }
  }

  /** Appends bytes without encoding them. */
  public KeyBuilder raw(byte... bytes) {
    reserve(bytes.length);
    System.arraycopy(bytes, 0, buffer, length, bytes.length);
    length += bytes.length;
    return this;
  }

  /** Appends a signed number as eight order-preserving bytes, without a flag. */
  public KeyBuilder rawInt(long value) {
    return bigEndian(value ^ Long.MIN_VALUE);
  }

  private KeyBuilder bigEndian(long value) {
    reserve(8);
    for (int shift = 56; shift >= 0; shift -= 8) {
      buffer[length++] = (byte) (value >>> shift);
    }
    return this;
  }

  private KeyBuilder flag(byte flag) {
    reserve(1);
    buffer[length++] = flag;
    return this;
  }

  public KeyBuilder nullDatum() {
    return flag(Datums.NULL_FLAG);
  }

  public KeyBuilder intDatum(long value) {
    return flag(Datums.INT_FLAG).rawInt(value);
  }

  /** Appends an unsigned 64-bit integer datum. */
  public KeyBuilder unsignedDatum(long value) {
    return flag(Datums.UINT_FLAG).bigEndian(value);
  }

  /**
   * Appends a floating-point datum. -0.0 is written as 0.0, and every NaN as the canonical NaN,
   * which sorts last.
   */
  public KeyBuilder doubleDatum(double value) {
    return flag(Datums.FLOAT_FLAG).bigEndian(Datums.orderedKeyBits(value));
  }

  /** Appends a signed duration in nanoseconds. */
  public KeyBuilder durationDatum(long nanos) {
    return flag(Datums.DURATION_FLAG).rawInt(nanos);
  }

  public KeyBuilder bytesDatum(byte[] value) {
    return flag(Datums.BYTES_FLAG).rawBytes(value, 0, value.length);
  }

  /**
   * Appends bytes in memcomparable encoding, without a flag: groups of eight bytes, each followed
   * by 0xFF minus its number of padding bytes.
   */
  public KeyBuilder rawBytes(byte[] value, int from, int count) {
    int size = Memcomparable.encodedLength(count);
    reserve(size);
    Memcomparable.encode(value, from, count, buffer, length);
    length += size;
    return this;
  }

  public KeyBuilder decimalDatum(BigInteger unscaled, DecimalLayout layout) {
    flag(Datums.DECIMAL_FLAG);
    reserve(2 + layout.size());
    length = layout.write(unscaled, buffer, length);
    return this;
  }
}

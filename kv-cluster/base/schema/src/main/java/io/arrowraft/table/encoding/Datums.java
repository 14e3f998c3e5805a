package io.arrowraft.table.encoding;

import io.arrowraft.keys.Memcomparable;
import io.arrowraft.table.error.CorruptRowException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;

/**
 * Decodes memcomparable datums from keys. Buffers are read at absolute positions and may have
 * either byte order.
 */
public final class Datums {
  public static final byte NULL_FLAG = 0;
  static final byte BYTES_FLAG = 1;
  static final byte INT_FLAG = 3;
  static final byte UINT_FLAG = 4;
  static final byte FLOAT_FLAG = 5;
  static final byte DECIMAL_FLAG = 6;
  static final byte DURATION_FLAG = 7;

  private Datums() {}

  /** Reads eight bytes as a big-endian long. */
  static long bigEndian(ByteBuffer buffer, int at) {
    long value = 0;
    for (int i = 0; i < 8; i++) {
      value = value << 8 | (buffer.get(at + i) & 0xFF);
    }
    return value;
  }

  /** Decodes a number written by {@link KeyBuilder#rawInt}. */
  public static long rawInt(ByteBuffer buffer, int at) {
    return bigEndian(buffer, at) ^ Long.MIN_VALUE;
  }

  /** Returns bits whose unsigned order matches the order of doubles. -0.0 sorts just below 0.0. */
  public static long orderedBits(double value) {
    long bits = Double.doubleToLongBits(value);
    return bits < 0 ? ~bits : bits | Long.MIN_VALUE;
  }

  /** Like {@link #orderedBits}, but treats -0.0 as 0.0. */
  static long orderedKeyBits(double value) {
    return orderedBits(value == 0.0 ? 0.0 : value);
  }

  static double ofOrderedBits(long bits) {
    return Double.longBitsToDouble(bits < 0 ? bits & Long.MAX_VALUE : ~bits);
  }

  /**
   * Returns the offset just past the datum at {@code at}.
   *
   * @param end the end offset of the key
   */
  public static int skipDatum(ByteBuffer buffer, int at, int end) {
    require(at < end, at, end);
    byte flag = buffer.get(at);
    int next =
        switch (flag) {
          case NULL_FLAG -> at + 1;
          case INT_FLAG, UINT_FLAG, FLOAT_FLAG, DURATION_FLAG -> at + 9;
          case BYTES_FLAG -> skipBytes(buffer, at + 1, end);
          case DECIMAL_FLAG -> {
            require(at + 3 <= end, at, end);
            yield at + 3 + DecimalLayout.of(buffer.get(at + 1), buffer.get(at + 2)).size();
          }
          default -> throw new CorruptRowException("Unknown datum flag " + flag + " in a key");
        };
    require(next <= end, at, end);
    return next;
  }

  private static int skipBytes(ByteBuffer buffer, int at, int end) {
    try {
      return Memcomparable.skip(buffer, at, end);
    } catch (IllegalArgumentException truncated) {
      throw new CorruptRowException(truncated.getMessage());
    }
  }

  private static void require(boolean holds, int at, int end) {
    if (!holds) {
      throw new CorruptRowException(
          "The datum at offset " + at + " extends past the end of the key at offset " + end);
    }
  }

  /** Checks that the datum at {@code at} has the expected flag and is not truncated. */
  private static void expect(ByteBuffer buffer, int at, int end, byte flag) {
    require(at < end, at, end);
    if (buffer.get(at) != flag) {
      throw new CorruptRowException(
          "Expected a datum with flag "
              + flag
              + ", but found flag "
              + buffer.get(at)
              + " at offset "
              + at);
    }
    require(at + 9 <= end || flag == DECIMAL_FLAG, at, end);
  }

  /** Returns whether the datum at {@code at} is NULL. */
  public static boolean isNull(ByteBuffer buffer, int at) {
    return buffer.get(at) == NULL_FLAG;
  }

  /** Decodes a signed integer datum. */
  public static long intDatum(ByteBuffer buffer, int at, int end) {
    expect(buffer, at, end, INT_FLAG);
    return rawInt(buffer, at + 1);
  }

  /** Decodes an unsigned integer datum, such as a {@link PackedTime}. */
  public static long unsignedDatum(ByteBuffer buffer, int at, int end) {
    expect(buffer, at, end, UINT_FLAG);
    return bigEndian(buffer, at + 1);
  }

  public static double doubleDatum(ByteBuffer buffer, int at, int end) {
    expect(buffer, at, end, FLOAT_FLAG);
    return ofOrderedBits(bigEndian(buffer, at + 1));
  }

  public static long durationDatum(ByteBuffer buffer, int at, int end) {
    expect(buffer, at, end, DURATION_FLAG);
    return rawInt(buffer, at + 1);
  }

  public static BigDecimal decimalDatum(ByteBuffer buffer, int at, int end) {
    expect(buffer, at, end, DECIMAL_FLAG);
    require(at + 3 <= end, at, end);
    DecimalLayout layout = DecimalLayout.of(buffer.get(at + 1), buffer.get(at + 2));
    require(at + 3 + layout.size() <= end, at, end);
    return layout.read(buffer, at + 3);
  }

  /** Decodes a bytes datum. */
  public static byte[] bytesDatum(ByteBuffer buffer, int at, int end) {
    expect(buffer, at, end, BYTES_FLAG);
    return rawBytes(buffer, at + 1, end);
  }

  /** Decodes bytes written by {@link KeyBuilder#rawBytes}. */
  public static byte[] rawBytes(ByteBuffer buffer, int at, int end) {
    try {
      return Memcomparable.decode(buffer, at, end);
    } catch (IllegalArgumentException malformed) {
      throw new CorruptRowException(malformed.getMessage());
    }
  }
}

package io.arrowraft.coprocessor.engine.vector;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** Compares, hashes and searches ranges of little-endian buffers, eight bytes at a time. */
public final class ByteRanges {
  private static final long LOW_BITS = 0x0101010101010101L;
  private static final long HIGH_BITS = 0x8080808080808080L;

  private ByteRanges() {}

  /** Compares two ranges as unsigned bytes, which orders UTF-8 strings by code point. */
  public static int compare(
      ByteBuffer a, int aStart, int aLength, ByteBuffer b, int bStart, int bLength) {
    int common = Math.min(aLength, bLength);
    for (int at = 0; at < common; at += Long.BYTES) {
      long aWord = word(a, aStart + at, common - at);
      long bWord = word(b, bStart + at, common - at);
      if (aWord != bWord) {
        return Long.compareUnsigned(Long.reverseBytes(aWord), Long.reverseBytes(bWord));
      }
    }
    return aLength - bLength;
  }

  /** Returns whether two ranges of {@code length} bytes are equal. */
  public static boolean same(ByteBuffer a, int aStart, ByteBuffer b, int bStart, int length) {
    if (length > Long.BYTES && a.hasArray() && b.hasArray()) {
      int aFrom = a.arrayOffset() + aStart;
      int bFrom = b.arrayOffset() + bStart;
      return Arrays.equals(a.array(), aFrom, aFrom + length, b.array(), bFrom, bFrom + length);
    }
    for (int at = 0; at < length; at += Long.BYTES) {
      if (word(a, aStart + at, length - at) != word(b, bStart + at, length - at)) {
        return false;
      }
    }
    return true;
  }

  /** Copies a range. Between heap buffers, it avoids the fixed cost of {@code ByteBuffer.put}. */
  public static void copy(ByteBuffer source, int from, ByteBuffer target, int to, int length) {
    if (source.hasArray() && target.hasArray()) {
      System.arraycopy(
          source.array(),
          source.arrayOffset() + from,
          target.array(),
          target.arrayOffset() + to,
          length);
    } else {
      target.put(to, source, from, length);
    }
  }

  /** Returns a hash for the tables of one process. It is not part of any format. */
  static long hash(ByteBuffer data, int start, int length) {
    long hash = WordHash.mix(0, length);
    for (int at = 0; at < length; at += Long.BYTES) {
      hash = WordHash.mix(hash, word(data, start + at, length - at));
    }
    return hash;
  }

  /**
   * Returns the first position from {@code from} to {@code to} (exclusive) that has the byte {@code
   * first}, and the byte {@code last} at {@code distance} bytes after it; or -1 if there is none.
   * These are the candidates of a substring search (Muła, "SIMD-friendly algorithms for substring
   * searching", 2016).
   */
  public static int indexOfPair(
      ByteBuffer data, int from, int to, byte first, byte last, int distance) {
    long firsts = LOW_BITS * (first & 0xFF);
    long lasts = LOW_BITS * (last & 0xFF);
    for (int at = from; at < to; at += Long.BYTES) {
      long differences =
          (word(data, at, to - at) ^ firsts) | (word(data, at + distance, to - at) ^ lasts);
      // The lowest bit of this mask is in the first zero byte (Hacker's Delight, 6-1).
      long zeroBytes = (differences - LOW_BITS) & ~differences & HIGH_BITS;
      if (zeroBytes != 0) {
        int found = at + Long.numberOfTrailingZeros(zeroBytes) / Byte.SIZE;
        return found < to ? found : -1;
      }
    }
    return -1;
  }

  /** Reads eight of the {@code remaining} bytes of a range. Bytes after its end are zero. */
  private static long word(ByteBuffer data, int at, int remaining) {
    return remaining >= Long.BYTES ? data.getLong(at) : lastWord(data, at, remaining);
  }

  private static long lastWord(ByteBuffer data, int at, int length) {
    if (data.limit() - at >= Long.BYTES) {
      return data.getLong(at) & ~(-1L << (Byte.SIZE * length));
    }
    long word = 0;
    for (int i = length - 1; i >= 0; i--) {
      word = (word << Byte.SIZE) | (data.get(at + i) & 0xFF);
    }
    return word;
  }
}

package io.arrowraft.coprocessor.plan;

import java.nio.ByteBuffer;

/**
 * Hash functions for key sets and sampling. They are part of the plan format, so clients and stores
 * of all versions must compute the same values.
 */
public final class KeyHash {
  private KeyHash() {}

  /** Hashes a long with one step of SplitMix64 (Steele, Lea and Flood, OOPSLA 2014). */
  public static long of(long value) {
    long bits = value + 0x9E3779B97F4A7C15L;
    bits = (bits ^ (bits >>> 30)) * 0xBF58476D1CE4E5B9L;
    bits = (bits ^ (bits >>> 27)) * 0x94D049BB133111EBL;
    return bits ^ (bits >>> 31);
  }

  /** Hashes a byte range with 64-bit FNV-1a. */
  public static long of(ByteBuffer bytes, int start, int length) {
    long hash = 0xCBF29CE484222325L;
    for (int i = start; i < start + length; i++) {
      hash = (hash ^ (bytes.get(i) & 0xFF)) * 0x100000001B3L;
    }
    return hash;
  }

  public static long of(byte[] bytes) {
    return of(ByteBuffer.wrap(bytes), 0, bytes.length);
  }
}

package io.arrowraft.coprocessor.plan;

import java.nio.ByteBuffer;

/**
 * The hash of key sets and samples. Part of the format of plans: clients and stores of all versions
 * must agree on it.
 */
public final class KeyHash {
  private KeyHash() {}

  /** One step of SplitMix64 (Steele, Lea and Flood, OOPSLA 2014). */
  public static long of(long value) {
    long bits = value + 0x9E3779B97F4A7C15L;
    bits = (bits ^ (bits >>> 30)) * 0xBF58476D1CE4E5B9L;
    bits = (bits ^ (bits >>> 27)) * 0x94D049BB133111EBL;
    return bits ^ (bits >>> 31);
  }

  /** FNV-1a of 64 bits. */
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

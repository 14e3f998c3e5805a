package io.arrowraft.coprocessor.engine.vector;

/**
 * Multiplicative hashing of 64-bit words (Knuth, TAOCP volume 3, 6.4), for tables in memory. A hash
 * starts at 0, takes each word with {@link #mix}, and ends with {@link #finish}.
 */
public final class WordHash {
  /** 2<sup>64</sup> divided by the golden ratio. */
  private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

  private WordHash() {}

  /** Returns the hash that also includes a word. */
  public static long mix(long hash, long word) {
    long product = (hash ^ word) * MULTIPLIER;
    return product ^ (product >>> Integer.SIZE);
  }

  /** Returns 32 bits, of which any range can index a table. */
  public static int finish(long hash) {
    return (int) ((hash * MULTIPLIER) >>> Integer.SIZE);
  }
}

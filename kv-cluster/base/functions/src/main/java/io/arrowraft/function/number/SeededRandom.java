package io.arrowraft.function.number;

import io.arrowraft.function.Scalar;
import java.util.Arrays;

/** MySQL's pseudo-random sequence. */
public final class SeededRandom {
  private static final long MODULUS = 0x3FFF_FFFF;

  private SeededRandom() {}

  /**
   * Returns an element of the sequence of {@code RAND(seed)}. A step maps the state (a, b, 1) to
   * (3a + b, 3a + 2b + 33, 1), so a power of its matrix computes any element without a state.
   */
  @Scalar("mysql.rand")
  public static double random(long seed, long position) {
    long[] state = {
      ((seed * 0x10001 + 55_555_555) & 0xFFFF_FFFFL) % MODULUS,
      ((seed * 0x10000001) & 0xFFFF_FFFFL) % MODULUS,
      1
    };
    long[][] columns = {{3, 3, 0}, {1, 2, 0}, {0, 33, 1}};
    for (long steps = position + 1; steps > 0; steps >>= 1) {
      state = (steps & 1) == 0 ? state : times(columns, state);
      columns =
          new long[][] {
            times(columns, columns[0]), times(columns, columns[1]), times(columns, columns[2])
          };
    }
    return (double) state[0] / MODULUS;
  }

  private static long[] times(long[][] columns, long[] vector) {
    long[] product = new long[vector.length];
    Arrays.setAll(
        product,
        i ->
            (columns[0][i] * vector[0] + columns[1][i] * vector[1] + columns[2][i] * vector[2])
                % MODULUS);
    return product;
  }
}

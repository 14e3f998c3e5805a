package io.arrowraft.spark.changelog;

import io.arrowraft.spark.cluster.TikvCluster;
import java.util.OptionalLong;

/**
 * The range of commit timestamps that a change query requests.
 *
 * @param after start, exclusive; empty if not specified
 * @param upTo end, inclusive; empty for the current time
 */
public record ChangeInterval(OptionalLong after, OptionalLong upTo) {
  private static final long MICROS = 1_000;

  /**
   * Converts a wall-clock start bound, in microseconds, to the last timestamp before the interval.
   */
  public static long before(TikvCluster cluster, long micros, boolean inclusive) {
    long millis = inclusive ? ceil(micros) : Math.floorDiv(micros, MICROS) + 1;
    return millis <= 0 ? 0 : cluster.timestampAt(millis - 1);
  }

  /**
   * Converts a wall-clock end bound, in microseconds, to the last timestamp within the interval.
   */
  public static long until(TikvCluster cluster, long micros, boolean inclusive) {
    long millis = inclusive ? Math.floorDiv(micros, MICROS) : ceil(micros) - 1;
    return cluster.timestampAt(millis);
  }

  private static long ceil(long micros) {
    return -Math.floorDiv(-micros, MICROS);
  }
}

package io.arrowraft.spark.cache;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Renewal of caches on behalf of a statement that can do without them. */
final class Recache {
  private static final Logger LOG = LoggerFactory.getLogger(Recache.class);

  private Recache() {}

  /**
   * Spark forgets the caches first, and then plans one after the other. So a failure leaves none
   * with old rows: whatever was not planned yet is read from its tables from now on.
   */
  static void orDrop(Runnable renewal) {
    try {
      renewal.run();
    } catch (Exception failure) { // Spark's checked exceptions are not declared
      if (failure instanceof InterruptedException) {
        Thread.currentThread().interrupt();
      }
      LOG.warn(
          "cached data could not be planned again, and is no longer cached: cause={}",
          failure.toString());
    }
  }
}

package io.arrowraft.spark.extensions.cache;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Best-effort cache refresh for statements that do not depend on the cache. */
final class Recache {
  private static final Logger LOG = LoggerFactory.getLogger(Recache.class);

  private Recache() {}

  /**
   * Runs a refresh and logs any failure. Spark removes the affected caches before re-planning them
   * one by one, so a failure leaves no stale cache: queries that were not re-planned read their
   * tables directly.
   */
  static void refreshOrDrop(Runnable refresh) {
    try {
      refresh.run();
    } catch (Exception failure) { // Spark's checked exceptions are not declared
      if (failure instanceof InterruptedException) {
        Thread.currentThread().interrupt();
      }
      LOG.warn(
          "Failed to refresh cached data, which is no longer cached: cause={}", failure.toString());
    }
  }
}

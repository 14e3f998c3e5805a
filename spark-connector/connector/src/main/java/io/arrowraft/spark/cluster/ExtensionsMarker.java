package io.arrowraft.spark.cluster;

import org.apache.spark.sql.SparkSession;

/**
 * Marks a normalization rule whose presence shows that a session has the connector's extensions.
 */
public interface ExtensionsMarker {
  /** Returns whether the session started without the connector's extensions. */
  static boolean isMissingFrom(SparkSession session) {
    return !session
        .sessionState()
        .planNormalizationRules()
        .exists(ExtensionsMarker.class::isInstance);
  }
}

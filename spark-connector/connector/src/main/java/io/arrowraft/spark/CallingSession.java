package io.arrowraft.spark;

import org.apache.spark.sql.SparkSession;

/** The session on whose behalf Spark calls the data source or a catalog. */
final class CallingSession {
  private CallingSession() {}

  /**
   * Returns the thread's active session. In a thread that has none, such as a Python thread, the
   * default session becomes active. {@code DataFrameReader} and {@code DataFrameWriter} would
   * otherwise load a table with Spark's default settings, and so with another time zone.
   */
  static SparkSession activate() {
    SparkSession session = SparkSession.active();
    SparkSession.setActiveSession(session);
    return session;
  }
}

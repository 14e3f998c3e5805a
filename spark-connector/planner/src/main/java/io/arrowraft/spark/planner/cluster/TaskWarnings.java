package io.arrowraft.spark.planner.cluster;

import io.arrowraft.function.WarningLog;
import io.arrowraft.kv.coprocessor.QueryTag;
import io.arrowraft.spark.planner.cluster.connection.SparkCallers;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Lets the Spark tasks in this JVM find the log of the SQL statement that started them. Spark has
 * no warnings of its own, so those of any other task are discarded.
 */
public final class TaskWarnings {
  private static final Map<QueryTag, WarningLog> LOGS = new ConcurrentHashMap<>();

  private TaskWarnings() {}

  public static void register(QueryTag query, WarningLog log) {
    LOGS.put(query, log);
  }

  public static void unregister(QueryTag query) {
    LOGS.remove(query);
  }

  /** Returns the log for the job of the calling thread. */
  public static WarningLog current() {
    WarningLog log = LOGS.isEmpty() ? null : LOGS.get(SparkCallers.currentQuery());
    return log == null ? new WarningLog() : log;
  }
}

package io.arrowraft.spark.planner.cluster.connection;

import io.arrowraft.kv.coprocessor.QueryTag;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.apache.spark.SparkContext;
import org.apache.spark.SparkContext$;
import org.apache.spark.SparkEnv;
import org.apache.spark.TaskContext;
import org.apache.spark.sql.execution.SQLExecution;
import org.jspecify.annotations.Nullable;

/** Describes the Spark application and its current query to the stores. */
public final class SparkCallers {
  // Local properties with which a server that runs the jobs of its users names them itself.
  private static final String QUERY_ID = "arrowraft.query.id";
  private static final String CALLER = "arrowraft.query.caller";

  private SparkCallers() {}

  /** Makes the jobs that this thread submits part of a query, or ends that if the tag is null. */
  public static void setQuery(SparkContext context, @Nullable QueryTag query) {
    context.setLocalProperty(QUERY_ID, query == null ? null : Long.toString(query.id()));
    context.setLocalProperty(CALLER, query == null ? null : query.caller());
  }

  /** Returns the application as a caller, or an empty string outside a Spark application. */
  static String application() {
    SparkEnv spark = SparkEnv.get();
    return spark == null ? "" : caller(spark, "");
  }

  /**
   * Returns the query that the current task or driver thread works for. All tasks of a SQL
   * execution, their retries included, derive the same id.
   */
  public static QueryTag currentQuery() {
    SparkEnv spark = SparkEnv.get();
    if (spark == null) {
      return QueryTag.NONE;
    }
    if (property(QUERY_ID) != null) {
      return new QueryTag(Long.parseLong(property(QUERY_ID)), property(CALLER));
    }
    String execution = property(SQLExecution.EXECUTION_ROOT_ID_KEY());
    if (execution == null) {
      return new QueryTag(0, caller(spark, ""));
    }
    // Application ids repeat between local applications and between Spark clusters.
    String identity =
        applicationId(spark) + " " + spark.conf().get("spark.app.startTime", "") + " " + execution;
    UUID hash = UUID.nameUUIDFromBytes(identity.getBytes(StandardCharsets.UTF_8));
    return new QueryTag(hash.getMostSignificantBits(), caller(spark, ", execution " + execution));
  }

  private static @Nullable String property(String name) {
    TaskContext task = TaskContext.get();
    if (task != null) {
      return task.getLocalProperty(name);
    }
    scala.Option<SparkContext> driver = SparkContext$.MODULE$.getActive();
    return driver.isDefined() ? driver.get().getLocalProperty(name) : null;
  }

  private static String caller(SparkEnv spark, String execution) {
    return QueryTag.caller(
        "spark", spark.conf().get("spark.app.name", ""), applicationId(spark) + execution);
  }

  private static String applicationId(SparkEnv spark) {
    return QueryTag.abbreviated(spark.conf().get("spark.app.id", ""));
  }
}

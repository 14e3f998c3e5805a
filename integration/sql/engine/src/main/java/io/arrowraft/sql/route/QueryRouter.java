package io.arrowraft.sql.route;

import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.execute.LocalExecutor;
import io.arrowraft.sql.plan.QueryPlan;
import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.result.RowStream;
import io.arrowraft.sql.result.StatementResult;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.session.EngineContext;
import io.arrowraft.sql.session.StatementContext;
import java.util.List;

/** Runs each query in the server, in the coprocessors or on Spark, by cost. Thread-safe. */
public final class QueryRouter implements AutoCloseable {
  private final LocalExecutor local;
  private final SparkRoute spark;
  private final AnalyticsQueue queue;

  public QueryRouter(EngineContext engine, LocalExecutor local) {
    this.local = local;
    this.spark = new SparkRoute(engine);
    this.queue =
        new AnalyticsQueue(
            engine.settings().get(SqlSettings.ANALYTICS_RUNNING_MAX),
            engine.settings().get(SqlSettings.ANALYTICS_QUEUED_MAX),
            engine.meters());
  }

  /** Starts a query. */
  public RowStream execute(QueryPlan plan, Object[] parameters, StatementContext context) {
    return local.execute(plan, parameters, context);
  }

  /** Returns the lines of {@code EXPLAIN}: the route, its reason and the operators. */
  public List<String> explain(QueryPlan plan, Object[] parameters, StatementContext context) {
    return local.explain(plan, parameters, context);
  }

  /**
   * Runs a command of the connector that needs Spark jobs, such as {@code ANALYZE TABLE} or {@code
   * CALL system.create_index(...)}. Names resolve in the session's namespace.
   *
   * @param sql Spark SQL, which runs without any check. The caller checks the privileges, and
   *     builds the text only from quoted names and literals
   * @return an {@link UpdateResult} if the command has no result columns
   */
  public StatementResult executeOnSpark(String sql, StatementContext context) {
    QueryResult result = spark.executeText(sql, new AnalyticalRun(queue, context));
    if (!result.columns().isEmpty()) {
      return result;
    }
    result.rows().close();
    return UpdateResult.NONE;
  }

  @Override
  public void close() {
    spark.close();
  }
}

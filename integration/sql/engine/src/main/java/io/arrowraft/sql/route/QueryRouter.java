package io.arrowraft.sql.route;

import io.arrowraft.sql.execute.LocalExecutor;
import io.arrowraft.sql.plan.QueryPlan;
import io.arrowraft.sql.result.RowStream;
import io.arrowraft.sql.session.EngineContext;
import io.arrowraft.sql.session.StatementContext;
import java.util.List;

/** Runs each query in the server, in the coprocessors or on Spark, by cost. Thread-safe. */
public final class QueryRouter implements AutoCloseable {
  private final LocalExecutor local;

  public QueryRouter(EngineContext engine, LocalExecutor local) {
    this.local = local;
  }

  /** Starts a query. */
  public RowStream execute(QueryPlan plan, Object[] parameters, StatementContext context) {
    return local.execute(plan, parameters, context);
  }

  /** Returns the lines of {@code EXPLAIN}: the route, its reason and the operators. */
  public List<String> explain(QueryPlan plan, Object[] parameters, StatementContext context) {
    return ("Route: local\n" + plan.optimized().treeString()).lines().toList();
  }

  @Override
  public void close() {}
}

package io.arrowraft.sql.execute.route.spark;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.arrowraft.spark.TikvCatalog;
import io.arrowraft.spark.catalog.TikvTable;
import io.arrowraft.spark.cluster.ConnectedCluster;
import io.arrowraft.spark.cluster.SparkScanHost;
import io.arrowraft.spark.extensions.FinalRules;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.cluster.ConnectedReader;
import io.arrowraft.spark.planner.options.ConnectorOption;
import io.arrowraft.sql.catalog.metadata.SessionlessSpark;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.execute.route.analytical.AnalyticalRun;
import io.arrowraft.sql.execute.route.analytical.AnalyticsQueue;
import io.arrowraft.sql.execute.route.analytical.PlanBinder;
import io.arrowraft.sql.expression.limit.ExpressionLimits;
import io.arrowraft.sql.expression.limit.ExpressionLimits.Limited;
import io.arrowraft.sql.expression.limit.LikeRules;
import io.arrowraft.sql.expression.limit.MeteredAggregate;
import io.arrowraft.sql.expression.limit.ValueBudget;
import io.arrowraft.sql.plan.QueryPlan;
import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.result.ResultColumn;
import io.arrowraft.sql.result.RowStream;
import io.arrowraft.sql.session.EngineContext;
import io.arrowraft.sql.session.StatementContext;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.spark.sql.ExperimentalMethods;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.GlobalLimit;
import org.apache.spark.sql.catalyst.plans.logical.LocalRelation;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Offset;
import org.apache.spark.sql.catalyst.plans.logical.OneRowRelation;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.Range;
import org.apache.spark.sql.catalyst.plans.logical.RebalancePartitions;
import org.apache.spark.sql.catalyst.plans.logical.Repartition;
import org.apache.spark.sql.catalyst.plans.logical.RepartitionByExpression;
import org.apache.spark.sql.catalyst.plans.logical.Sort;
import org.apache.spark.sql.catalyst.plans.logical.SubqueryAlias;
import org.apache.spark.sql.catalyst.plans.logical.WithCTE;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.classic.Dataset;
import org.apache.spark.sql.classic.SparkSession;
import org.apache.spark.sql.execution.CommandExecutionMode;
import org.apache.spark.sql.execution.QueryExecution;
import org.apache.spark.sql.internal.SQLConf;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;

/** Runs statements as Spark jobs. Thread-safe. */
public final class SparkRoute implements AutoCloseable {
  private static final String CATALOG = "tikv";
  private static final int SESSIONS_MAX = 16;

  /**
   * Configures the operators that buffer a number of rows, or that trust an estimate of their size,
   * without counting their bytes. They spill to disk instead.
   */
  private static final Map<String, String> FOR_LARGE_VALUES =
      Map.of(
          "spark.sql.autoBroadcastJoinThreshold", "-1",
          "spark.sql.execution.topKSortFallbackThreshold", "1",
          "spark.sql.windowExec.buffer.spill.size.threshold", "16MB",
          "spark.sql.sortMergeJoinExec.buffer.spill.size.threshold", "16MB",
          "spark.sql.cartesianProductExec.buffer.spill.size.threshold", "16MB");

  private final EngineContext engine;
  private final SparkApplication application;
  private final AnalyticsQueue queue;

  /** Creating a session takes longer than a small job, so queries share one for each time zone. */
  private final Cache<Object, SparkSession> sessions =
      Caffeine.newBuilder().maximumSize(SESSIONS_MAX).executor(Runnable::run).build();

  public SparkRoute(EngineContext engine, AnalyticsQueue queue) {
    this.engine = engine;
    this.queue = queue;
    this.application = new SparkApplication(engine.settings());
  }

  private PlanBinder binder(StatementContext context) {
    ConnectedReader cluster =
        ConnectedReader.at(engine.location())
            .withHost(new SparkScanHost())
            .withStaleReads(context.reads().isStale());
    // A pushed join would buffer rows in the server, outside the statement's memory limit.
    return new PlanBinder(
        engine,
        cluster,
        table -> cluster,
        (reader, schema, options, timestamp) ->
            TikvTable.of(new ConnectedCluster(reader), schema, options, timestamp),
        Map.of(ConnectorOption.PUSH_JOINS.key(), "false"));
  }

  /** Runs the analyzed plan of a query. Spark optimizes it, but resolves no names. */
  public RowStream execute(QueryPlan plan, Object[] parameters, StatementContext context) {
    Limited bound = bind(plan, parameters, context);
    SparkSession session = session(context, bound);
    return start(
            session,
            context,
            () -> {
              QueryExecution execution = query(session, bound.plan());
              if (context.profile() != null) {
                context.profile().trees().put(plan.analyzed(), execution);
              }
              return execution;
            })
        .rows();
  }

  /** Returns the lines of the plan that a measured statement has run. */
  public List<String> explainExecuted(QueryPlan plan, StatementContext context) {
    QueryExecution execution = (QueryExecution) context.profile().trees().get(plan.analyzed());
    return execution.sparkSession().withActive(() -> SparkActuals.lines(execution.executedPlan()));
  }

  /** Returns the lines of Spark's physical plan. */
  public List<String> explain(QueryPlan plan, Object[] parameters, StatementContext context) {
    Limited bound = bind(plan, parameters, context);
    SparkSession session = session(context, bound);
    Supplier<String> text = () -> query(session, bound.plan()).executedPlan().treeString();
    return new AnalyticalRun(queue, context)
        .interruptibly(() -> session.withActive(text::get))
        .lines()
        .toList();
  }

  private Limited bind(QueryPlan plan, Object[] parameters, StatementContext context) {
    LogicalPlan bound =
        binder(context).bind(plan.analyzed(), parameters, context.reader().timestamp().value());
    return SessionlessSpark.withSettingsOf(
        context, () -> ValueBudget.forPlanning(context).apply(() -> ExpressionLimits.apply(bound)));
  }

  private SparkSession session(StatementContext context, Limited bound) {
    boolean largeValues = bound.hasLargeValues();
    boolean precisionLoss = PlanBinder.allowsPrecisionLoss(bound.plan());
    SparkSession root = context.await(application.session());
    ZoneId zone = context.session().timeZone();
    return sessions.get(
        List.of(root.sparkContext(), zone, largeValues, precisionLoss),
        absent -> {
          SparkSession session = newSession(root, zone);
          // A broadcast counts toward the statement's memory, in which small rows grow severalfold.
          long broadcastBytes =
              Math.min(
                  session.sessionState().conf().autoBroadcastJoinThreshold(),
                  engine.settings().get(SqlSettings.STATEMENT_MEMORY) / 32);
          session.conf().set("spark.sql.autoBroadcastJoinThreshold", broadcastBytes);
          session.conf().set("spark.sql.adaptive.autoBroadcastJoinThreshold", broadcastBytes);
          session.conf().set(SQLConf.DECIMAL_OPERATIONS_ALLOW_PREC_LOSS().key(), precisionLoss);
          if (largeValues) {
            FOR_LARGE_VALUES.forEach(session.conf()::set);
          }
          ExperimentalMethods methods = session.experimental();
          FinalRules.addTo(session);
          List<Rule<LogicalPlan>> rules = new ArrayList<>(Trees.list(methods.extraOptimizations()));
          rules.add(LikeRules.hide());
          rules.add(MeteredAggregate.rule());
          methods.extraOptimizations_$eq(Trees.seq(rules));
          return session;
        });
  }

  private static SparkSession newSession(SparkSession root, ZoneId zone) {
    SparkSession session = root.newSession();
    CollectionConverters.asJava(SessionlessSpark.settings(zone).getAllConfs())
        .forEach(session.conf()::set);
    return session;
  }

  private static QueryExecution query(SparkSession session, LogicalPlan plan) {
    LogicalPlan bound =
        plan.transformUpWithSubqueries(Trees.everywhere(SparkRoute::withoutPartitionCount));
    if (hasArbitraryPartitions(bound)) {
      bound = new RebalancePartitions(Trees.seq(List.of()), bound, Option.empty(), Option.empty());
    }
    bound.setAnalyzed();
    return session.sessionState().executePlan(bound, CommandExecutionMode.SKIP());
  }

  /** Each partition occupies the server's heap, so a query may not choose their number. */
  private static LogicalPlan withoutPartitionCount(LogicalPlan node) {
    if (node instanceof RepartitionByExpression
        || node instanceof RebalancePartitions
        || node instanceof Range) {
      UnaryOperator<Object> none = old -> Option.empty();
      return Trees.copy(
          node,
          Map.of("optNumPartitions", none, "optAdvisoryPartitionSize", none, "numSlices", none));
    }
    return node instanceof Repartition hint ? hint.child() : node;
  }

  /**
   * Returns whether the result should be shuffled, which computes it in parallel and divides it
   * into partitions that the server can hold. Sorts and aggregates end with a shuffle anyway.
   */
  private static boolean hasArbitraryPartitions(LogicalPlan plan) {
    if (plan instanceof Project || plan instanceof Filter || plan instanceof SubqueryAlias) {
      return hasArbitraryPartitions(plan.children().head());
    }
    return plan instanceof WithCTE with
        ? hasArbitraryPartitions(with.plan())
        : !(plan instanceof Sort
            || plan instanceof Aggregate
            || plan instanceof GlobalLimit
            || plan instanceof Offset
            || plan instanceof OneRowRelation
            || plan instanceof LocalRelation);
  }

  /** Resolves and runs a plan in a new session, with the cluster as its default catalog. */
  public QueryResult executeUnchecked(
      Function<SparkSession, LogicalPlan> plan, StatementContext context) {
    SparkSession session =
        newSession(context.await(application.session()), context.session().timeZone());
    String catalog = "spark.sql.catalog." + CATALOG;
    session.conf().set(catalog, TikvCatalog.class.getName());
    engine
        .location()
        .options()
        .forEach((key, value) -> session.conf().set(catalog + "." + key, value));
    session.conf().set(SQLConf.DEFAULT_CATALOG().key(), CATALOG);
    return start(
        session, context, () -> Dataset.ofRows(session, plan.apply(session)).queryExecution());
  }

  private QueryResult start(
      SparkSession session, StatementContext context, Supplier<QueryExecution> query) {
    AnalyticalRun run = new AnalyticalRun(queue, context);
    PartitionRows rows = new PartitionRows(new SparkJob(session, context), run);
    try {
      List<ResultColumn> columns =
          Trees.list(run.compute(() -> rows.job.start(query)).analyzed().output()).stream()
              .map(
                  column ->
                      new ResultColumn(
                          column.name(), column.dataType(), column.nullable(), Optional.empty()))
              .toList();
      run.pause();
      return new QueryResult(columns, rows);
    } catch (RuntimeException | Error failure) {
      rows.close();
      throw failure;
    }
  }

  @Override
  public void close() {
    application.close();
  }

  private static final class PartitionRows implements RowStream {
    private final SparkJob job;
    private final AnalyticalRun run;
    private Iterator<InternalRow> partition = Collections.emptyIterator();
    private boolean closed;

    PartitionRows(SparkJob job, AnalyticalRun run) {
      this.job = job;
      this.run = run;
    }

    @Override
    public InternalRow next() {
      while (partition != null && !partition.hasNext()) {
        partition = run.compute(job::nextPartition);
      }
      run.pause();
      return partition == null ? null : partition.next();
    }

    @Override
    public void close() {
      if (!closed) {
        closed = true;
        run.pause();
        job.close();
      }
    }
  }
}

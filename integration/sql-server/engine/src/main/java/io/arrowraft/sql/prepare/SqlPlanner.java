package io.arrowraft.sql.prepare;

import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.sql.bind.Planning;
import io.arrowraft.sql.bind.StatementPlanner;
import io.arrowraft.sql.bind.analysis.ParsedSize;
import io.arrowraft.sql.bind.analysis.Relations;
import io.arrowraft.sql.bind.parameter.Parameters;
import io.arrowraft.sql.bind.parameter.StatementTemplate;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.error.Warnings;
import io.arrowraft.sql.expression.limit.ValueBudget;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.optimize.CatalystSetup;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.LiftedStatement.Position;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.plan.BoundStatement;
import io.arrowraft.sql.plan.PlannedStatement;
import io.arrowraft.sql.plan.QueryPlan;
import io.arrowraft.sql.plan.SessionQuery;
import io.arrowraft.sql.result.ResultColumn;
import io.arrowraft.sql.session.ClientSession;
import io.arrowraft.sql.session.EngineContext;
import io.arrowraft.sql.session.SessionState;
import io.arrowraft.sql.session.StatementContext;
import io.micrometer.core.instrument.Counter;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.apache.spark.sql.internal.SQLConf;

/** Plans queries and DML with Catalyst, and caches the plans. Thread-safe. */
public final class SqlPlanner {
  private static final int PARAMETER_BYTES = 64;
  private static final int PLAN_BYTES = 12_000;
  private static final int EXPRESSION_BYTES = 800;

  /** A plan with larger constants is not cached, so that each execution reserves their memory. */
  private static final int CONSTANT_BYTES_MAX = 256 << 10;

  private final StatementPlanner mysql;
  private final StatementPlanner spark;
  private final PlanCache cache;
  private final Counter hits;
  private final Counter misses;

  public SqlPlanner(EngineContext engine, StatementPlanner mysql, StatementPlanner spark) {
    this.mysql = mysql;
    this.spark = spark;
    this.cache = new PlanCache(engine);
    this.hits =
        Counter.builder("arrowraft_sql_plan_cache_hits_total")
            .description("Statements that used a cached plan.")
            .register(engine.meters());
    this.misses =
        Counter.builder("arrowraft_sql_plan_cache_misses_total")
            .description("Statements that had to be planned.")
            .register(engine.meters());
  }

  /**
   * Returns a plan that is valid for the schemas that the statement reads, and checks the
   * privileges of the user.
   */
  public BoundStatement plan(SqlText text, List<SqlValue> arguments, StatementContext context) {
    SqlText statement = text.in(context.session().dialect());
    Iterator<StatementTemplate> rows =
        StatementTemplate.of(statement, arguments, context.session()::variable);
    StatementTemplate row = rows.next();
    CachedPlan plan = find(statement, row, context);
    BoundStatement first = plan.bind(row, context);
    if (!rows.hasNext()) {
      return first;
    }
    List<BoundStatement> more = new ArrayList<>();
    while (rows.hasNext()) {
      context.checkCancelled();
      StatementTemplate previous = row;
      row = rows.next();
      if (!plan.pinned().isEmpty() || row.dependsOnClock() || !row.key().equals(previous.key())) {
        plan = find(statement, row, context);
        context.reserve(plan.pinned().isEmpty() ? 0 : plan.bytes());
      }
      context.reserve(PARAMETER_BYTES * (1L + row.parameters().size()));
      more.add(plan.bind(row, context));
    }
    return new BoundStatement(first.plan(), first.parameters(), more);
  }

  /**
   * Plans a query for DDL: in the dialect of its text rather than the session's, with its literals
   * as constants, and without the cache. It checks the privileges of the user.
   */
  public QueryPlan planAsWritten(SqlText query, StatementContext context) {
    return planAsWritten(query, this::plan, context);
  }

  /** Like {@link #planAsWritten(SqlText, StatementContext)}, with another planner. */
  public QueryPlan planAsWritten(
      SqlText query, StatementPlanner planner, StatementContext context) {
    return withPlanning(
        query,
        context.session().timeZone(),
        context,
        planning -> (QueryPlan) planner.plan(query, planning));
  }

  /** Runs an action with the settings and limits of planning, and without parameters. */
  public <T> T withPlanning(
      SqlText query, ZoneId zone, StatementContext context, Function<Planning, T> action) {
    Planning planning =
        new Planning(
            query,
            new Relations(context),
            new Parameters(List.of(), new BitSet(), context),
            context);
    return SQLConf.withExistingConf(
        CatalystSetup.planningSettings(zone),
        () -> ValueBudget.forPlanning(context).apply(() -> action.apply(planning)));
  }

  /** Returns the result columns of a statement whose arguments are unknown; none for DML. */
  public List<ResultColumn> describe(SqlText text, StatementContext context) {
    SqlText statement = text.in(context.session().dialect());
    StatementTemplate template =
        StatementTemplate.of(statement, null, context.session()::variable).next();
    PlannedStatement plan = find(statement, template, context).plan();
    if (plan instanceof SessionQuery query && query.into().isEmpty()) {
      return query.rows().columns();
    }
    return plan instanceof QueryPlan query ? query.columns() : List.of();
  }

  /**
   * Plans typical statements in the session's dialect, so that the first statement of a client
   * takes milliseconds instead of seconds. It does not contact the cluster or fill the cache.
   */
  public void warmUp(StatementContext context) {
    for (SqlText text : SqlText.split(WarmUpStatements.SCRIPT, context.session().dialect())) {
      StatementTemplate template =
          StatementTemplate.of(text, List.of(), context.session()::variable).next();
      Relations relations = new Relations(context);
      WarmUpStatements.TABLES.forEach(relations::assume);
      Parameters parameters = new Parameters(template.parameters(), new BitSet(), context);
      Planning planning = new Planning(text, relations, parameters, context);
      SQLConf.withExistingConf(
          CatalystSetup.planningSettings(context.session().timeZone()),
          () -> plan(template.lifted().text(new BitSet()), planning));
    }
  }

  private PlannedStatement plan(SqlText statement, Planning planning) {
    return (planning.text().dialect() == Dialect.MYSQL ? mysql : spark).plan(statement, planning);
  }

  private CachedPlan find(SqlText text, StatementTemplate template, StatementContext context) {
    SessionState session = context.session();
    BitSet pinned = new BitSet();
    if (template.dependsOnClock()) {
      pinned.set(0, template.parameters().size());
    } else {
      CachedPlan cached = cache.find(template, session);
      if (cached != null && cached.isCurrent(context)) {
        cached.checkPrivileges(session.user());
        hits.increment();
        return cached;
      }
      pinned.or(cache.pinned(template, session));
    }
    misses.increment();
    CachedPlan planned;
    try {
      planned =
          SQLConf.withExistingConf(
              CatalystSetup.planningSettings(session.timeZone()),
              () -> planWithFewestConstants(text, template, pinned, context));
    } catch (StackOverflowError tooDeep) {
      // The parser recurses for prefix operators, which no earlier check counts.
      throw ParsedSize.tooComplex("its operators are nested too deeply");
    }
    if (!template.dependsOnClock()) {
      cache.put(template, session, planned);
    }
    return planned;
  }

  /**
   * Plans a statement, and retries with more constants if Catalyst rejects its parameters. The last
   * attempt has no parameters, so an error is always that of the statement as it was written.
   */
  private CachedPlan planWithFewestConstants(
      SqlText text, StatementTemplate template, BitSet pinned, StatementContext context) {
    while (true) {
      Relations relations = new Relations(context);
      Parameters parameters = new Parameters(template.parameters(), pinned, context);
      Planning planning = new Planning(text, relations, parameters, context);
      ValueBudget constants = ValueBudget.forPlanning(context);
      Set<ClientSession.Condition> warnings = new LinkedHashSet<>();
      PlannedStatement plan;
      try {
        plan =
            Warnings.collect(
                (error, message) ->
                    warnings.add(new ClientSession.Condition("Warning", error, message)),
                () -> constants.apply(() -> plan(template.lifted().text(pinned), planning)));
      } catch (Exception failure) {
        constants.close();
        // Catalyst throws checked exceptions without declaring them.
        if (!mayNeedConstants(failure) || !pinMore(template, parameters, pinned)) {
          throw failure;
        }
        continue;
      }
      if (parameters.valueDependent().isEmpty()) {
        int constantBytes = (int) Math.min(constants.usedBytes(), CONSTANT_BYTES_MAX);
        return new CachedPlan(
            plan,
            relations.dependencies(),
            CachedPlan.onlyTableOf(plan, relations.dependencies()),
            relations.requirements(),
            parameters.sessionValues(),
            List.copyOf(warnings),
            pinned,
            relations.isCacheable()
                && !parameters.containsSessionConstant()
                && constantBytes < CONSTANT_BYTES_MAX,
            planning.parameterCopies(),
            PLAN_BYTES
                + constantBytes
                + EXPRESSION_BYTES * Math.min(planning.expressionCount(), 1 << 20));
      }
      constants.close();
      pinned.or(parameters.valueDependent());
    }
  }

  private static boolean mayNeedConstants(Exception failure) {
    if (failure instanceof SqlException known) {
      return switch (known.error()) {
        case SYNTAX, UNSUPPORTED, INVALID_ARGUMENT, NOT_GROUPED, ORDER_NOT_SELECTED -> true;
        default -> false;
      };
    }
    return !(failure instanceof ArrowraftException);
  }

  /** Pins the next group: parameters outside conditions, all parameters, then session values. */
  private static boolean pinMore(StatementTemplate template, Parameters parameters, BitSet pinned) {
    int before = pinned.cardinality();
    int count = template.parameters().size();
    for (int slot = 0; slot < count; slot++) {
      if (template.parameters().get(slot).position() == Position.OTHER) {
        pinned.set(slot);
      }
    }
    if (pinned.cardinality() == before) {
      pinned.set(0, count);
    }
    if (pinned.cardinality() == before && !parameters.sessionValues().isEmpty()) {
      pinned.set(count);
    }
    return pinned.cardinality() > before;
  }
}

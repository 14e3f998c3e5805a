package io.arrowraft.sql.bind.analysis;

import static io.arrowraft.spark.planner.catalyst.Trees.everywhere;
import static io.arrowraft.spark.planner.catalyst.Trees.list;
import static io.arrowraft.spark.planner.catalyst.Trees.seq;

import io.arrowraft.catalog.view.ViewDefinition;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.cluster.ConnectedReader;
import io.arrowraft.spark.planner.cluster.QueryTimestamp;
import io.arrowraft.spark.planner.cluster.ReadableCluster;
import io.arrowraft.spark.planner.table.TimeTravel;
import io.arrowraft.sql.bind.parameter.Parameters;
import io.arrowraft.sql.bind.parameter.StatementTemplate;
import io.arrowraft.sql.catalog.SqlTable;
import io.arrowraft.sql.catalog.StoredRelation;
import io.arrowraft.sql.catalog.metadata.InformationSchema;
import io.arrowraft.sql.catalog.metadata.SystemRelation;
import io.arrowraft.sql.catalog.metadata.SystemTables;
import io.arrowraft.sql.catalog.metadata.ViewText;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.collation.CollationRule;
import io.arrowraft.sql.expression.collation.SparkSqlViews;
import io.arrowraft.sql.expression.limit.ConstantCall;
import io.arrowraft.sql.expression.mysql.CharComparisons;
import io.arrowraft.sql.expression.mysql.DialectRules;
import io.arrowraft.sql.optimize.CatalystSetup;
import io.arrowraft.sql.optimize.ExistsLimits;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.SparkText;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.plan.PlanTrees;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.TableName;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.spark.sql.catalyst.AliasIdentifier;
import org.apache.spark.sql.catalyst.QueryPlanningTracker;
import org.apache.spark.sql.catalyst.analysis.FunctionRegistry$;
import org.apache.spark.sql.catalyst.analysis.FunctionRegistryBase;
import org.apache.spark.sql.catalyst.analysis.RelationChanges;
import org.apache.spark.sql.catalyst.analysis.RelationTimeTravel;
import org.apache.spark.sql.catalyst.analysis.UnresolvedFunction;
import org.apache.spark.sql.catalyst.analysis.UnresolvedRelation;
import org.apache.spark.sql.catalyst.analysis.UnresolvedTableValuedFunction;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.OneRowRelation;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.ScriptTransformation;
import org.apache.spark.sql.catalyst.plans.logical.SubqueryAlias;
import org.apache.spark.sql.catalyst.trees.TreePattern;
import org.apache.spark.sql.connector.catalog.Changelog;
import org.apache.spark.sql.connector.catalog.ChangelogContext;
import org.apache.spark.sql.execution.datasources.v2.ChangelogTable;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.DataTypes;
import scala.Option;
import scala.collection.immutable.Seq;

/** Analyzes one query of Spark's dialect: a statement, or the query of a view that it reads. */
public final class QueryAnalysis {
  private static final int VIEW_DEPTH_MAX = 16;

  private final Optional<String> namespace;
  private final Relations relations;
  private final Parameters parameters;
  private final StatementContext context;
  private final int viewDepth;

  public QueryAnalysis(
      Optional<String> namespace,
      Relations relations,
      Parameters parameters,
      StatementContext context,
      int viewDepth) {
    this.namespace = namespace;
    this.relations = relations;
    this.parameters = parameters;
    this.context = context;
    this.viewDepth = viewDepth;
  }

  public LogicalPlan analyze(LogicalPlan parsed) {
    new ParsedSize().check(parsed);
    LogicalPlan rewritten = ExistsLimits.remove(parsed);
    return CatalystSetup.INSTANCE
        .analyzer(this::resolveNames, CharComparisons::pad)
        .executeAndCheck(
            PlanTrees.transformExpressions(rewritten, ConstantCall::ofOperator),
            new QueryPlanningTracker(Option.empty()));
  }

  /** Resolves relations and checks function names. The analyzer calls it for each subquery, too. */
  private LogicalPlan resolveNames(LogicalPlan plan) {
    context.checkCancelled();
    return plan.resolveOperatorsUp(everywhere(this::resolveNode));
  }

  public LogicalPlan resolveNode(LogicalPlan node) {
    if (node instanceof UnresolvedRelation relation) {
      return relation(relation, OptionalLong.empty());
    } else if (node instanceof RelationTimeTravel travel) {
      return timeTravel(travel);
    } else if (node instanceof UnresolvedTableValuedFunction call) {
      requireFunction(call.name(), DialectRules.of(Dialect.SPARK).tableFunctions());
    } else if (node instanceof RelationChanges changes) {
      return changes(changes);
    } else if (node instanceof ScriptTransformation) {
      throw SqlError.UNSUPPORTED.exception(
          "TRANSFORM is not supported in the SQL server. Run the query in a Spark application.");
    }
    for (Expression expression : list(node.expressions())) {
      if (expression.containsPattern(TreePattern.UNRESOLVED_FUNCTION())) {
        for (UnresolvedFunction call : Trees.nodes(expression, UnresolvedFunction.class)) {
          if (!call.isInternal()) {
            requireFunction(call.nameParts(), DialectRules.of(Dialect.SPARK).functions());
          }
        }
      }
    }
    return node;
  }

  private static void requireFunction(Seq<String> name, FunctionRegistryBase<?> functions) {
    boolean builtin = name.size() == 1 || name.apply(name.size() - 2).equalsIgnoreCase("builtin");
    if (!builtin
        || !functions.functionExists(
            FunctionRegistry$.MODULE$.builtinFunctionIdentifier(name.last()))) {
      throw SqlError.UNKNOWN_FUNCTION.exception("FUNCTION %s does not exist", name.mkString("."));
    }
  }

  private LogicalPlan timeTravel(RelationTimeTravel travel) {
    if (!(travel.relation() instanceof UnresolvedRelation relation)) {
      throw SqlError.UNSUPPORTED.exception("AS OF requires the name of a table.");
    }
    if (travel.version().isDefined()) {
      return relation(relation, OptionalLong.of(TimeTravel.parseVersion(travel.version().get())));
    }
    Expression time = new Cast(travel.timestamp().get(), DataTypes.TimestampType, Option.empty());
    LogicalPlan query = new Project(seq(List.of(PlanTrees.alias(time, "t"))), new OneRowRelation());
    Object micros =
        CatalystSetup.INSTANCE.optimize(analyze(query)).plan() instanceof Project folded
                && folded.projectList().head() instanceof Alias alias
                && alias.child() instanceof Literal literal
            ? literal.value()
            : null;
    if (!(micros instanceof Long known) || known < 1_000) {
      throw SqlError.INVALID_ARGUMENT.exception(
          "TIMESTAMP AS OF requires a constant time after 1970-01-01, but got %s.",
          travel.timestamp().get().sql());
    }
    ReadableCluster cluster = ConnectedReader.at(context.engine().location());
    return relation(relation, OptionalLong.of(cluster.timestampAt(known / 1_000)));
  }

  /** Resolves {@code CHANGES FROM} to the connector's changelog, which the router reads. */
  private LogicalPlan changes(RelationChanges changes) {
    if (!(changes.relation() instanceof UnresolvedRelation relation) || relation.isStreaming()) {
      throw SqlError.UNSUPPORTED.exception("CHANGES requires the name of a table, without STREAM.");
    }
    TableName written = Relations.qualify(list(relation.multipartIdentifier()), namespace);
    TableName name = relations.stored(written, OptionalLong.empty(), Privilege.SELECT).name();
    relations.preventCaching();
    ChangelogContext range = changes.changelogContext();
    Changelog changelog =
        context
            .engine()
            .services()
            .changeQueries()
            .resolve(name, range)
            .orElseThrow(
                () ->
                    SqlError.UNKNOWN_TABLE.exception(
                        "%s is not a table at the end of the range of changes.", name));
    return qualified(
        name,
        DataSourceV2Relation.create(
            new ChangelogTable(changelog, range, false), Option.empty(), Option.empty()));
  }

  private LogicalPlan relation(UnresolvedRelation relation, OptionalLong timestamp) {
    TableName name = Relations.qualify(list(relation.multipartIdentifier()), namespace);
    if (relation.isStreaming() || !relation.options().isEmpty()) {
      throw SqlError.UNSUPPORTED.exception(
          "Table %s cannot be read as a stream or with options in the SQL server.", name);
    }
    // A read ahead of the placement driver is not repeatable, and would move the timestamps of
    // one-phase commits into the future.
    timestamp.ifPresent(
        at -> QueryTimestamp.fixed(ConnectedReader.at(context.engine().location()), at));
    Optional<SystemRelation> system =
        SystemTables.find(name.namespace(), name.name()).filter(any -> timestamp.isEmpty());
    if (system.isEmpty() && InformationSchema.isNamed(name.namespace())) {
      throw Relations.unknown(name.toString(), null);
    }
    return qualified(name, system.map(relations::system).orElseGet(() -> stored(name, timestamp)));
  }

  public static LogicalPlan qualified(TableName name, LogicalPlan rows) {
    Seq<String> qualifier = seq(List.of(Relations.CATALOG, name.namespace()));
    return new SubqueryAlias(new AliasIdentifier(name.name(), qualifier), rows);
  }

  private LogicalPlan stored(TableName name, OptionalLong timestamp) {
    // A view does not see temporary tables.
    TableName visible = viewDepth == 0 ? context.session().temporaryTables().resolve(name) : name;
    StoredRelation stored = relations.stored(visible, timestamp, Privilege.SELECT);
    if (stored instanceof StoredRelation.OfTable table) {
      return new SqlTable(table.schema(), Optional.empty(), false, timestamp).relation();
    }
    if (timestamp.isPresent()) {
      throw SqlError.UNSUPPORTED.exception("AS OF applies to tables, and %s is a view.", name);
    }
    return view(stored.name(), ((StoredRelation.OfView) stored).definition());
  }

  public static void requireViewDepth(TableName view, int depth) {
    if (depth >= VIEW_DEPTH_MAX) {
      throw SqlError.UNSUPPORTED.exception(
          "View %s refers to itself, or more than %d views are nested.", view, VIEW_DEPTH_MAX);
    }
  }

  /** Analyzes a view with its own namespace and settings, and the privileges of the invoker. */
  private LogicalPlan view(TableName name, ViewDefinition view) {
    requireViewDepth(name, viewDepth);
    if (ViewText.isMySqlOnly(view)) {
      throw SqlError.UNSUPPORTED.exception(
          "View %s has no equivalent in Spark SQL. Read it after SET arrowraft_dialect = 'mysql'.",
          name);
    }
    SparkText query = new SparkText(SqlText.parse(view.query(), Dialect.SPARK));
    if (query.hasString(StatementTemplate::isRelativeDate)) {
      relations.preventCaching();
    }
    if (ViewText.mysql(view).isPresent()) {
      TranslatedViews.requireCurrent(name, view, relations);
    }
    Optional<String> own =
        view.namespace().stream().findFirst().filter(n -> view.catalog().isEmpty());
    QueryAnalysis inner = new QueryAnalysis(own, relations, parameters, context, viewDepth + 1);
    SQLConf settings = SQLConf.get().clone();
    view.settings().forEach(settings::setConfString);
    LogicalPlan rows =
        SQLConf.withExistingConf(
            settings,
            () ->
                StoredViewColumns.select(
                    name, view, inner.analyze(new SparkParser(query, parameters::slot).query())));
    if (ViewText.mysql(view).isEmpty()) {
      SparkSqlViews.mark(rows);
    } else if (CollationRule.unknownToSpark(rows).isPresent()) {
      SparkSqlViews.exempt(rows);
    }
    return rows;
  }
}

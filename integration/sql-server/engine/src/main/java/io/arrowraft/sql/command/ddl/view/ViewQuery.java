package io.arrowraft.sql.command.ddl.view;

import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.ddl.ViewConditions;
import io.arrowraft.sql.catalog.metadata.SystemTables;
import io.arrowraft.sql.catalog.metadata.ViewText;
import io.arrowraft.sql.command.ddl.apply.ElementNames;
import io.arrowraft.sql.command.ddl.apply.SchemaExecutor;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.collation.SparkSqlViews;
import io.arrowraft.sql.expression.limit.LimitedParser;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.QueryText;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.tree.query.Query;
import io.arrowraft.sql.plan.QueryPlan;
import io.arrowraft.table.TableName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.SubqueryAlias;

/**
 * The query of a view, in Spark SQL and, if it was written in MySQL's dialect, in that.
 *
 * <p>The Spark SQL for MySQL's text is the same text if that has the same plan in Spark's dialect.
 * Otherwise its select list, {@code WHERE} and, if needed, {@code GROUP BY} are replaced with the
 * SQL of their resolved expressions, so that {@code length(s)} becomes {@code octet_length(s)}. If
 * the plans still differ, it is a query that fails. Both plans apply MySQL's collations and have
 * the stored types, so a Spark application also needs the {@link ViewConditions}.
 *
 * @param plan the query in the session's dialect
 * @param sparkNames the names that Spark gives to the same columns
 */
record ViewQuery(
    String sql,
    Optional<String> mysql,
    QueryPlan plan,
    List<String> sparkNames,
    ViewConditions conditions) {
  /** The functions that the planner provides in both dialects, but that Spark does not have. */
  private static final Set<String> SERVER_FUNCTIONS =
      Set.of("DATABASE", "SCHEMA", "SYSTEM_USER", "CONNECTION_ID", "LAST_INSERT_ID");

  static ViewQuery of(SchemaExecutor schemas, TableName view, SqlText written) {
    if (new QueryText(written).hasVariable()) {
      throw SqlError.VIEW_WITH_VARIABLE.exception("View's SELECT contains a variable or parameter");
    }
    QueryPlan plan =
        written.dialect() == Dialect.SPARK
            ? schemas.planAsWritten(written)
            : schemas.planView(written, new HashMap<>());
    List<String> read = relations(plan.resolved());
    if (ElementNames.contains(read, view.toString())) {
      throw SqlError.UNSUPPORTED.exception("View %s cannot read itself.", view);
    }
    Optional<String> serverOnly = serverOnlyPart(written, read);
    return written.dialect() == Dialect.SPARK
        ? ofSparkText(schemas, written, plan, serverOnly)
        : ofMySqlText(schemas, written, plan, serverOnly);
  }

  private static ViewQuery ofSparkText(
      SchemaExecutor schemas, SqlText written, QueryPlan plan, Optional<String> serverOnly) {
    if (serverOnly.isPresent()) {
      throw SqlError.UNSUPPORTED.exception(
          "A view cannot use %s, which Spark does not have.", serverOnly.get());
    }
    new LimitedParser().parseQuery(written.source());
    SparkSqlViews.mark(plan.resolved());
    return new ViewQuery(
        written.source(),
        Optional.empty(),
        plan,
        names(plan),
        ViewInputs.conditionsOf(schemas, plan.resolved()));
  }

  private static ViewQuery ofMySqlText(
      SchemaExecutor schemas, SqlText written, QueryPlan plan, Optional<String> serverOnly) {
    // The text of an expression names a derived table's column, so expand the standard form's
    // stars.
    SqlText unexpanded = standardForm(written, Map.of());
    Map<Query.Star, String> stars = new HashMap<>();
    schemas.planView(unexpanded, stars);
    SqlText query = standardForm(unexpanded, stars);
    List<String> numbered =
        IntStream.range(0, plan.columns().size()).mapToObj(i -> "c" + i).toList();
    return new SparkSqlCandidates(query, plan.resolved())
        .inOrder().stream()
            .filter(any -> serverOnly.isEmpty())
            .map(candidate -> equivalent(schemas, query, plan, candidate))
            .flatMap(Optional::stream)
            .findFirst()
            .orElseGet(
                () ->
                    new ViewQuery(
                        ViewText.failing(numbered),
                        Optional.of(query.source()),
                        plan,
                        numbered,
                        new ViewConditions(Optional.empty(), List.of())));
  }

  private static Optional<ViewQuery> equivalent(
      SchemaExecutor schemas, SqlText query, QueryPlan plan, Supplier<String> candidate) {
    try {
      String sql =
          new QueryText(SqlText.parse(candidate.get(), Dialect.SPARK)).withUnambiguousConditions();
      new LimitedParser().parseQuery(sql);
      QueryPlan spark = schemas.planAsWritten(SqlText.parse(sql, Dialect.SPARK));
      if (!spark.optimized().sameResult(plan.optimized())) {
        return Optional.empty();
      }
      return Optional.of(
          new ViewQuery(
              sql,
              Optional.of(query.source()),
              plan,
              names(spark),
              ViewInputs.conditionsOf(schemas, spark.resolved())));
    } catch (Exception rejected) { // Catalyst's exceptions are checked, but not declared.
      if (rejected instanceof ArrowraftException failure) {
        throw failure;
      }
      schemas.context().checkCancelled();
      return Optional.empty();
    }
  }

  private static List<String> names(QueryPlan plan) {
    return Trees.list(plan.resolved().output()).stream().map(Attribute::name).toList();
  }

  /** Returns a function, an operator or a table of a query that only the server has. */
  private static Optional<String> serverOnlyPart(SqlText query, List<String> relations) {
    QueryText text = new QueryText(query);
    return text.findCall(SERVER_FUNCTIONS)
        .or(text::findQuantifier)
        .or(() -> relations.stream().filter(ViewQuery::isSystemTable).findFirst());
  }

  private static boolean isSystemTable(String relation) {
    String[] parts = relation.split("\\.", 2);
    return SystemTables.find(parts[0], parts[1]).isPresent();
  }

  /** Returns the tables and views that a plan reads, as {@code database.name}. */
  static List<String> relations(LogicalPlan plan) {
    return Stream.concat(Trees.list(plan.subqueriesAll()).stream(), Stream.of(plan))
        .flatMap(part -> Trees.nodes(part, SubqueryAlias.class).stream())
        .filter(relation -> relation.identifier().qualifier().nonEmpty())
        .map(relation -> relation.identifier().qualifier().last() + "." + relation.alias())
        .toList();
  }

  /**
   * Returns the text with its own spacing, but without comments and stars, and with literals and
   * names that need no {@code sql_mode}.
   */
  private static SqlText standardForm(SqlText query, Map<Query.Star, String> stars) {
    QueryText text = new QueryText(query);
    Optional<String> operator = text.findModeDependentOperator();
    if (operator.isPresent()) {
      throw SqlError.UNSUPPORTED.exception(
          "A view cannot use %s with the meaning that this sql_mode gives it. Use CONCAT or !.",
          operator.get());
    }
    List<QueryText.Replacement> expansions = new ArrayList<>();
    stars.forEach(
        (star, columns) ->
            expansions.add(new QueryText.Replacement(star.start(), star.end(), columns)));
    return SqlText.parse(text.standardForm(expansions));
  }
}

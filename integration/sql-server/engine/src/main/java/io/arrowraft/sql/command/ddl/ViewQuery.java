package io.arrowraft.sql.command.ddl;

import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.ddl.ViewConditions;
import io.arrowraft.sql.catalog.metadata.SqlQuoting;
import io.arrowraft.sql.catalog.metadata.SystemTables;
import io.arrowraft.sql.catalog.metadata.ViewText;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.collation.SparkSqlViews;
import io.arrowraft.sql.expression.limit.ExpressionLimits;
import io.arrowraft.sql.expression.limit.LimitedParser;
import io.arrowraft.sql.optimize.ParameterSlot;
import io.arrowraft.sql.optimize.QueryPlan;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.SyntaxOption;
import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.query.Query;
import io.arrowraft.table.TableName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.AttributeReference;
import org.apache.spark.sql.catalyst.expressions.CurrentTimestamp;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.RuntimeReplaceable;
import org.apache.spark.sql.catalyst.expressions.SubqueryExpression;
import org.apache.spark.sql.catalyst.expressions.Unevaluable;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.SubqueryAlias;
import org.apache.spark.sql.types.TimestampType;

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

  /** Spark reads the stored text without the server's rewrites. */
  ViewQuery {
    List<Token> tokens = SqlText.parse(sql, Dialect.SPARK).tokens();
    StringBuilder unambiguous = new StringBuilder(sql);
    for (int at = tokens.size() - 1; at >= 0; at--) {
      if (SqlText.resemblesAlias(tokens, at)) {
        unambiguous.insert(tokens.get(at + 3).start(), ')').insert(tokens.get(at + 1).start(), '(');
      }
    }
    sql = unambiguous.toString();
  }

  static ViewQuery of(SchemaExecutor schemas, TableName view, SqlText written) {
    if (written.tokens().stream().anyMatch(token -> token.kind() == Token.Kind.VARIABLE)) {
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
    if (written.dialect() == Dialect.SPARK) {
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
    // The text of an expression names a derived table's column, so expand the standard form's
    // stars.
    SqlText unexpanded = standardForm(written, Map.of());
    Map<Query.Star, String> stars = new HashMap<>();
    schemas.planView(unexpanded, stars);
    SqlText query = standardForm(unexpanded, stars);
    List<String> numbered =
        IntStream.range(0, plan.columns().size()).mapToObj(i -> "c" + i).toList();
    return Stream.<Supplier<String>>of(
            query::source,
            () -> withResolvedExpressions(query, plan, false),
            () -> withResolvedExpressions(query, plan, true))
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
      String sql = candidate.get();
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
    for (int at = 0; at < query.tokens().size(); at++) {
      Token token = query.token(at);
      boolean quantifies =
          Set.of("ALL", "ANY", "SOME").contains(token.keyword())
              && query.token(at + 2).is("SELECT")
              && query.token(at - 1).kind() == Token.Kind.SYMBOL;
      if (query.token(at + 1).is("(")
          && (quantifies || SERVER_FUNCTIONS.contains(token.keyword()))) {
        return Optional.of(token.text());
      }
    }
    return relations.stream()
        .filter(
            name -> {
              String[] parts = name.split("\\.", 2);
              return SystemTables.find(parts[0], parts[1]).isPresent();
            })
        .findFirst();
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
    Map<Integer, Query.Star> starts = new HashMap<>();
    stars.keySet().forEach(star -> starts.put(star.start(), star));
    StringBuilder sql = new StringBuilder();
    int end = 0;
    for (Token token : query.tokens()) {
      if ((token.is("||") && query.options().contains(SyntaxOption.PIPES_AS_CONCAT))
          || (token.is("NOT") && query.options().contains(SyntaxOption.HIGH_NOT_PRECEDENCE))) {
        throw SqlError.UNSUPPORTED.exception(
            "A view cannot use %s with the meaning that this sql_mode gives it. Use CONCAT or !.",
            token.text());
      }
      Query.Star star = starts.get(token.start());
      if (star != null) {
        sql.append(' ')
            .append(stars.get(star))
            .append(query.source().startsWith(" ", star.end()) ? "" : " ");
        end = star.end();
      } else if (token.start() >= end) {
        sql.append(token.start() > end ? " " : "").append(token.sql());
        end = token.end();
      }
    }
    return SqlText.parse(sql.toString());
  }

  /** The result need not be correct, because the caller compares its plan with the original. */
  private static String withResolvedExpressions(SqlText query, QueryPlan plan, boolean grouping) {
    TokenCursor tokens = query.cursor();
    boolean parenthesized = tokens.accept("(");
    if (!tokens.accept("SELECT")) {
      return query.source();
    }
    String start =
        (parenthesized ? "(SELECT " : "SELECT ") + (tokens.accept("DISTINCT") ? "DISTINCT " : "");
    List<LogicalPlan> nodes = Trees.nodes(plan.resolved(), LogicalPlan.class);
    StringJoiner columns = new StringJoiner(", ");
    for (Attribute column : Trees.list(plan.resolved().output())) {
      columns.add(sql(definition(column, nodes)) + " AS " + SqlQuoting.identifier(column.name()));
    }
    tokens.until("FROM");
    String from = SqlText.join(tokens.until("WHERE", "GROUP"));
    if (tokens.accept("WHERE")) {
      String written = SqlText.join(tokens.until("GROUP", "HAVING", "WINDOW", "ORDER", "LIMIT"));
      // A filter above an aggregate is the HAVING clause.
      from +=
          " WHERE "
              + nodes.stream()
                  .filter(
                      node ->
                          node instanceof Filter filter && !(filter.child() instanceof Aggregate))
                  .map(node -> ((Filter) node).condition())
                  .findFirst()
                  .filter(condition -> !SubqueryExpression.hasSubquery(condition))
                  .map(ViewQuery::sql)
                  .orElse(written);
    }
    if (grouping && tokens.accept("GROUP")) {
      tokens.until("HAVING", "WINDOW", "ORDER", "LIMIT");
      from +=
          Trees.nodes(plan.resolved(), Aggregate.class).stream()
              .limit(1)
              .flatMap(node -> Trees.list(node.groupingExpressions()).stream())
              .map(ViewQuery::sql)
              .collect(Collectors.joining(", ", " GROUP BY ", ""));
    }
    return (start + columns + " " + from + " " + SqlText.join(tokens.rest())).strip();
  }

  /** Replaces the columns that a query block computes with their expressions. */
  private static Expression definition(Expression value, List<LogicalPlan> nodes) {
    for (LogicalPlan node : nodes) {
      if (node instanceof SubqueryAlias) {
        break;
      }
      for (Expression each : Trees.list(node.expressions())) {
        if (each instanceof Alias alias
            && value instanceof Attribute column
            && alias.exprId().equals(column.exprId())) {
          return definition(alias.child(), nodes);
        }
      }
    }
    return value.mapChildren(child -> definition(child, nodes));
  }

  private static String sql(Expression resolved) {
    // Constants may have been converted by functions that only the server has.
    return resolved
        .transformDown(
            Trees.everywhere(
                node ->
                    isConstant(node)
                        ? new Literal(
                            ExpressionLimits.applyEverywhere(node).eval(null), node.dataType())
                        : node))
        .transformUp(Trees.everywhere(ViewQuery::portable))
        .sql();
  }

  private static boolean isConstant(Expression node) {
    return node.foldable()
        && !node.exists(part -> part instanceof RuntimeReplaceable || part instanceof Unevaluable);
  }

  private static Expression portable(Expression node) {
    if (node instanceof AttributeReference column) {
      // A Spark session may have another name for the catalog.
      List<String> qualifier = Trees.list(column.qualifier());
      return column.withQualifier(
          Trees.seq(qualifier.subList(Math.max(0, qualifier.size() - 1), qualifier.size())));
    }
    return node instanceof ParameterSlot && node.dataType() instanceof TimestampType
        ? new CurrentTimestamp()
        : node;
  }
}

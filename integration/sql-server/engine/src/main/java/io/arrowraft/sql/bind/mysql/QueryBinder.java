package io.arrowraft.sql.bind.mysql;

import static io.arrowraft.spark.planner.catalyst.Trees.list;
import static io.arrowraft.spark.planner.catalyst.Trees.seq;

import io.arrowraft.sql.bind.Planning;
import io.arrowraft.sql.catalog.metadata.SqlQuoting;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.mysql.MySqlFunctions;
import io.arrowraft.sql.parser.MySqlParser;
import io.arrowraft.sql.parser.tree.query.LimitClause;
import io.arrowraft.sql.parser.tree.query.Query;
import io.arrowraft.sql.parser.tree.query.SelectStatement;
import io.arrowraft.sql.parser.tree.query.TrailingClauses;
import io.arrowraft.sql.parser.tree.query.WithClause;
import io.arrowraft.sql.plan.PlanTrees;
import io.arrowraft.sql.plan.QueryPlan;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.spark.sql.AnalysisException;
import org.apache.spark.sql.catalyst.analysis.DeduplicateRelations;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.MetadataAttribute$;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.OrderUtils;
import org.apache.spark.sql.catalyst.plans.logical.CTERelationDef;
import org.apache.spark.sql.catalyst.plans.logical.Except;
import org.apache.spark.sql.catalyst.plans.logical.GlobalLimit;
import org.apache.spark.sql.catalyst.plans.logical.Intersect;
import org.apache.spark.sql.catalyst.plans.logical.LateralJoin;
import org.apache.spark.sql.catalyst.plans.logical.LocalLimit;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Offset;
import org.apache.spark.sql.catalyst.plans.logical.OneRowRelation;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.Union;
import org.apache.spark.sql.catalyst.plans.logical.WithCTE;
import org.apache.spark.sql.catalyst.trees.TreePattern;

/** Binds query expressions: set operations, {@code VALUES} and {@code WITH}. */
final class QueryBinder {
  /** Catalyst recurses into trees. */
  private static final int DEPTH_MAX = 300;

  /** A {@code WITH} query is bound for each reference, so a short text can need many steps. */
  private static final int STEPS_MAX = 500_000;

  private static final int REFERENCES_MAX = 1_000;

  private Planning planning;

  /** Collects the expansion of each star for a new view; otherwise null. */
  Map<Query.Star, String> stars;

  private final Map<Query, Destination> destinations = new IdentityHashMap<>();

  private final List<CTERelationDef> shared = new ArrayList<>();
  private final DefaultValues defaults = new DefaultValues();
  private int depth;
  private int steps;
  private int references;

  QueryBinder(Planning planning) {
    this.planning = planning;
  }

  Planning planning() {
    return planning;
  }

  DefaultValues defaults() {
    return defaults;
  }

  /** Binds a part of the statement, within the limits on its size. */
  <T> T nested(Supplier<T> part) {
    planning.checkCancelled();
    if (++depth > DEPTH_MAX) {
      throw Planning.tooComplex("more than " + DEPTH_MAX + " operators are chained");
    } else if (++steps > STEPS_MAX || references > REFERENCES_MAX) {
      throw Planning.tooComplex(
          "its nested expressions and WITH queries expand to too large a plan");
    }
    try {
      return part.get();
    } finally {
      depth--;
    }
  }

  void setDestination(Query outermost, Destination destination) {
    destinations.put(outermost instanceof Query.With with ? with.body() : outermost, destination);
  }

  Destination destinationOf(Query.Select block) {
    return destinations.getOrDefault(block, Destination.PLAN);
  }

  void recordStar(Query.Star star, List<FromColumns.Entry> columns) {
    if (stars != null && !star.equals(Query.Star.IMPLICIT)) {
      stars.put(
          star,
          columns.stream()
              .map(
                  column ->
                      SqlQuoting.identifier(column.table())
                          + "."
                          + SqlQuoting.identifier(column.name()))
              .collect(Collectors.joining(", ")));
    }
  }

  /** Binds the text of a view, whose planning resolves the names within it. */
  LogicalPlan view(Planning inner, List<String> columns) {
    Planning outer = planning;
    Map<Query.Star, String> outerStars = stars;
    planning = inner;
    stars = null;
    try {
      SelectStatement read = (SelectStatement) MySqlParser.parseData(inner.text());
      return asTable(bind(read.query(), Scope.EMPTY), columns);
    } finally {
      planning = outer;
      stars = outerStars;
    }
  }

  void countReference() {
    references++;
  }

  /** Registers a {@code WITH} query that must run only once. */
  void share(CTERelationDef definition) {
    shared.add(definition);
  }

  private LogicalPlan withShared(LogicalPlan plan) {
    return shared.isEmpty() ? plan : new WithCTE(plan, seq(List.copyOf(shared)));
  }

  /**
   * Returns a join with a {@code LATERAL} table, after checking that Catalyst can decorrelate it.
   */
  LogicalPlan checked(LateralJoin join) {
    try {
      planning.checked(withShared(join));
    } catch (Exception failure) {
      // Catalyst's message would show its own plan.
      if (failure instanceof AnalysisException rejected && "0A000".equals(rejected.getSqlState())) {
        throw SqlError.UNSUPPORTED.exception(
            "This LATERAL table cannot be converted to a join. Refer to earlier tables only in its WHERE clause, or use a subquery in the select list.");
      }
      throw failure;
    }
    return join;
  }

  /** Optimizes a complete plan. */
  QueryPlan optimize(LogicalPlan plan) {
    LogicalPlan whole = withShared(plan);
    planning.checkSize(whole);
    // An operator such as BETWEEN repeats its operand, and with it the tables of a subquery.
    return planning.optimize(
        whole.containsPattern(TreePattern.PLAN_EXPRESSION())
            ? DeduplicateRelations.apply(whole)
            : whole);
  }

  /** Returns a plan whose columns are named by their labels. */
  LogicalPlan bind(Query query, Scope scope) {
    return nested(
        () -> {
          if (query instanceof Query.Select select) {
            return new SelectBinder(this, select, scope).bind();
          } else if (query instanceof Query.With with) {
            return bind(with.body(), scopeOf(with.clause(), scope));
          } else if (query instanceof Query.Ordered ordered) {
            return ordered(bind(ordered.input(), scope), ordered.trailing(), scope);
          } else if (query instanceof Query.SetOperation set) {
            return combine(
                set.operator(),
                set.all(),
                set.operands().stream().map(each -> bind(each, scope)).toList());
          }
          return values((Query.Values) query, scope);
        });
  }

  Scope scopeOf(WithClause with, Scope around) {
    Scope scope = around;
    Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    for (WithClause.Definition table : with.definitions()) {
      if (!names.add(table.name())) {
        throw FromBinder.duplicateAlias(table.name());
      }
      scope = scope.with(new CommonTable(this, table, with.recursive(), scope));
    }
    return scope;
  }

  LogicalPlan ordered(LogicalPlan rows, TrailingClauses trailing, Scope scope) {
    Relation input = new Relation(rows, FromColumns.of(null, null, list(rows.output())));
    return new SelectBinder(this, Query.Select.all(null, null, trailing), scope)
        .bind(input, List.of());
  }

  private LogicalPlan values(Query.Values values, Scope scope) {
    ExpressionBinder binder = new ExpressionBinder(this, new QueryBlock(scope));
    return tableOf(values.rows().stream().map(row -> binder.values(row.values())).toList());
  }

  /** Returns rows whose columns are named {@code column_0}, {@code column_1} and so on. */
  static LogicalPlan tableOf(List<List<Expression>> rows) {
    List<LogicalPlan> operands = new ArrayList<>();
    for (List<Expression> row : rows) {
      List<NamedExpression> columns = new ArrayList<>();
      row.forEach(value -> columns.add(PlanTrees.alias(value, "column_" + columns.size())));
      operands.add(new Project(seq(columns), new OneRowRelation()));
    }
    return combine(Query.SetOperator.UNION, /* all= */ true, operands);
  }

  /** Applies a set operator to operands, whose columns are first converted to common types. */
  static LogicalPlan combine(Query.SetOperator operator, boolean all, List<LogicalPlan> given) {
    List<LogicalPlan> operands = withCommonTypes(given);
    if (operator == Query.SetOperator.UNION) {
      LogicalPlan union =
          operands.size() == 1 ? operands.get(0) : new Union(seq(operands), false, false);
      return all ? union : Aggregation.distinct(union);
    } else if (operands.size() > DEPTH_MAX) {
      throw Planning.tooComplex("more than " + DEPTH_MAX + " operators are chained");
    } else if (!operands
        .get(0)
        .output()
        .forall(column -> OrderUtils.isOrderable(column.dataType()))) {
      throw SqlError.UNSUPPORTED.exception(
          "%s cannot compare JSON or maps. Cast them to CHAR.", operator);
    }
    return operands.stream()
        .reduce(
            (left, right) ->
                operator == Query.SetOperator.EXCEPT
                    ? new Except(left, right, all)
                    : new Intersect(left, right, all))
        .orElseThrow();
  }

  private static List<LogicalPlan> withCommonTypes(List<LogicalPlan> operands) {
    List<List<Attribute>> outputs = operands.stream().map(each -> list(each.output())).toList();
    outputs.forEach(output -> requireSameWidth(outputs.get(0), output));
    List<List<Expression>> columns =
        IntStream.range(0, outputs.get(0).size())
            .mapToObj(
                column ->
                    MySqlFunctions.unify(
                        outputs.stream().<Expression>map(output -> output.get(column)).toList()))
            .toList();
    return IntStream.range(0, operands.size())
        .mapToObj(
            operand ->
                converted(
                    operands.get(operand),
                    columns.stream().map(values -> values.get(operand)).toList()))
        .toList();
  }

  static void requireSameWidth(List<Attribute> first, List<Attribute> other) {
    if (first.size() != other.size()) {
      throw SqlError.SET_OPERAND_COLUMNS.exception(
          "The used SELECT statements have a different number of columns");
    }
  }

  /** Replaces the values of a plan's columns, and keeps their names. */
  static LogicalPlan converted(LogicalPlan rows, List<Expression> values) {
    List<Attribute> output = list(rows.output());
    return values.equals(output)
        ? rows
        : named(rows, values, output.stream().map(Attribute::name).toList());
  }

  /** Returns a projection with distinct attributes. */
  static LogicalPlan named(
      LogicalPlan rows, List<? extends Expression> values, List<String> names) {
    Set<ExprId> used = new HashSet<>();
    List<NamedExpression> columns = new ArrayList<>();
    for (Expression value : values) {
      String name = names.get(columns.size());
      columns.add(
          value instanceof Attribute column
                  && column.name().equals(name)
                  && !MetadataAttribute$.MODULE$.isValid(column.metadata())
                  && used.add(column.exprId())
              ? column
              : PlanTrees.alias(value, name));
    }
    return new Project(seq(columns), rows);
  }

  /** Applies the column list of a derived table, and requires distinct names. */
  static LogicalPlan asTable(LogicalPlan rows, List<String> names) {
    List<Attribute> output = list(rows.output());
    if (!names.isEmpty() && names.size() != output.size()) {
      throw SqlError.COLUMN_LIST_MISMATCH.exception(
          "The column list has %d names, but its query returns %d columns.",
          names.size(), output.size());
    }
    LogicalPlan table = names.isEmpty() ? rows : renamed(rows, names);
    Set<String> seen = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    for (Attribute column : list(table.output())) {
      if (!seen.add(column.name())) {
        throw SqlError.DUPLICATE_COLUMN.exception("Duplicate column name '%s'", column.name());
      }
    }
    return table;
  }

  private static LogicalPlan renamed(LogicalPlan rows, List<String> names) {
    return rows instanceof Project select
        ? named(
            select.child(),
            list(select.projectList()).stream()
                .map(item -> item instanceof Alias alias ? alias.child() : (Expression) item)
                .toList(),
            names)
        : named(rows, list(rows.output()), names);
  }

  static LogicalPlan limit(LogicalPlan rows, LimitClause limit) {
    LogicalPlan rest =
        limit.offset() == 0 ? rows : new Offset(PlanTrees.literal(limit.offset()), rows);
    if (limit.count().isEmpty()) {
      return rest;
    }
    Expression count = PlanTrees.literal(limit.count().getAsInt());
    return new GlobalLimit(count, new LocalLimit(count, rest));
  }
}

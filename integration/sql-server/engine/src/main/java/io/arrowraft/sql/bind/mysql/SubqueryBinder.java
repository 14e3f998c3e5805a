package io.arrowraft.sql.bind.mysql;

import static io.arrowraft.spark.planner.catalyst.Trees.everywhere;
import static io.arrowraft.spark.planner.catalyst.Trees.list;
import static io.arrowraft.spark.planner.catalyst.Trees.seq;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.correlation.OuterValue;
import io.arrowraft.sql.expression.correlation.PerRowValue;
import io.arrowraft.sql.expression.mysql.MySqlFunctions;
import io.arrowraft.sql.expression.mysql.OperatorCalls;
import io.arrowraft.sql.expression.mysql.TimeStringComparisons;
import io.arrowraft.sql.parser.tree.query.LimitClause;
import io.arrowraft.sql.parser.tree.query.QuantifiedComparison;
import io.arrowraft.sql.parser.tree.query.Query;
import io.arrowraft.sql.plan.PlanTrees;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.expressions.Add;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Exists;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.GetStructField;
import org.apache.spark.sql.catalyst.expressions.GreaterThan;
import org.apache.spark.sql.catalyst.expressions.If;
import org.apache.spark.sql.catalyst.expressions.IsNotNull;
import org.apache.spark.sql.catalyst.expressions.IsNull;
import org.apache.spark.sql.catalyst.expressions.LateralSubquery;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.Not;
import org.apache.spark.sql.catalyst.expressions.Or;
import org.apache.spark.sql.catalyst.expressions.OuterReference;
import org.apache.spark.sql.catalyst.expressions.ScalarSubquery;
import org.apache.spark.sql.catalyst.expressions.SubqueryExpression;
import org.apache.spark.sql.catalyst.expressions.aggregate.Max;
import org.apache.spark.sql.catalyst.optimizer.BooleanSimplification;
import org.apache.spark.sql.catalyst.optimizer.CollapseProject;
import org.apache.spark.sql.catalyst.optimizer.SimplifyBinaryComparison;
import org.apache.spark.sql.catalyst.plans.InnerLike;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.GlobalLimit;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.Sort;
import org.apache.spark.sql.catalyst.plans.logical.SubqueryAlias;
import org.apache.spark.sql.catalyst.plans.logical.Union;
import org.apache.spark.sql.types.DataTypes;
import scala.Option;
import scala.collection.immutable.Seq;

/**
 * Binds the subqueries in the expressions of one block.
 *
 * <p>{@code IN}, {@code ANY} and {@code ALL} become {@code EXISTS} with the comparison as a filter,
 * so that they convert their operands as any comparison does. A correlated subquery is left to
 * Catalyst, which turns it into a join, if only its filters refer to this block. Any other becomes
 * a {@link PerRowValue}.
 */
final class SubqueryBinder {
  private final QueryBinder queries;
  private final QueryBlock block;

  SubqueryBinder(QueryBinder queries, QueryBlock block) {
    this.queries = queries;
    this.block = block;
  }

  static void requireColumns(int expected, int actual) {
    if (expected != actual) {
      throw SqlError.OPERAND_COLUMNS.exception("Operand should contain %d column(s)", expected);
    }
  }

  private LogicalPlan bind(Query query) {
    return queries.bind(query, block.subqueryScope());
  }

  /** Returns the values of a query that has at most one row. */
  List<Expression> row(Query query) {
    LogicalPlan plan = bind(query);
    List<Expression> columns = new ArrayList<>(list(plan.output()));
    if (columns.size() == 1) {
      return List.of(MySqlFunctions.shown(scalar(Projection.unrounded(plan)), columns.get(0)));
    }
    Expression struct = scalar(select(ExpressionBinder.asOperand(columns), plan));
    return IntStream.range(0, columns.size())
        .<Expression>mapToObj(i -> new GetStructField(struct, i, Option.empty()))
        .toList();
  }

  private static LogicalPlan select(Expression value, LogicalPlan rows) {
    return new Project(seq(List.of(PlanTrees.alias(value, "value"))), rows);
  }

  Expression exists(Query query) {
    return exists(withoutLimit(bind(query)));
  }

  /** Drops a limit that keeps at least one row, for which Catalyst would number all rows. */
  private static LogicalPlan withoutLimit(LogicalPlan rows) {
    return rows instanceof GlobalLimit limit && !limit.limitExpr().equals(PlanTrees.literal(0))
        ? limit.child().children().head()
        : rows;
  }

  /**
   * Returns an expression that is true exactly if a quantified comparison has the wanted value.
   * {@code a IN (SELECT b ...)} is true if a row has {@code a = b}, and false if no row has {@code
   * a = b OR (a = b) IS NULL}.
   */
  Expression test(QuantifiedComparison quantified, List<Expression> left, boolean wanted) {
    LogicalPlan rows = bind(quantified.query());
    Expression deciding = decidingCondition(quantified, left, rows);
    boolean oneRowSuffices = wanted != quantified.isAll();
    if (oneRowSuffices) {
      return exists(new Filter(deciding, rows));
    }
    Expression mayDecide = deciding.nullable() ? new Or(deciding, new IsNull(deciding)) : deciding;
    return new Not(exists(new Filter(mayDecide, rows)));
  }

  /** Returns the value of a quantified comparison, which may be unknown. */
  Expression value(QuantifiedComparison quantified, List<Expression> left) {
    LogicalPlan rows = bind(quantified.query());
    Expression deciding = decidingCondition(quantified, left, rows);
    Expression decided = exists(new Filter(deciding, rows));
    if (deciding.nullable()) {
      Expression unknown = new Literal(null, DataTypes.BooleanType);
      decided =
          new If(
              decided,
              Literal.TrueLiteral(),
              new If(isUnknownForSomeRow(quantified, left), unknown, Literal.FalseLiteral()));
    }
    return quantified.isAll() ? new Not(decided) : decided;
  }

  /** Returns the condition under which one row makes {@code ANY} true or {@code ALL} false. */
  private Expression decidingCondition(
      QuantifiedComparison quantified, List<Expression> left, LogicalPlan rows) {
    requireColumns(left.size(), rows.output().size());
    Expression comparison =
        OperatorCalls.compare(
            quantified.operator(),
            ExpressionBinder.asOperand(left.stream().map(block.exported()::export).toList()),
            ExpressionBinder.asOperand(TimeStringComparisons.subqueryColumns(rows, left)));
    return !quantified.isAll()
        ? comparison
        : comparison instanceof Not not ? not.child() : new Not(comparison);
  }

  /** Returns whether the comparison is unknown for some row. */
  private Expression isUnknownForSomeRow(QuantifiedComparison quantified, List<Expression> left) {
    LogicalPlan rows = bind(quantified.query());
    if (left.size() > 1 || !left.get(0).deterministic()) {
      return exists(new Filter(new IsNull(decidingCondition(quantified, left, rows)), rows));
    }
    // One pass over the rows suffices: the result is NULL without rows, and 1 if one is NULL.
    Alias hasNull =
        PlanTrees.alias(
            new Max(nullAsOne(rows.output().head())).toAggregateExpression(), "has_null");
    Expression nulls =
        scalar(new Aggregate(seq(List.of()), seq(List.of(hasNull)), rows, Option.empty()));
    return new GreaterThan(new Add(nulls, nullAsOne(left.get(0))), PlanTrees.literal(0));
  }

  private static Expression nullAsOne(Expression value) {
    return new If(new IsNull(value), PlanTrees.literal(1), PlanTrees.literal(0));
  }

  private Expression exists(LogicalPlan rows) {
    // Catalyst discards the computed columns of the topmost projection, even if a condition reads
    // them.
    return isJoinable(rows, /* scalar= */ false)
        ? asJoinable(
            select(PlanTrees.literal(1), rows),
            (plan, outer) ->
                new Exists(
                    plan, outer, NamedExpression.newExprId(), seq(List.of()), Option.empty()))
        : new IsNotNull(
            perRow(select(PlanTrees.literal(1), QueryBinder.limit(rows, LimitClause.of(1)))));
  }

  private Expression scalar(LogicalPlan rows) {
    // Catalyst needs a second join unless an aggregate is the root of the subquery.
    boolean aggregates = rows instanceof Project project && project.child() instanceof Aggregate;
    return !dependsOnChance(rows) && isJoinable(rows, /* scalar= */ true)
        ? asJoinable(aggregates ? CollapseProject.apply(rows) : rows, SubqueryBinder::scalarOf)
        : perRow(rows);
  }

  private static Expression scalarOf(LogicalPlan plan, Seq<Expression> outer) {
    return new ScalarSubquery(
        plan,
        outer,
        NamedExpression.newExprId(),
        seq(List.of()),
        Option.empty(),
        Option.empty(),
        Option.empty());
  }

  /** Returns a {@code LATERAL} table, which only Catalyst can run. */
  LateralSubquery lateral(LogicalPlan rows) {
    if (rows.subqueriesAll().exists(inner -> !references(inner).isEmpty())) {
      throw SqlError.UNSUPPORTED.exception(
          "A subquery within a LATERAL table cannot refer to an earlier table. Select the column in the LATERAL table first.");
    }
    // Catalyst fails if it finds a condition to be false only after moving it into the join.
    LogicalPlan simplified = BooleanSimplification.apply(SimplifyBinaryComparison.apply(rows));
    return (LateralSubquery)
        asJoinable(
            simplified.transformUp(
                Trees.everywhere(node -> withSubqueriesBelow(withCorrelationInFilter(node)))),
            (plan, outer) ->
                new LateralSubquery(
                    plan, outer, NamedExpression.newExprId(), seq(List.of()), Option.empty()));
  }

  /** Catalyst loses the outer references above a join whose condition alone is correlated. */
  private static LogicalPlan withCorrelationInFilter(LogicalPlan node) {
    if (node instanceof Join join
        && join.joinType() instanceof InnerLike
        && join.condition().exists(on -> on.exists(OuterReference.class::isInstance))) {
      return new Filter(
          join.condition().get(),
          new Join(join.left(), join.right(), join.joinType(), Option.empty(), join.hint()));
    }
    return node;
  }

  /** Catalyst does not decorrelate a subquery in a condition that it has moved into the join. */
  private LogicalPlan withSubqueriesBelow(LogicalPlan node) {
    if (!(node instanceof Filter filter)
        || !filter.condition().exists(this::refersToBlock)
        || !SubqueryExpression.hasCorrelatedSubquery(filter.condition())) {
      return node;
    }
    List<NamedExpression> columns = new ArrayList<>(list(filter.output()));
    List<NamedExpression> inputs = new ArrayList<>(columns);
    Expression condition =
        filter
            .condition()
            .transformUp(
                everywhere(
                    part -> {
                      if (!(part instanceof SubqueryExpression subquery)
                          || !subquery.isCorrelated()) {
                        return part;
                      }
                      Alias value = PlanTrees.alias(part, "value");
                      inputs.add(value);
                      return value.toAttribute();
                    }));
    return new Project(
        seq(columns), new Filter(condition, new Project(seq(inputs), filter.child())));
  }

  private boolean refersToBlock(Expression node) {
    return block.exported().contains(node);
  }

  /** Returns the distinct references of a plan and its subqueries to this block. */
  private List<OuterReference> references(LogicalPlan plan) {
    return block.exported().isEmpty()
        ? List.of()
        : PlanTrees.expressions(plan).stream()
            .filter(this::refersToBlock)
            .map(OuterReference.class::cast)
            .distinct()
            .toList();
  }

  private boolean isJoinable(LogicalPlan plan, boolean scalar) {
    List<OuterReference> references = references(plan);
    return references.isEmpty()
        || (block.clause() != Clause.OUTER_ON
            && (!block.readsUnion() || block.clause() == Clause.WHERE)
            && references.stream()
                .map(each -> block.exported().get(each.exprId()))
                .allMatch(this::canMoveIntoSubquery)
            && plan.subqueriesAll().forall(inner -> references(inner).isEmpty())
            && isCorrelatedInFilters(plan, scalar));
  }

  /** Catalyst fails when it pushes a correlated subquery into a union (SPARK-59042). */
  static boolean exposesUnion(LogicalPlan rows) {
    return rows instanceof Union
        || (!(rows instanceof Aggregate) && rows.children().exists(SubqueryBinder::exposesUnion));
  }

  /** An expression that the block groups by must stay outside, to be recognized as a key. */
  private boolean canMoveIntoSubquery(Expression value) {
    return value instanceof Attribute
        || !(Projection.needsOwnColumn(value)
            || (block.hasGroupBy() && block.clause().allowsAggregates()));
  }

  /** Returns whether each execution has another result. A derived table is computed only once. */
  private static boolean dependsOnChance(LogicalPlan node) {
    return !(node instanceof SubqueryAlias)
        && (!node.expressions().forall(Expression::deterministic)
            || node.children().exists(SubqueryBinder::dependsOnChance));
  }

  /**
   * Returns whether a plan has one of the shapes that Catalyst decorrelates reliably.
   *
   * @param mayReduceRows whether one limit, or one aggregate without groups, may still be passed
   */
  private boolean isCorrelatedInFilters(LogicalPlan node, boolean mayReduceRows) {
    if (!node.exists(part -> part.expressions().exists(each -> each.exists(this::refersToBlock)))) {
      return true;
    } else if (!node.expressions().forall(Expression::deterministic)) {
      return false;
    } else if (node instanceof Filter filter) {
      return Trees.conjuncts(filter.condition()).stream()
              .noneMatch(
                  each ->
                      each.exists(this::refersToBlock)
                          && (each.exists(PerRowValue.class::isInstance)
                              || SubqueryExpression.hasSubquery(each)))
          && isCorrelatedInFilters(filter.child(), false);
    } else if (node.expressions().exists(each -> each.exists(this::refersToBlock))) {
      return false;
    } else if (node instanceof Project || node instanceof Sort) {
      return isCorrelatedInFilters(node.children().head(), mayReduceRows);
    } else if (node instanceof GlobalLimit limit) {
      return mayReduceRows && isCorrelatedInFilters(limit.child().children().head(), false);
    }
    return mayReduceRows
        && node instanceof Aggregate all
        && all.groupingExpressions().isEmpty()
        && isCorrelatedInFilters(all.child(), false);
  }

  /** Puts the exported values into the plan, and lists the columns that they read. */
  private Expression asJoinable(
      LogicalPlan rows, BiFunction<LogicalPlan, Seq<Expression>, Expression> subquery) {
    Set<Expression> columns = new LinkedHashSet<>();
    UnaryOperator<Expression> toOuter =
        part -> {
          if (part instanceof Attribute column) {
            columns.add(column);
            return new OuterReference(column);
          }
          return part;
        };
    Map<ExprId, Expression> values = new HashMap<>();
    references(rows)
        .forEach(
            each ->
                values.put(
                    each.exprId(),
                    block.exported().get(each.exprId()).transformUp(everywhere(toOuter))));
    LogicalPlan plan =
        PlanTrees.transformExpressions(
            rows,
            part -> refersToBlock(part) ? values.get(((OuterReference) part).exprId()) : part);
    queries.planning().checkSize(plan);
    return subquery.apply(plan, seq(List.copyOf(columns)));
  }

  private Expression perRow(LogicalPlan rows) {
    List<ExprId> outerIds =
        references(rows).stream().map(OuterReference::exprId).distinct().toList();
    List<Long> ids = outerIds.stream().map(ExprId::id).toList();
    List<Expression> arguments = outerIds.stream().map(block.exported()::get).toList();
    LogicalPlan plan =
        PlanTrees.transformExpressions(
            rows, part -> refersToBlock(part) ? new OuterValue((OuterReference) part) : part);
    return new PerRowValue(scalarOf(plan, seq(List.of())), ids, arguments);
  }
}

package io.arrowraft.spark.extensions.optimizer;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.optimizer.ScanInput;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import io.arrowraft.spark.planner.scan.ScanRewrite;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.CreateNamedStruct;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.GetStructField;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.ScalarSubquery;
import org.apache.spark.sql.catalyst.expressions.aggregate.AggregateExpression;
import org.apache.spark.sql.catalyst.expressions.aggregate.DeclarativeAggregate;
import org.apache.spark.sql.catalyst.expressions.aggregate.V2Aggregator;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.Subquery;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.catalyst.trees.TreePattern;
import org.apache.spark.sql.types.DataTypes;
import scala.Option;

/**
 * Merges the scalar subqueries that aggregate the same rows of a table, so that they share a scan.
 * Spark's own rule does this only for equal scans, but it runs after each subquery has pushed its
 * own aggregates or columns into its scan.
 *
 * <pre>
 * (SELECT min(a) FROM t WHERE c)   becomes   (SELECT struct(min(a), sum(b)) FROM t WHERE c).0
 * (SELECT sum(b) FROM t WHERE c)             (SELECT struct(min(a), sum(b)) FROM t WHERE c).1
 * </pre>
 *
 * <p>Spark runs the equal subqueries on the right only once.
 */
public final class MergeSubqueriesRule extends Rule<LogicalPlan> {
  /**
   * A subquery that aggregates a scan.
   *
   * @param value its result, as an expression over the output of the scan
   */
  private record Member(
      ScalarSubquery subquery, Aggregate aggregate, ScanInput input, Expression value) {}

  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    if (plan instanceof Subquery
        || !plan.containsPattern(TreePattern.SCALAR_SUBQUERY())
        || !conf().subqueryReuseEnabled()) {
      return plan;
    }
    Map<ExprId, ScalarSubquery> candidates = new LinkedHashMap<>();
    Set<ExprId> excluded = new HashSet<>();
    for (LogicalPlan node : Trees.nodesWithSubqueries(plan, LogicalPlan.class)) {
      for (ScalarSubquery subquery : Trees.expressions(node, ScalarSubquery.class)) {
        candidates.put(subquery.exprId(), subquery);
        if (isRuntimeFilter(node)) {
          excluded.add(subquery.exprId());
        }
      }
    }
    candidates.keySet().removeAll(excluded);
    List<Group> groups = new ArrayList<>();
    for (ScalarSubquery subquery : candidates.values()) {
      member(subquery)
          .filter(member -> groups.stream().noneMatch(group -> group.add(member)))
          .ifPresent(member -> groups.add(new Group(member)));
    }
    Map<ExprId, Expression> merged = new HashMap<>();
    groups.stream().filter(group -> group.values.size() > 1).forEach(group -> group.merge(merged));
    return plan.transformAllExpressionsWithSubqueries(
        Trees.everywhere(
            part ->
                part instanceof ScalarSubquery subquery
                    ? merged.getOrDefault(subquery.exprId(), part)
                    : part));
  }

  /** Spark passes the result of a subquery to a scan, but not a field of that result. */
  private static boolean isRuntimeFilter(LogicalPlan node) {
    return node instanceof Filter filter
        && ScanInput.ofRows(filter.child())
            .filter(input -> input.scan().filterAttributes().length > 0)
            .isPresent();
  }

  private static Optional<Member> member(ScalarSubquery subquery) {
    LogicalPlan plan = subquery.plan();
    if (!((plan instanceof Project project ? project.child() : plan) instanceof Aggregate aggregate)
        || !aggregate.groupingExpressions().isEmpty()
        || !plan.deterministic()
        || !plan.subqueriesAll().isEmpty()
        || !Trees.expressions(aggregate, AggregateExpression.class).stream()
            .allMatch(MergeSubqueriesRule::combinesWithOthers)) {
      return Optional.empty();
    }
    LogicalPlan rows = aggregate.child();
    Expression value = Trees.inlined(Trees.inlined(plan.output().head(), plan), aggregate);
    return ScanInput.ofAny(rows instanceof Project project ? project.child() : rows)
        .filter(input -> input.plan().children().isEmpty())
        .map(input -> new Member(subquery, aggregate, input, Trees.inlined(value, rows)));
  }

  /** Spark needs other operators for several DISTINCT aggregates, and for those in Python. */
  private static boolean combinesWithOthers(AggregateExpression call) {
    return !call.isDistinct()
        && (call.aggregateFunction() instanceof DeclarativeAggregate
            || call.aggregateFunction() instanceof V2Aggregator);
  }

  /** Subqueries that share a scan. */
  private static final class Group {
    private final Member first;
    private final ScanRewrite scan;
    private final List<Attribute> columns;
    private final List<Expression> values = new ArrayList<>();

    /** The index in {@link #values} of each subquery's result. */
    private final Map<ExprId, Integer> fields = new HashMap<>();

    Group(Member first) {
      this.first = first;
      this.scan = first.input().scan().rewrite();
      this.columns = new ArrayList<>(Trees.list(first.input().relation().output()));
      add(first, first.value());
    }

    /** Adds a subquery if it can share the scan, and returns whether it did. */
    boolean add(Member member) {
      Optional<List<Integer>> indexes =
          NotPushableException.attempt(() -> scan.include(member.input().scan()));
      if (indexes.isEmpty()) {
        return false;
      }
      Map<ExprId, Expression> shared = new HashMap<>();
      for (int index : indexes.get()) {
        Attribute column = member.input().relation().output().apply(shared.size());
        if (index == columns.size()) {
          columns.add(column.newInstance());
        }
        shared.put(column.exprId(), columns.get(index));
      }
      add(member, Trees.replaced(member.value(), shared));
      return true;
    }

    private void add(Member member, Expression value) {
      if (Trees.indexOf(value, values) < 0) {
        values.add(value);
      }
      fields.put(member.subquery().exprId(), Trees.indexOf(value, values));
    }

    /** Adds the expression that replaces each subquery to the map. */
    void merge(Map<ExprId, Expression> replacements) {
      List<Expression> struct = new ArrayList<>();
      for (int i = 0; i < values.size(); i++) {
        struct.addAll(List.of(Literal.create("value_" + i, DataTypes.StringType), values.get(i)));
      }
      NamedExpression result = Trees.alias(new CreateNamedStruct(Trees.seq(struct)), "merged");
      LogicalPlan rows =
          Trees.copy(
              first.input().unordered(scan.build()), Map.of("output", old -> Trees.seq(columns)));
      LogicalPlan plan =
          Trees.copy(
              first.aggregate(),
              Map.of(
                  "aggregateExpressions", old -> Trees.seq(List.of(result)), "child", old -> rows));
      Expression all =
          Trees.copy(
              first.subquery(),
              Map.of("plan", old -> plan, "exprId", old -> NamedExpression.newExprId()));
      fields.forEach(
          (id, field) -> replacements.put(id, new GetStructField(all, field, Option.empty())));
    }
  }
}

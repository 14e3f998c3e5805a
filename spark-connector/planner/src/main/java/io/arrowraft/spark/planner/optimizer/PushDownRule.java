package io.arrowraft.spark.planner.optimizer;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import io.arrowraft.spark.planner.pushdown.TikvOrder;
import io.arrowraft.spark.planner.pushdown.VariantColumns;
import io.arrowraft.spark.planner.scan.ScanRelations;
import io.arrowraft.spark.planner.scan.ScanRewrite;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.AttributeSet;
import org.apache.spark.sql.catalyst.expressions.BloomFilterMightContain;
import org.apache.spark.sql.catalyst.expressions.DynamicPruning;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.SortOrder;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.LocalLimit;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.Sort;
import org.apache.spark.sql.catalyst.plans.logical.Subquery;
import org.apache.spark.sql.catalyst.plans.logical.Union;
import org.apache.spark.sql.catalyst.plans.logical.WindowGroupLimit;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2ScanRelation;
import scala.collection.immutable.Seq;

/**
 * Pushes down the filters, aggregations and top-N operators that Spark's own pushdown has left
 * above a scan. For anything that is not pushed down, the scan shows the reason in EXPLAIN.
 *
 * <pre>
 * Aggregate [stddev(price)]                  Aggregate [sqrt(merged(moments)...)]
 *   Filter name LIKE '%a_b%'       becomes     Scan filters=[LIKE(name, ...)],
 *     Scan columns=[name, price]                    aggregates=[MOMENTS(price)]
 * </pre>
 */
public final class PushDownRule extends Rule<LogicalPlan> {
  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    if (plan instanceof Subquery subquery && subquery.correlated()) {
      return plan; // rewritten later, once Spark has decorrelated it into a join
    }
    // Include subqueries: a dynamic pruning subquery contains a copy of its join's build side, and
    // the copy must remain equal to the original.
    return plan.transformUpWithSubqueries(Trees.everywhere(PushDownRule::pushed));
  }

  private static LogicalPlan pushed(LogicalPlan node) {
    if (node instanceof Filter filter && filter.child() instanceof Aggregate aggregate) {
      return withChild(filter, HavingPushDown.apply(filter.condition(), aggregate));
    }
    if (node instanceof Filter filter) {
      return ScanInput.of(filter.child()).map(input -> filtered(filter, input)).orElse(node);
    }
    if (node instanceof Project project) {
      return ScanInput.ofRows(project.child())
          .map(input -> FieldPruning.apply((Project) narrowed(project, input)))
          .orElse(node);
    }
    if (node instanceof Aggregate aggregate && aggregate.child() instanceof Union union) {
      return NotPushableException.attempt(() -> UnionAggregation.push(aggregate, union))
          .orElse(node);
    }
    if (node instanceof Aggregate original) {
      Aggregate aggregate = SortKeyGrouping.inline(original);
      return ScanInput.of(GroupingSets.inputOf(aggregate))
          .map(input -> aggregated(aggregate, input))
          .orElse(node);
    }
    if (node instanceof WindowGroupLimit limit) {
      return ScanInput.of(limit.child()).map(input -> rankLimited(limit, input)).orElse(node);
    }
    if (node instanceof LocalLimit limit && limit.limitExpr() instanceof Literal rows) {
      return withChild(limit, pushTopN(limit.child(), (Integer) rows.value()));
    }
    return node;
  }

  private static LogicalPlan filtered(Filter filter, ScanInput input) {
    ScanRewrite scan = input.scan().rewrite();
    List<Expression> conditions = Trees.conjuncts(filter.condition());
    List<Expression> remaining = new ArrayList<>(conditions);
    for (Expression condition : conditions) {
      if (condition instanceof DynamicPruning || condition instanceof BloomFilterMightContain) {
        continue; // added by Spark, so not reported in EXPLAIN
      }
      try {
        var translated = CatalystExpressions.condition(condition, input, scan.calls());
        if (!input.filtered() && remaining.get(0).equals(condition)) {
          scan.filterInOrder(VariantColumns.relaxed(translated));
        } else {
          scan.filter(VariantColumns.relaxed(translated));
        }
        if (VariantColumns.isStrict(translated)) {
          scan.explain(
              "recheck of " + Trees.sql(condition),
              new NotPushableException("its cast may fail on a row that Spark would skip"));
        } else {
          remaining.remove(condition);
        }
      } catch (NotPushableException why) {
        scan.explain(Trees.sql(condition), why);
      }
    }
    LogicalPlan rows = input.over(scan.build());
    return remaining.equals(conditions) ? withChild(filter, rows) : Trees.filter(remaining, rows);
  }

  /** Prunes the columns that only a pushed filter or an extraction needed. */
  private static LogicalPlan narrowed(Project project, ScanInput input) {
    DataSourceV2ScanRelation relation = (DataSourceV2ScanRelation) input.relation();
    List<Expression> uses = new ArrayList<>();
    for (LogicalPlan node = project; !node.children().isEmpty(); node = node.children().head()) {
      uses.addAll(Trees.list(node.expressions()));
    }
    relation.ordering().foreach(order -> uses.addAll(Trees.list(order)));
    relation.keyGroupedPartitioning().foreach(keys -> uses.addAll(Trees.list(keys)));
    AttributeSet needed = AttributeSet.apply(Trees.seq(uses));
    List<? extends Attribute> columns = Trees.list(relation.output());
    List<Integer> kept =
        IntStream.range(0, columns.size())
            .filter(index -> needed.contains(columns.get(index)))
            .boxed()
            .toList();
    if (kept.size() == columns.size()) {
      return project;
    }
    ScanRewrite scan = input.scan().rewrite();
    scan.keep(kept);
    LogicalPlan narrow =
        Trees.copy(
            relation,
            Map.of(
                "scan", old -> scan.build(),
                "output", old -> Trees.seq(kept.stream().map(columns::get).toList()),
                "pushedFilters", old -> over(needed, (Seq<?>) old)));
    return withChild(project, input.over(narrow));
  }

  private static Seq<?> over(AttributeSet columns, Seq<?> conditions) {
    return Trees.seq(
        Trees.list(conditions).stream()
            .filter(condition -> ((Expression) condition).references().subsetOf(columns))
            .toList());
  }

  private static LogicalPlan aggregated(Aggregate aggregate, ScanInput input) {
    try {
      ScanInput rows = withoutFilters(input);
      return GroupingSets.of(aggregate)
          .filter(sets -> SeparateGroupingSets.isWorthwhile(aggregate, sets))
          .flatMap(
              sets ->
                  NotPushableException.attempt(
                      () -> SeparateGroupingSets.push(aggregate, sets, rows)))
          .orElseGet(() -> SplitAggregate.of(aggregate, rows));
    } catch (NotPushableException why) {
      return explained(aggregate, input, "aggregation", why);
    }
  }

  /**
   * Pushes a top-N into the plan below a limit. Spark still sorts, because each region returns its
   * own first rows.
   */
  private static LogicalPlan pushTopN(LogicalPlan plan, int rows) {
    if (plan instanceof Project project) {
      return withChild(project, pushTopN(project.child(), rows));
    }
    Optional<ScanInput> input =
        plan instanceof Sort sort && sort.global() ? ScanInput.of(sort.child()) : Optional.empty();
    if (input.isEmpty()) {
      return plan;
    }
    try {
      ScanInput sorted = withoutFilters(input.get());
      ScanRewrite scan = sorted.scan().rewrite();
      scan.topN(order(Trees.list(((Sort) plan).order()), sorted, scan), rows);
      return withChild(plan, sorted.over(sorted.unordered(scan.build())));
    } catch (NotPushableException why) {
      return explained(plan, input.get(), "top " + rows, why);
    }
  }

  /** See {@link RankLimits}. */
  private static LogicalPlan rankLimited(WindowGroupLimit limit, ScanInput input) {
    try {
      ScanInput ranked = withoutFilters(input);
      ScanRewrite scan = ranked.scan().rewrite();
      scan.partitionTopN(
          RankLimits.translate(limit, new CatalystExpressions(ranked, scan.calls())));
      return withChild(limit, ranked.over(ranked.unordered(scan.build())));
    } catch (NotPushableException why) {
      return explained(limit, input, "top " + limit.limit() + " of each partition", why);
    }
  }

  private static TikvOrder order(List<SortOrder> orders, ScanInput input, ScanRewrite scan) {
    CatalystExpressions expressions = new CatalystExpressions(input, scan.calls());
    return new TikvOrder(
        orders.stream()
            .map(expressions::sortKey)
            .map(key -> key.withExpression(TikvOrder.key(key.expression(), scan.calls())))
            .toList(),
        orders.stream().map(Trees::sql).toList().toString());
  }

  /**
   * Moves Spark's rechecks of variant casts into the scan, in their order. This is valid only below
   * an operator that consumes all rows: any other might stop before the row whose cast fails.
   *
   * @throws NotPushableException if Spark evaluates any other condition
   */
  private static ScanInput withoutFilters(ScanInput input) {
    if (!input.filtered()) {
      return input;
    }
    ScanRewrite scan = input.scan().rewrite();
    LogicalPlan rows =
        input
            .plan()
            .transformUp(
                Trees.everywhere(
                    node -> {
                      if (!(node instanceof Filter filter)) {
                        return node;
                      }
                      for (Expression condition : Trees.conjuncts(filter.condition())) {
                        scan.strictFilter(recheck(condition, input, scan));
                      }
                      return filter.child();
                    }));
    return ScanInput.ofAny(ScanInput.ofAny(rows).orElseThrow().over(scan.build())).orElseThrow();
  }

  private static io.arrowraft.coprocessor.plan.Expression recheck(
      Expression condition, ScanInput input, ScanRewrite scan) {
    return NotPushableException.attempt(
            () -> CatalystExpressions.condition(condition, input, scan.calls()))
        .filter(VariantColumns::isStrict)
        .orElseThrow(() -> new NotPushableException("a preceding filter is evaluated by Spark"));
  }

  private static LogicalPlan explained(
      LogicalPlan operator, ScanInput input, String what, NotPushableException why) {
    ScanRewrite scan = input.scan().rewrite();
    scan.explain(what, why);
    LogicalPlan leaf = ScanRelations.withScan(input.relation(), scan.build());
    return operator.transformUp(Trees.everywhere(node -> node.children().isEmpty() ? leaf : node));
  }

  private static LogicalPlan withChild(LogicalPlan operator, LogicalPlan child) {
    return operator.withNewChildren(Trees.seq(List.of(child)));
  }
}

package io.arrowraft.sql.execute.local;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.catalog.SqlTable;
import io.arrowraft.sql.execute.local.access.PathRanking;
import io.arrowraft.sql.execute.local.access.ScanCost;
import io.arrowraft.sql.execute.local.access.ScanHints;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.spark.sql.catalyst.expressions.Or;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.GlobalLimit;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.Union;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;

/** Guesses the cost of the parts of one plan under different hints, and remembers the results. */
final class PlanCosts {
  /** The assumed size of an input that is not a stored table and has no known limit. */
  private static final double OTHER_ROWS = 100;

  private static final double ROWS_PER_GROUP = 10;

  private final HintPropagation propagation = new HintPropagation(count -> () -> 0);
  private final Map<LogicalPlan, Map<List<Object>, ScanCost>> costs = new IdentityHashMap<>();
  private final ExternalLeaves external;

  /**
   * @param external null if there are no such leaves
   */
  PlanCosts(ExternalLeaves external) {
    this.external = external;
  }

  ScanCost of(LogicalPlan node, ScanHints hints) {
    List<Object> key =
        List.of(
            hints.filters(),
            hints.lookup() == null ? List.of() : hints.lookup().keys(),
            hints.order() == null ? List.of() : hints.order().keys(),
            hints.limit() != null);
    Map<List<Object>, ScanCost> known = costs.computeIfAbsent(node, absent -> new HashMap<>());
    ScanCost cost = known.get(key);
    if (cost == null) {
      cost = compute(node, hints);
      known.put(key, cost);
    }
    return cost;
  }

  private ScanCost compute(LogicalPlan node, ScanHints hints) {
    if (external != null && external.supplies(node)) {
      return new ScanCost(ScanCost.TABLE_ROWS, ScanCost.TABLE_ROWS, false, false);
    }
    if (node instanceof DataSourceV2Relation relation
        && relation.table() instanceof SqlTable table) {
      return PathRanking.cost(table.tableSchema(), Trees.list(node.output()), hints);
    } else if (node instanceof Join join) {
      return JoinOrder.of(join, hints, this).cost();
    } else if (node instanceof Union union) {
      return ofUnion(union, hints);
    } else if (node.children().size() != 1) {
      double rows = node.maxRows().isDefined() ? (Long) node.maxRows().get() : OTHER_ROWS;
      return new ScanCost(Math.max(1, rows), rows, false, false);
    }
    ScanCost input = of(node.children().head(), propagation.forInput(node, hints));
    if (node instanceof Filter filter) {
      return indexUnion(filter, hints).map(union -> ofUnion(union, hints)).orElse(input);
    } else if (node instanceof Project || HintPropagation.isTransparent(node)) {
      return input;
    }
    double rows = input.rows();
    if (node instanceof Aggregate aggregate) {
      rows = aggregate.groupingExpressions().isEmpty() ? 1 : Math.max(1, rows / ROWS_PER_GROUP);
    } else if (node instanceof GlobalLimit) {
      rows = Math.min(rows, node.maxRows().isDefined() ? (Long) node.maxRows().get() : OTHER_ROWS);
    }
    return new ScanCost(rows, input.work(), input.usesLookup(), false);
  }

  /** Returns the union of scans that replaces a node, if there is one. */
  Optional<Union> indexUnion(LogicalPlan node, ScanHints hints) {
    return node instanceof Filter filter && filter.condition().exists(Or.class::isInstance)
        ? IndexUnion.of(filter, of(filter.child(), propagation.forInput(node, hints)), this)
        : Optional.empty();
  }

  private ScanCost ofUnion(Union union, ScanHints hints) {
    double rows = 0;
    double work = 0;
    boolean usesLookup = true;
    for (LogicalPlan child : Trees.list(union.children())) {
      ScanCost cost = of(child, HintPropagation.forBranch(union, child, hints));
      rows += cost.rows();
      work += cost.work();
      usesLookup &= cost.usesLookup();
    }
    return new ScanCost(rows, work, usesLookup, false);
  }
}

package io.arrowraft.spark.planner.optimizer;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Union;

/**
 * Pushes a partial aggregation into each scan of a union. For {@code SELECT city, SUM(total) FROM
 * (SELECT * FROM orders UNION ALL SELECT * FROM archived_orders) o GROUP BY city}, both scans
 * return sums by city.
 */
final class UnionAggregation {
  private UnionAggregation() {}

  /** The split for one branch, and the scan that returns its partial results. */
  private record Branch(SplitAggregate split, LogicalPlan scan) {
    /** The merges differ if, for example, only one branch selects the same column twice. */
    LogicalPlan canonicalMerge() {
      return split.merge(Trees.localRelation(Trees.list(scan.output()), List.of())).canonicalized();
    }
  }

  /**
   * Returns the merge of the partial results of all branches.
   *
   * @throws NotPushableException unless all branches are scans that compute the same partial
   *     results
   */
  static LogicalPlan push(Aggregate aggregate, Union union) {
    List<Branch> branches =
        Trees.list(union.children()).stream().map(rows -> branch(aggregate, union, rows)).toList();
    NotPushableException.unless(
        branches.stream().map(Branch::canonicalMerge).distinct().count() == 1,
        "the branches have different partial results");
    LogicalPlan partialResults = Trees.unionAll(branches.stream().map(Branch::scan).toList());
    Map<ExprId, Expression> withNullabilityOfAll = new HashMap<>();
    Trees.list(partialResults.output())
        .forEach(column -> withNullabilityOfAll.put(column.exprId(), column));
    return branches
        .get(0)
        .split()
        .merge(partialResults)
        .mapExpressions(value -> Trees.replaced(value, withNullabilityOfAll));
  }

  private static Branch branch(Aggregate aggregate, Union union, LogicalPlan rows) {
    ScanInput input =
        ScanInput.of(rows)
            .filter(found -> !found.filtered())
            .orElseThrow(() -> new NotPushableException("a branch is not a scan"));
    Map<ExprId, Expression> ownColumns = new HashMap<>();
    Iterator<Attribute> own = Trees.list(rows.output()).iterator();
    for (Attribute column : Trees.list(union.output())) {
      ownColumns.put(column.exprId(), own.next().withNullability(column.nullable()));
    }
    // The primary key of a branch is not unique in the union.
    StoreAggregateBuilder parts =
        new StoreAggregateBuilder(
            new CatalystExpressions(input, input.scan().rewrite().calls()),
            /* primaryKey= */ List.of(),
            /* isScan= */ true);
    SplitAggregate split =
        new SplitAggregate(
            (Aggregate) aggregate.mapExpressions(value -> Trees.replaced(value, ownColumns)),
            parts);
    return new Branch(split, parts.relation(input));
  }
}

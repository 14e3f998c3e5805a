package io.arrowraft.sql.execute.local;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.execute.local.access.ScanCost;
import io.arrowraft.sql.execute.local.access.ScanHints;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.EqualNullSafe;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.Not;
import org.apache.spark.sql.catalyst.expressions.Or;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Union;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.types.DataTypes;

/** Rewrites an {@code OR} whose parts need different indexes into a union of disjoint scans. */
final class IndexUnion {
  private static final int BRANCHES_MAX = 8;

  private IndexUnion() {}

  /**
   * Returns the union, if it is cheaper than any single scan.
   *
   * @param single the cost of the filter with a single scan
   */
  static Optional<Union> of(Filter filter, ScanCost single, PlanCosts costs) {
    if (!(filter.child() instanceof DataSourceV2Relation)
        || !filter.condition().deterministic()
        || single.work() < ScanCost.TABLE_ROWS / 100) {
      return Optional.empty();
    }
    List<Expression> conjuncts = Trees.conjuncts(filter.condition());
    for (Expression conjunct : conjuncts) {
      List<Expression> disjuncts = disjuncts(conjunct);
      if (disjuncts.size() < 2 || disjuncts.size() > BRANCHES_MAX) {
        continue;
      }
      // Each branch keeps the order of the conjuncts, because one may guard another that can fail.
      int position = conjuncts.indexOf(conjunct);
      List<Expression> before = new ArrayList<>(conjuncts.subList(0, position));
      List<LogicalPlan> branches = new ArrayList<>();
      double work = 0;
      for (Expression disjunct : disjuncts) {
        List<Expression> own = new ArrayList<>(before);
        own.addAll(Trees.conjuncts(disjunct));
        own.addAll(conjuncts.subList(position + 1, conjuncts.size()));
        branches.add(Trees.filter(own, filter.child()));
        work += costs.of(filter.child(), ScanHints.NONE.withFilters(own)).work();
        // Later branches omit the rows that this one returns.
        before.add(new Not(new EqualNullSafe(disjunct, new Literal(true, DataTypes.BooleanType))));
      }
      if (work < single.work() / 2) {
        return Optional.of(new Union(Trees.seq(branches), false, false));
      }
    }
    return Optional.empty();
  }

  private static List<Expression> disjuncts(Expression condition) {
    return condition instanceof Or or
        ? Stream.concat(disjuncts(or.left()).stream(), disjuncts(or.right()).stream()).toList()
        : List.of(condition);
  }
}

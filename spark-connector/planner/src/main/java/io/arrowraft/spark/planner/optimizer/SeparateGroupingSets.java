package io.arrowraft.spark.planner.optimizer;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.aggregate.AggregateExpression;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;

/**
 * Gives each grouping set its own scan if no set has the keys of all others. For {@code
 * COUNT(DISTINCT customer), COUNT(DISTINCT product)}, the stores then send each customer and each
 * product, instead of each combination. The scans read mostly different columns.
 */
final class SeparateGroupingSets {
  /** Each scan evaluates the filters again. */
  private static final int SCANS_MAX = 8;

  private SeparateGroupingSets() {}

  static boolean isWorthwhile(Aggregate aggregate, GroupingSets sets) {
    List<List<Expression>> keys = sets.keysOf(aggregate);
    List<Expression> allKeys = keys.stream().flatMap(List::stream).toList();
    return keys.size() <= SCANS_MAX
        && sets.haveDisjointGroups(aggregate)
        && keys.stream().noneMatch(set -> set.containsAll(allKeys));
  }

  /**
   * Returns the union of one pushed aggregation for each set.
   *
   * @throws NotPushableException if the stores cannot compute one of them
   */
  static LogicalPlan push(Aggregate aggregate, GroupingSets sets, ScanInput input) {
    NotPushableException.unless(aggregate.subqueries().isEmpty(), "its results have subqueries");
    List<Attribute> output = Trees.list(aggregate.output());
    List<List<Expression>> keys = sets.keysOf(aggregate);
    List<List<Expression>> values =
        sets.rowsOf(output.stream().map(column -> Trees.inlined(column, aggregate)).toList());
    List<LogicalPlan> branches = new ArrayList<>();
    for (int set = 0; set < keys.size(); set++) {
      List<Attribute> columns =
          set == 0 ? output : output.stream().map(Attribute::newInstance).toList();
      branches.add(SplitAggregate.of(ofSet(keys.get(set), values.get(set), columns, input), input));
    }
    return Trees.unionAll(branches);
  }

  private static Aggregate ofSet(
      List<Expression> keys, List<Expression> values, List<Attribute> columns, ScanInput input) {
    List<NamedExpression> results = new ArrayList<>();
    for (int i = 0; i < columns.size(); i++) {
      results.add(Trees.alias(withoutEmptyCalls(values.get(i)), columns.get(i)));
    }
    // Unlike an aggregation without keys, the empty set has no group if there are no rows.
    return Trees.aggregate(
        keys.isEmpty() ? List.of(Literal.TrueLiteral()) : keys, results, input.plan());
  }

  private static Expression withoutEmptyCalls(Expression value) {
    if (value instanceof AggregateExpression call && GroupingSets.receivesNothing(call)) {
      return call.aggregateFunction()
          .defaultResult()
          .getOrElse(() -> new Literal(null, call.dataType()));
    }
    return value.mapChildren(SeparateGroupingSets::withoutEmptyCalls);
  }
}

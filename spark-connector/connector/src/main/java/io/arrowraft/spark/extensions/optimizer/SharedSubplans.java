package io.arrowraft.spark.extensions.optimizer;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.optimizer.ScanInput;
import io.arrowraft.spark.planner.scan.ScanRelations;
import io.arrowraft.spark.planner.scan.TikvScan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.ScalarSubquery;
import org.apache.spark.sql.catalyst.expressions.aggregate.AggregateExpression;
import org.apache.spark.sql.catalyst.expressions.package$;
import org.apache.spark.sql.catalyst.planning.ExtractEquiJoinKeys;
import org.apache.spark.sql.catalyst.plans.QueryPlan;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.JoinHint;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import scala.Option;

/**
 * The subplans that occur several times in a query and its subqueries, and that Spark runs only
 * once because it reuses their exchange. A rule must not change a scan in one copy on behalf of an
 * operator above that copy, because the copies would then differ.
 *
 * <p>An aggregation and the broadcast or shuffled sides of a join have an exchange. A shuffled side
 * that only scans a table is not reported: filtering or aligning it saves more than the reuse does.
 * Runtime filters are ignored, so the result is the same before and after they are added.
 */
final class SharedSubplans {
  /** The canonical form of an exchange: its keys and partial aggregates, and its input. */
  private record Exchange(List<Expression> expressions, LogicalPlan input) {}

  private final LogicalPlan query;
  private final Map<Exchange, Integer> uses = new HashMap<>();
  private final IdentityHashMap<LogicalPlan, List<Exchange>> exchanges = new IdentityHashMap<>();
  private final IdentityHashMap<LogicalPlan, LogicalPlan> comparable = new IdentityHashMap<>();
  private boolean searched;

  SharedSubplans(LogicalPlan query) {
    this.query = query;
  }

  boolean isEmpty() {
    if (!searched) {
      searched = true;
      List<TikvScan> scans =
          Trees.nodesWithSubqueries(query, LogicalPlan.class).stream()
              .flatMap(node -> ScanRelations.scanOf(node).stream().map(TikvScan::plain))
              .toList();
      if (scans.stream().distinct().count() < scans.size()) {
        visit(query, Optional.empty(), true);
      }
    }
    return uses.values().stream().allMatch(count -> count < 2);
  }

  /** Returns the outermost shared subplan that is within a part of the query and has the scan. */
  Optional<LogicalPlan> around(TikvScan scan, LogicalPlan part) {
    return isEmpty()
        ? Optional.empty()
        : Trees.nodes(part, LogicalPlan.class).stream()
            .filter(node -> isShared(node) && ScanRelations.contains(node, scan))
            .findFirst();
  }

  private boolean isShared(LogicalPlan node) {
    return exchanges.getOrDefault(node, List.of()).stream().anyMatch(each -> uses.get(each) > 1);
  }

  /**
   * @param joinKeys the keys of the exchange that a join puts above the node, if it does
   * @param runs false within a copy that Spark replaces by an earlier one
   */
  private void visit(LogicalPlan node, Optional<List<Expression>> joinKeys, boolean runs) {
    List<Exchange> own = new ArrayList<>();
    joinKeys.ifPresent(keys -> own.add(exchange(keys, node)));
    if (node instanceof Aggregate aggregate) {
      List<Expression> partial = new ArrayList<>(Trees.list(aggregate.groupingExpressions()));
      partial.addAll(Trees.expressions(aggregate, AggregateExpression.class));
      own.add(exchange(partial, aggregate.child()));
    }
    exchanges.put(node, own);
    for (Exchange exchange : own) {
      runs &= uses.merge(exchange, runs ? 1 : 0, Integer::sum) < 2;
    }
    for (int i = 0; i < node.children().size(); i++) {
      visit(
          node.children().apply(i),
          node instanceof Join join ? exchangeKeys(join, i == 0) : Optional.empty(),
          runs);
    }
    for (ScalarSubquery subquery : Trees.expressions(node, ScalarSubquery.class)) {
      // Spark also runs equal subqueries only once.
      Exchange result = exchange(List.of(), subquery.plan());
      visit(subquery.plan(), Optional.empty(), runs && uses.putIfAbsent(result, 1) == null);
    }
  }

  private static Optional<List<Expression>> exchangeKeys(Join join, boolean ofLeft) {
    boolean left = Broadcasts.left(join);
    boolean right = Broadcasts.right(join);
    boolean buildsLeft =
        left
            && (!right
                || join.left().stats().sizeInBytes().$less(join.right().stats().sizeInBytes()));
    boolean broadcasts = (left || right) && join.hint().equals(JoinHint.NONE());
    boolean hasExchange =
        broadcasts
            ? ofLeft == buildsLeft
            : ScanInput.ofRows(ofLeft ? join.left() : join.right()).isEmpty();
    var keys = ExtractEquiJoinKeys.unapply(join);
    return hasExchange && keys.isDefined()
        ? Optional.of(Trees.list(ofLeft ? keys.get()._2() : keys.get()._3()))
        : Optional.empty();
  }

  private Exchange exchange(List<Expression> expressions, LogicalPlan input) {
    var columns = package$.MODULE$.AttributeSeq(input.output());
    return new Exchange(
        expressions.stream().map(each -> QueryPlan.normalizeExpressions(each, columns)).toList(),
        comparable(input).canonicalized());
  }

  /** Removes the runtime filters, and all that a physical scan ignores when it is compared. */
  private LogicalPlan comparable(LogicalPlan node) {
    if (!comparable.containsKey(node)) {
      comparable.put(
          node,
          ScanRelations.scanOf(node).isEmpty()
              ? DynamicPruningFilters.without(node.mapChildren(this::comparable), any -> true)
              : Trees.copy(
                  node,
                  Map.of(
                      "relation", old -> ((LogicalPlan) old).canonicalized(),
                      "scan", old -> ((TikvScan) old).plain(),
                      "ordering", old -> Option.empty(),
                      "keyGroupedPartitioning", old -> Option.empty(),
                      "pushedFilters", old -> Trees.seq(List.of()))));
    }
    return comparable.get(node);
  }
}

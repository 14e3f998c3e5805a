package io.arrowraft.spark.planner.optimizer;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.scan.ScanRelations;
import io.arrowraft.spark.planner.scan.TikvScan;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.planning.ExtractEquiJoinKeys;
import org.apache.spark.sql.catalyst.plans.FullOuter$;
import org.apache.spark.sql.catalyst.plans.InnerLike;
import org.apache.spark.sql.catalyst.plans.JoinType;
import org.apache.spark.sql.catalyst.plans.RightOuter$;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.RepartitionOperation;
import org.apache.spark.sql.catalyst.plans.logical.Sort;
import org.apache.spark.sql.types.IntegralType;

/**
 * Traces a join key back to the scan columns that it originates from. Each such column satisfies
 * two conditions:
 *
 * <ul>
 *   <li>The scan returns every value of the key, so it can supply keys.
 *   <li>Removing the scan's rows with a given value affects only output rows with that key, so it
 *       can be filtered by keys.
 * </ul>
 *
 * <p>A key is traced through aliases, widening integer casts, filters, grouping and join sides that
 * are never null-extended. Tracing stops at limits, windows, samples and non-deterministic
 * expressions.
 */
public final class KeyLineage {
  private KeyLineage() {}

  /**
   * A column of a scan.
   *
   * @param position the column's position in the scanned table
   */
  public record Origin(TikvScan scan, Attribute attribute, int position) {
    /** Returns whether the column is the first of its table's key. */
    public boolean leadsKey() {
      return scan.schema().keyColumns().indexOf(scan.schema().columns().get(position)) == 0;
    }
  }

  /** Returns the origins of an expression over the output of a plan. */
  public static List<Origin> of(Expression key, LogicalPlan plan) {
    if (key instanceof Alias alias) {
      return of(alias.child(), plan);
    }
    if (key instanceof Cast cast && widens(cast)) {
      return of(cast.child(), plan);
    }
    int index = Trees.indexOf(key, Trees.list(plan.output()));
    return index >= 0
            && Trees.list(plan.expressions()).stream()
                .allMatch(each -> each.deterministic() || MergePlans.numbersTargetRows(each, plan))
        ? ofOutput(index, plan)
        : List.of();
  }

  /** Returns the origins of the keys that a join of any type equates with a column. */
  public static List<Origin> joinedWith(Attribute column, Join join) {
    var keys = ExtractEquiJoinKeys.unapply(join);
    if (keys.isEmpty()) {
      return List.of();
    }
    int left = Trees.indexOf(column, Trees.list(keys.get()._2()));
    int right = Trees.indexOf(column, Trees.list(keys.get()._3()));
    return left >= 0
        ? of(keys.get()._3().apply(left), join.right())
        : right >= 0 ? of(keys.get()._2().apply(right), join.left()) : List.of();
  }

  private static boolean widens(Cast cast) {
    return cast.dataType() instanceof IntegralType to
        && cast.child().dataType() instanceof IntegralType from
        && from.defaultSize() <= to.defaultSize();
  }

  private static List<Origin> ofOutput(int index, LogicalPlan plan) {
    Attribute key = plan.output().apply(index);
    if (plan instanceof Project project) {
      return of((Expression) project.projectList().apply(index), project.child());
    }
    if (plan instanceof Aggregate aggregate) {
      // A column outside an aggregate function is a grouping column.
      return of((Expression) aggregate.aggregateExpressions().apply(index), aggregate.child());
    }
    if (plan instanceof Filter || plan instanceof Sort || plan instanceof RepartitionOperation) {
      return of(key, plan.children().head());
    }
    if (plan instanceof Join join) {
      return ofJoin(key, join);
    }
    return ScanRelations.scanOf(plan)
        .flatMap(
            scan ->
                scan.joinSide().keyPosition(index).map(position -> new Origin(scan, key, position)))
        .stream()
        .toList();
  }

  /**
   * Returns the scan columns from which a join's output column originates, plus those of the join
   * keys that it equals on the other side.
   */
  private static List<Origin> ofJoin(Attribute key, Join join) {
    JoinType type = join.joinType();
    boolean isLeft = join.left().outputSet().contains(key);
    if (!(type instanceof InnerLike)
        && (type instanceof FullOuter$ || isLeft == (type instanceof RightOuter$))) {
      // Rows that lost their match would be null-extended, which could make an expression above
      // fail.
      return List.of();
    }
    List<Origin> origins = new ArrayList<>(of(key, isLeft ? join.left() : join.right()));
    for (EquiJoin equal : EquiJoin.of(join)) {
      int index = Trees.indexOf(key, equal.probeKeys());
      if (index >= 0) {
        origins.addAll(of(equal.buildKeys().get(index), equal.build()));
      }
    }
    return origins;
  }
}

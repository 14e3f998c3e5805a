package io.arrowraft.spark.planner.optimizer;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.scan.ScanRelations;
import io.arrowraft.spark.planner.scan.TikvScan;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import scala.Option;

/**
 * The input of an operator that consists of a connector scan with only projections and filters
 * above it.
 *
 * @param plan the entire input
 * @param relation the leaf of the input
 * @param aliases the expressions that the projections compute
 * @param filtered whether Spark filters rows between the scan and the operator
 */
public record ScanInput(
    LogicalPlan plan,
    LogicalPlan relation,
    TikvScan scan,
    Map<ExprId, Expression> aliases,
    boolean filtered) {

  /**
   * Matches a connector scan below projections and filters. Returns empty if the plan has another
   * shape or contains a non-deterministic expression, or if the scan accepts no further pushdown.
   */
  public static Optional<ScanInput> of(LogicalPlan plan) {
    return ofRows(plan).filter(input -> input.scan().rewrite().isOpen());
  }

  /** Like {@link #of}, but matches every scan that does not aggregate. */
  public static Optional<ScanInput> ofRows(LogicalPlan plan) {
    return ofAny(plan).filter(input -> input.scan().rewrite().returnsRows());
  }

  /** Like {@link #of}, but matches every scan. */
  public static Optional<ScanInput> ofAny(LogicalPlan plan) {
    Map<ExprId, Expression> aliases = new HashMap<>();
    boolean filtered = false;
    LogicalPlan node = plan;
    for (; isTransparent(node); node = node.children().head()) {
      if (node instanceof Project project) {
        for (NamedExpression column : Trees.list(project.projectList())) {
          if (column instanceof Alias alias) {
            aliases.put(alias.exprId(), alias.child());
          }
        }
      } else {
        filtered = true;
      }
    }
    Optional<TikvScan> scan = ScanRelations.scanOf(node);
    return scan.isEmpty()
        ? Optional.empty()
        : Optional.of(new ScanInput(plan, node, scan.get(), aliases, filtered));
  }

  private static boolean isTransparent(LogicalPlan node) {
    return (node instanceof Project || node instanceof Filter)
        && Trees.list(node.expressions()).stream().allMatch(Expression::deterministic);
  }

  /** Returns the input with its scan replaced by one that has the same columns. */
  LogicalPlan over(TikvScan other) {
    return over(ScanRelations.withScan(relation, other));
  }

  /** Returns the input with its leaf replaced. */
  LogicalPlan over(LogicalPlan leaf) {
    return plan.transformUp(Trees.everywhere(node -> node.children().isEmpty() ? leaf : node));
  }

  /** Returns the relation with another scan and without its reported ordering and partitioning. */
  public LogicalPlan unordered(TikvScan other) {
    return Trees.copy(
        ScanRelations.withScan(relation, other),
        Map.of("keyGroupedPartitioning", old -> Option.empty(), "ordering", old -> Option.empty()));
  }
}

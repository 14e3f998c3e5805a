package io.arrowraft.sql.execute.local;

import io.arrowraft.client.options.LockWaitPolicy;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.catalog.SqlTable;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Optional;
import java.util.Set;
import org.apache.spark.sql.catalyst.plans.FullOuter$;
import org.apache.spark.sql.catalyst.plans.InnerLike;
import org.apache.spark.sql.catalyst.plans.RightOuter$;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.GlobalLimit;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Offset;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.Sort;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;

/** Determines from the plan of a query whether it locks rows, and at which operators. */
final class LockingShape {
  private final boolean locking;
  private final boolean singleScan;
  private boolean readsUnlockedTable;
  private boolean waitsForLocks;

  /** The nodes directly below the operators for {@code SKIP LOCKED}. */
  private final Set<LogicalPlan> skipInputs = Collections.newSetFromMap(new IdentityHashMap<>());

  LockingShape(LogicalPlan plan) {
    this.singleScan =
        !plan.exists(node -> node.children().size() > 1 || node.subqueries().nonEmpty());
    this.locking = visit(plan, true);
  }

  /**
   * Returns whether a node or its subqueries lock rows.
   *
   * @param outermost whether the node is the root of the query or of a subquery
   */
  private boolean visit(LogicalPlan node, boolean outermost) {
    boolean locks = lockOf(node).isPresent();
    readsUnlockedTable |= !locks && node instanceof DataSourceV2Relation;
    waitsForLocks |= lockOf(node).filter(wait -> !wait.skipLocked()).isPresent();
    for (LogicalPlan child : Trees.list(node.children())) {
      locks |= visit(child, false);
    }
    for (LogicalPlan subquery : Trees.list(node.subqueries())) {
      locks |= visit(subquery, true);
    }
    if (locks && (outermost || node instanceof GlobalLimit) && onlySkips(node)) {
      skipInputs.add(belowLimits(node));
    }
    return locks;
  }

  private static boolean onlySkips(LogicalPlan node) {
    return locksRows(node)
        && !node.exists(leaf -> lockOf(leaf).filter(wait -> !wait.skipLocked()).isPresent());
  }

  private static LogicalPlan belowLimits(LogicalPlan node) {
    return node instanceof Project
            || node instanceof GlobalLimit
            || node instanceof Offset
            || HintPropagation.isTransparent(node)
        ? belowLimits(node.children().head())
        : node;
  }

  private static Optional<LockWaitPolicy> lockOf(LogicalPlan node) {
    return node instanceof DataSourceV2Relation relation
            && relation.table() instanceof SqlTable table
        ? table.lock()
        : Optional.empty();
  }

  private static boolean locksRows(LogicalPlan node) {
    return node.exists(leaf -> lockOf(leaf).isPresent());
  }

  boolean isLocking() {
    return locking;
  }

  /** Returns whether the previous holder of a lock may change rows that the query does not lock. */
  boolean dependsOnUnlockedRows() {
    return readsUnlockedTable && waitsForLocks;
  }

  /**
   * Returns whether a scan may lock keys while it reads them. If there were other scans, they could
   * have read, at an earlier timestamp, what the holder of the lock has changed since.
   */
  boolean isSingleScan() {
    return singleScan;
  }

  /** Returns whether an operator for {@code SKIP LOCKED} belongs directly above a node. */
  boolean skipsLockedRowsOf(LogicalPlan node) {
    return skipInputs.contains(node);
  }

  /** Returns whether omitting a locked row only removes the rows that were computed from it. */
  static boolean hasIndependentRows(LogicalPlan node) {
    if (node.children().isEmpty() || !locksRows(node)) {
      return true;
    } else if (node instanceof Join join && !(join.joinType() instanceof InnerLike)) {
      return !(join.joinType() instanceof RightOuter$ || join.joinType() instanceof FullOuter$)
          && hasIndependentRows(join.left())
          && !locksRows(join.right());
    }
    return (node instanceof Join
            || node instanceof Project
            || node instanceof Filter
            || node instanceof Sort
            || HintPropagation.isTransparent(node))
        && node.children().forall(LockingShape::hasIndependentRows);
  }
}

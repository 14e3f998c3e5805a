package io.arrowraft.sql.bind.analysis;

import io.arrowraft.client.options.LockWaitPolicy;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.catalog.SqlTable;
import io.arrowraft.sql.error.SqlError;
import java.util.Map;
import org.apache.spark.sql.catalyst.plans.logical.CTERelationRef;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;

/** Adds the marks that make a plan lock the rows that it reads. */
public final class LockedRelations {
  private LockedRelations() {}

  /** Marks the tables of a plan, except those in subqueries of its expressions. */
  public static LogicalPlan lockAll(LogicalPlan plan, LockWaitPolicy policy) {
    if (plan instanceof CTERelationRef) {
      throw SqlError.UNSUPPORTED.exception(
          "A locking clause cannot lock the rows of a WITH query. Put the clause into that query,"
              + " or name the other tables with FOR UPDATE OF.");
    }
    if (plan instanceof DataSourceV2Relation relation && !SystemTableRows.isLeaf(plan)) {
      if (!(relation.table() instanceof SqlTable table)) {
        throw SqlError.UNSUPPORTED.exception(
            "The rows of a change query cannot be locked. Remove the locking clause.");
      }
      return table.lock().isPresent()
          ? plan
          : Trees.copy(
              plan, Map.of("table", old -> table.locked(policy, /* withChildren= */ true)));
    }
    return plan.mapChildren(child -> lockAll(child, policy));
  }
}

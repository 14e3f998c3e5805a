package io.arrowraft.spark.extensions.workarounds;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.write.TikvRowLevelOperation;
import java.util.Map;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.SubqueryExpression;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.WriteDelta;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.connector.write.RowLevelOperationTable;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import scala.Option;

/**
 * Workaround for two Spark bugs in runtime group filtering, a feature that the connector does not
 * use but that breaks valid {@code UPDATE}, {@code DELETE} and {@code MERGE} statements:
 *
 * <ul>
 *   <li>{@link WriteDelta} holds copies of the condition and of a merge's source. Spark validates
 *       them and rejects non-deterministic expressions that are valid in the query itself. This
 *       rule removes the copies.
 *   <li>Spark searches the query for the scan of the target and fails if there are several
 *       ("Unexpected row-level read relations"), as there are after it has decorrelated a subquery.
 *       It searches by object identity, so this rule gives the write a separate table object.
 * </ul>
 *
 * <p>Affects Spark 4.1 to 4.3. SPARK-56729 covers the first bug for the source of a merge. No Spark
 * ticket is known for the second.
 */
public final class GroupFilterRule extends Rule<LogicalPlan> {
  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    return plan.resolveOperators(Trees.everywhere(GroupFilterRule::rewrite));
  }

  private static LogicalPlan rewrite(LogicalPlan node) {
    if (node instanceof WriteDelta write
        && write.resolved()
        && write.table() instanceof DataSourceV2Relation target
        && target.table() instanceof RowLevelOperationTable rows
        && rows.operation() instanceof TikvRowLevelOperation operation) {
      RowLevelOperationTable own = new RowLevelOperationTable(rows.table(), operation.copy());
      return Trees.copy(
          node,
          Map.of(
              "table", old -> Trees.<LogicalPlan>copy(target, Map.of("table", shared -> own)),
              "condition", old -> simplified(write.condition()),
              "groupFilterCondition", old -> Option.empty()));
    }
    return node;
  }

  /**
   * Replaces a condition that is non-deterministic or has a subquery with FALSE. This is safe
   * because Spark uses the write's copy of the condition only for optimizations that the connector
   * does not support.
   */
  private static Expression simplified(Expression condition) {
    return condition.deterministic() && !SubqueryExpression.hasSubquery(condition)
        ? condition
        : Literal.FalseLiteral();
  }
}

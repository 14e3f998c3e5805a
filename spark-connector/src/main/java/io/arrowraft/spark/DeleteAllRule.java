package io.arrowraft.spark;

import org.apache.spark.sql.catalyst.analysis.EliminateSubqueryAliases;
import org.apache.spark.sql.catalyst.analysis.ResolvedTable;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.plans.logical.DeleteFromTable;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.TruncateTable;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.connector.catalog.TableCatalog;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;

/**
 * Rule that makes a DELETE of all rows the TRUNCATE that Spark runs it as. Left as it is, its table
 * is replaced by the cached rows, if there are any, and the statement ends in an internal error.
 */
final class DeleteAllRule extends Rule<LogicalPlan> {
  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    return plan instanceof DeleteFromTable delete
            && delete.condition().equals(Literal.TrueLiteral())
            && EliminateSubqueryAliases.apply(delete.table())
                instanceof DataSourceV2Relation relation
            && relation.table() instanceof TikvTable table
            && relation.catalog().isDefined()
            && relation.catalog().get() instanceof TableCatalog catalog
        ? new TruncateTable(ResolvedTable.create(catalog, relation.identifier().get(), table))
        : plan;
  }
}

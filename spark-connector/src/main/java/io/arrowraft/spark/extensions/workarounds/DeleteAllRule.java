package io.arrowraft.spark.extensions.workarounds;

import io.arrowraft.spark.catalog.TikvTable;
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
 * Rewrites an unconditional DELETE into the TRUNCATE that Spark would execute for it. Without this
 * rule, Spark replaces a cached target table with its cached rows and the statement fails with an
 * internal error.
 *
 * <p>Affects Spark 4.1 to 4.3. No Spark ticket is known.
 */
public final class DeleteAllRule extends Rule<LogicalPlan> {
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

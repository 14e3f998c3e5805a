package io.arrowraft.spark.extensions.workarounds;

import io.arrowraft.spark.catalog.TikvTable;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.ddl.ColumnCollations;
import io.arrowraft.spark.planner.ddl.GeneratedValues;
import io.arrowraft.spark.planner.workarounds.SparkCreateStatement;
import java.util.List;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.catalyst.analysis.ResolvedTable;
import org.apache.spark.sql.catalyst.plans.logical.LocalRelation;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.ShowCreateTable;
import org.apache.spark.sql.catalyst.rules.Rule;

/**
 * Adds the {@code GENERATED} clauses and MySQL's collations, which Spark omits, to the output of
 * {@code SHOW CREATE TABLE}. See {@link SparkCreateStatement}.
 *
 * <p>Affects Spark 4.1 to 4.3. No Spark ticket is known.
 */
public final class ShowCreateTableRule extends Rule<LogicalPlan> {

  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    if (!(plan instanceof ShowCreateTable show
        && !show.asSerde()
        && show.child() instanceof ResolvedTable resolved
        && resolved.table() instanceof TikvTable table
        && (GeneratedValues.of(table.tableSchema()).isPresent()
            || !ColumnCollations.properties(table.tableSchema()).isEmpty()))) {
      return plan;
    }
    return LocalRelation.fromExternalRows(
        show.output(), Trees.seq(List.of(RowFactory.create(SparkCreateStatement.of(resolved)))));
  }
}

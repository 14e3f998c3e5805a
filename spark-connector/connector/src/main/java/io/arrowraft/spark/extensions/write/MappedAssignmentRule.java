package io.arrowraft.spark.extensions.write;

import io.arrowraft.spark.catalog.TikvTable;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.write.MappedAssignment;
import io.arrowraft.table.TableSchema;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.RowLevelWrite;
import org.apache.spark.sql.catalyst.plans.logical.V2WriteCommand;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;

/** Applies {@link MappedAssignment} to the casts that Spark adds to a write. */
public final class MappedAssignmentRule extends Rule<LogicalPlan> {
  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    return plan.resolveOperators(Trees.everywhere(MappedAssignmentRule::rewrite));
  }

  private static LogicalPlan rewrite(LogicalPlan node) {
    if (!(node instanceof V2WriteCommand write) || !write.query().resolved()) {
      return node;
    }
    Object target = write instanceof RowLevelWrite rows ? rows.originalTable() : write.table();
    if (!(target instanceof DataSourceV2Relation relation)
        || !(relation.table() instanceof TikvTable table)) {
      return node;
    }
    String[] names = write.query().schema().fieldNames();
    return node.mapChildren(
        query -> WrittenValues.map(query, row -> assignedRow(table.tableSchema(), names, row)));
  }

  private static List<Expression> assignedRow(
      TableSchema table, String[] names, List<Expression> row) {
    return IntStream.range(0, row.size())
        .mapToObj(index -> assigned(table, names[index], row.get(index)))
        .toList();
  }

  private static Expression assigned(TableSchema table, String name, Expression value) {
    return value.transformUp(
        Trees.everywhere(
            part ->
                part.getTagValue(Cast.BY_TABLE_INSERTION()).isDefined()
                    ? table
                        .column(name)
                        .map(column -> MappedAssignment.of(column, part))
                        .orElse(part)
                    : part));
  }
}

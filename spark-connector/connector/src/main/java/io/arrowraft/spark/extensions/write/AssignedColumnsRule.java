package io.arrowraft.spark.extensions.write;

import io.arrowraft.spark.catalog.TikvTable;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.pushdown.NativeColumn;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.AttributeSet;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.WriteDelta;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.connector.write.RowLevelOperationTable;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;

/**
 * Marks the converted columns that an {@code UPDATE} or a clause of {@code MERGE} assigns, by
 * passing NULL instead of their {@link NativeColumn}. Spark hands whole rows to a writer, which
 * could otherwise not distinguish {@code SET shipped = NULL} from an unchanged zero date.
 */
public final class AssignedColumnsRule extends Rule<LogicalPlan> {
  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    return plan.resolveOperators(Trees.everywhere(AssignedColumnsRule::rewrite));
  }

  private static LogicalPlan rewrite(LogicalPlan node) {
    if (!(node instanceof WriteDelta write)
        || !write.resolved()
        || !(write.originalTable() instanceof DataSourceV2Relation target)
        || !(target.table() instanceof TikvTable table)) {
      return node;
    }
    AttributeSet read =
        Trees.nodes(write.query(), DataSourceV2Relation.class).stream()
            .filter(scan -> scan.table() instanceof RowLevelOperationTable)
            .findFirst()
            .orElse(target)
            .outputSet();
    ChangedRows rows =
        new ChangedRows(
            List.of(write.query().schema().fieldNames()),
            read,
            NativeColumn.of(table.tableSchema()));
    return rows.converted.isEmpty()
        ? node
        : node.mapChildren(query -> WrittenValues.map(query, rows::marked));
  }

  /**
   * The rows that the statement passes to its writer.
   *
   * @param names the names of their columns
   * @param target the columns that the statement reads from its target
   */
  private record ChangedRows(
      List<String> names, AttributeSet target, List<NativeColumn> converted) {
    List<Expression> marked(List<Expression> row) {
      List<Expression> marked = new ArrayList<>(row);
      for (NativeColumn stored : converted) {
        String name = stored.column().name();
        if (names.contains(stored.name())
            && !readsTargetColumn(row.get(names.indexOf(name)), name)) {
          marked.set(names.indexOf(stored.name()), new Literal(null, stored.dataType()));
        }
      }
      return marked;
    }

    /**
     * An assignment such as {@code active = CASE WHEN ... ELSE active END} leaves most rows
     * unchanged.
     */
    private boolean readsTargetColumn(Expression value, String name) {
      return value
          .references()
          .exists(column -> target.contains(column) && column.name().equalsIgnoreCase(name));
    }
  }
}

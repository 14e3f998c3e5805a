package io.arrowraft.spark.extensions.workarounds;

import io.arrowraft.catalog.change.SchemaChange;
import io.arrowraft.spark.catalog.TikvTable;
import io.arrowraft.spark.planner.catalyst.Trees;
import java.util.Map;
import java.util.Set;
import org.apache.spark.sql.catalyst.analysis.ResolvedTable;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.TruncateTable;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.connector.catalog.Column;
import org.apache.spark.sql.connector.catalog.TableCapability;
import org.apache.spark.sql.connector.catalog.TruncatableTable;

/**
 * Makes a table truncatable for {@code TRUNCATE TABLE} only. If {@link TikvTable} were a {@link
 * TruncatableTable}, Spark would also truncate it for a {@code DELETE} whose condition is missing
 * or always true. Truncation gives the table a new id and records no row changes, which would fail
 * its streams and change queries.
 *
 * <p>Affects Spark 4.1 and 4.2, where this is intended.
 */
public final class TruncateRule extends Rule<LogicalPlan> {
  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    if (plan instanceof TruncateTable truncate
        && truncate.table() instanceof ResolvedTable resolved
        && resolved.table() instanceof TikvTable table) {
      return new TruncateTable(
          Trees.<LogicalPlan>copy(resolved, Map.of("table", old -> new Target(table))));
    }
    return plan;
  }

  /** The target of a {@code TRUNCATE TABLE} statement. */
  public record Target(TikvTable table) implements TruncatableTable {
    @Override
    public boolean truncateTable() {
      table.change(new SchemaChange.Truncate());
      return true;
    }

    @Override
    public String name() {
      return table.name();
    }

    @Override
    public Column[] columns() {
      return table.columns();
    }

    @Override
    public Set<TableCapability> capabilities() {
      return table.capabilities();
    }
  }
}

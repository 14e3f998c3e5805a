package io.arrowraft.sql.bind.dml;

import io.arrowraft.spark.planner.pushdown.RowIdColumn;
import io.arrowraft.sql.plan.WritePlan;
import io.arrowraft.sql.plan.WritePlan.ColumnInput;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;

/** A target of an {@code UPDATE} or {@code DELETE} while the statement is bound. */
public final class ChangedTable {
  private final TableSchema schema;
  private final LogicalPlan lockedRows;
  private final List<Integer> keyOrdinals = new ArrayList<>();
  private final List<ColumnInput> assignments = new ArrayList<>();

  ChangedTable(TableSchema schema, LogicalPlan lockedRows) {
    this.schema = schema;
    this.lockedRows = lockedRows;
  }

  public TableSchema schema() {
    return schema;
  }

  /** Returns the relation through which the statement's query must read the table. */
  public LogicalPlan lockedRows() {
    return lockedRows;
  }

  /**
   * Selects the primary key or the row id.
   *
   * @param selectColumn appends the named column to the select list, and returns its ordinal
   */
  public void selectKey(ToIntFunction<String> selectColumn) {
    for (String column : RowIdColumn.rowId(schema).fieldNames()) {
      keyOrdinals.add(selectColumn.applyAsInt(column));
    }
  }

  /** Returns whether the column at a position has an assignment. */
  public boolean isAssigned(int column) {
    return assignments.stream().anyMatch(assignment -> assignment.column() == column);
  }

  /** Adds an assignment, which replaces an earlier one to the same column. */
  public void assign(ColumnInput value) {
    assignments.removeIf(earlier -> earlier.column() == value.column());
    assignments.add(value);
  }

  WritePlan.Target toTarget() {
    return new WritePlan.Target(schema, keyOrdinals.get(0), List.copyOf(assignments));
  }
}

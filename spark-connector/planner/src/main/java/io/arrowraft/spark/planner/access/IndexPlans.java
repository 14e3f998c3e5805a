package io.arrowraft.spark.planner.access;

import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.coprocessor.plan.TableScan;
import io.arrowraft.spark.planner.pushdown.FunctionCallTranslator;
import io.arrowraft.spark.planner.pushdown.PlanningSession;
import io.arrowraft.spark.planner.pushdown.ScanPlan;
import io.arrowraft.spark.planner.pushdown.TikvOrder;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnSource;
import io.arrowraft.table.DataType;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.PrimaryKey;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Converts plans over a table's rows into plans over the entries of an index. */
record IndexPlans(TableSchema schema, IndexSchema index) {
  /** Column id of the row handle, as in TiDB. */
  private static final long HANDLE_COLUMN = -1;

  /**
   * Returns the equivalent plan over index entries, or empty if the index does not cover all
   * columns that the plan reads.
   */
  Optional<Plan> covering(Plan rows) {
    List<ScanColumn> columns =
        rows.scan().columns().stream().flatMap(column -> inEntry(column).stream()).toList();
    return columns.size() == rows.scan().columns().size()
        ? Optional.of(new Plan(scan(columns), rows.steps()))
        : Optional.empty();
  }

  /**
   * Returns the conditions that can be evaluated on index entries alone. One that can fail is left
   * to the rows, because a condition on other columns may guard it.
   */
  List<Expression> covered(List<Expression> conditions) {
    FunctionCallTranslator calls = new FunctionCallTranslator(PlanningSession.current());
    return conditions.stream()
        .filter(each -> !calls.canFail(each))
        .filter(each -> covering(filtered(List.of(each))).isPresent())
        .toList();
  }

  /**
   * Returns a plan that outputs the handles of the entries that pass all conditions covered by the
   * index.
   */
  Plan handles(List<Expression> conditions) {
    Plan filtered = covering(filtered(covered(conditions))).orElseThrow();
    int position = index.columnIds().size();
    ScanColumn handle =
        schema.primaryKey().isComposite()
            ? new ScanColumn(
                HANDLE_COLUMN,
                DataType.BINARY,
                new ColumnSource.IndexHandle(position),
                Optional.empty())
            : new ScanColumn(
                HANDLE_COLUMN,
                DataType.BIGINT,
                new ColumnSource.IndexPart(position),
                Optional.empty());
    List<ScanColumn> columns = new ArrayList<>(filtered.scan().columns());
    columns.add(handle);
    return new Plan(
            scan(columns),
            filtered.steps().stream().filter(PlanStep.Selection.class::isInstance).toList())
        .then(
            new PlanStep.Projection(List.of(Expression.column(columns.size() - 1, handle.type()))));
  }

  private Plan filtered(List<Expression> conditions) {
    return ScanPlan.columns(schema, List.of(), conditions, TikvOrder.NONE, OptionalInt.empty());
  }

  private TableScan scan(List<ScanColumn> columns) {
    return TableScan.ofIndex(schema.tableId(), index.id(), columns);
  }

  private Optional<ScanColumn> inEntry(ScanColumn column) {
    return partOf(column)
        .map(
            part ->
                new ScanColumn(
                    column.columnId(),
                    column.type(),
                    column.source() instanceof ColumnSource.Handle
                            && schema.primaryKey().isComposite()
                        ? new ColumnSource.IndexHandle(part)
                        : new ColumnSource.IndexPart(part),
                    Optional.empty(),
                    column.unsigned()));
  }

  private Optional<Integer> partOf(ScanColumn column) {
    int indexed = index.columnIds().size();
    if (schema.columnById(column.columnId()).flatMap(Column::collation).isPresent()) {
      return Optional.empty(); // an entry has only the sort key
    }
    if (column.source() instanceof ColumnSource.Handle) {
      return Optional.of(indexed);
    }
    if (schema.primaryKey() instanceof PrimaryKey.CommonHandle key
        && key.columnIds().contains(column.columnId())) {
      return Optional.of(indexed + key.columnIds().indexOf(column.columnId()));
    }
    // Floating-point columns are never covered: index keys normalize -0.0 to 0.0.
    return Optional.of(index.columnIds().indexOf(column.columnId()))
        .filter(part -> part >= 0 && !column.type().isFloating());
  }
}

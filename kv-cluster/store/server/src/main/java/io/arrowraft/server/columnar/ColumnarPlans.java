package io.arrowraft.server.columnar;

import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.coprocessor.plan.TableScan;
import io.arrowraft.storage.mvcc.ReadView;
import io.arrowraft.table.ColumnSource;
import java.util.List;

/** Allow lists that determine which plans may read chunks and which accept rows in any order. */
final class ColumnarPlans {
  private ColumnarPlans() {}

  static boolean mayUseChunks(PlanRequest request, ReadView view) {
    return readsStoredColumns(request.plan().scan())
        && !request.rowsOnly()
        && view.isolation() == ReadView.Isolation.SNAPSHOT;
  }

  static boolean readsStoredColumns(TableScan scan) {
    // Compare with a plain scan, so that any other scan option falls back to reading rows.
    boolean plain = scan.equals(new TableScan(scan.tableId(), scan.columns(), false));
    return plain
        && scan.columns().stream().map(ScanColumn::source).allMatch(ColumnarPlans::isStored);
  }

  /** Returns the chunk columns that a scan reads, in scan order. */
  static List<ScanColumn> columnsOf(TableScan scan) {
    return scan.columns().stream().map(ScanColumn::inChunk).toList();
  }

  private static boolean isStored(ColumnSource source) {
    return source instanceof ColumnSource.Value
        || source instanceof ColumnSource.Handle
        || source instanceof ColumnSource.HandlePart;
  }

  static boolean acceptsAnyOrder(Plan plan) {
    for (PlanStep step : plan.steps()) {
      if (step instanceof PlanStep.PartialAggregation aggregation) {
        return aggregation.groupFilter().isEmpty()
            && aggregation.aggregates().stream()
                .noneMatch(call -> call.function().dependsOnRowOrder());
      }
      if (!step.isStreaming()) {
        return step instanceof PlanStep.TopRows;
      }
    }
    return false;
  }
}

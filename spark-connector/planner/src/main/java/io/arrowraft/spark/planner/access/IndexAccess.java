package io.arrowraft.spark.planner.access;

import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanCodec;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.spark.planner.columnar.ReadTask;
import io.arrowraft.spark.planner.pushdown.KeySelection;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * An access path that reads a scan's rows through an index.
 *
 * @param entries estimated number of index entries in the key ranges
 */
public record IndexAccess(TableSchema schema, IndexSchema index, KeySelection keys, long entries) {
  /**
   * Returns the index ranges to scan. An empty selection becomes a single key that matches no
   * entry, because a store must still return a count of 0.
   */
  public List<KeyRange> ranges() {
    return keys.ranges().isEmpty()
        ? List.of(KeyRange.point(TableKeys.indexPrefix(schema.tableId(), index.id())))
        : keys.ranges();
  }

  IndexPlans plans() {
    return new IndexPlans(schema, index);
  }

  boolean covers(Plan rows) {
    return plans().covering(rows).isPresent();
  }

  IndexAccess withEntries(long estimate) {
    return new IndexAccess(schema, index, keys, estimate);
  }

  Function<List<KeyRange>, ReadTask> tasks(PlanRequest request, long timestamp) {
    // Point lookups must not trigger column chunk builds.
    PlanRequest rows = request.withRowsOnly(true);
    Optional<Plan> covering = plans().covering(rows.plan());
    byte[] scan =
        PlanCodec.encode(
            rows.withPlan(covering.orElseGet(() -> plans().handles(keys.remaining()))));
    byte[] lookup = covering.isPresent() ? new byte[0] : PlanCodec.encode(rows);
    return ranges -> ReadTask.of(scan, ranges, timestamp).throughIndex(lookup);
  }
}

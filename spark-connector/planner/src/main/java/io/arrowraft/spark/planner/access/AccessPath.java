package io.arrowraft.spark.planner.access;

import io.arrowraft.coprocessor.plan.PlanCodec;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.spark.planner.columnar.ReadTask;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Access path of a scan.
 *
 * @param index empty for a table scan, the only path that returns rows in primary key order
 * @param explanation the chosen path and its estimates, for EXPLAIN; empty if there was no
 *     alternative
 */
public record AccessPath(Optional<IndexAccess> index, String explanation) {
  public static final AccessPath TABLE = new AccessPath(Optional.empty(), "");

  public boolean isTable() {
    return index.isEmpty();
  }

  /** Returns the key ranges to partition among tasks, given the scan's row key ranges. */
  public List<KeyRange> ranges(List<KeyRange> rows) {
    return isTable() || rows.isEmpty() ? rows : index.get().ranges();
  }

  /**
   * Returns a function that creates the read task for a subset of the ranges.
   *
   * @param request the plan over the table's rows
   */
  public Function<List<KeyRange>, ReadTask> tasks(PlanRequest request, long timestamp) {
    if (index.isPresent()) {
      return index.get().tasks(request, timestamp);
    }
    byte[] encoded = PlanCodec.encode(request);
    return ranges -> ReadTask.of(encoded, ranges, timestamp);
  }
}

package io.arrowraft.spark.access;

import io.arrowraft.coprocessor.plan.PlanCodec;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.spark.read.ReadTask;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Access path of a scan.
 *
 * @param index empty for a scan of the table, which alone yields rows in the order of their keys
 * @param explanation the choice and its estimates, for EXPLAIN; empty if there was no choice
 */
public record AccessPath(Optional<IndexAccess> index, String explanation) {
  public static final AccessPath TABLE = new AccessPath(Optional.empty(), "");

  public boolean isTable() {
    return index.isEmpty();
  }

  /** The keys that are divided among tasks, given those of the rows. */
  public List<KeyRange> ranges(List<KeyRange> rows) {
    return isTable() || rows.isEmpty() ? rows : index.get().ranges();
  }

  /**
   * Makes the task for a part of the ranges.
   *
   * @param request over the table's rows
   */
  public Function<List<KeyRange>, ReadTask> tasks(PlanRequest request, long timestamp) {
    if (index.isPresent()) {
      return index.get().tasks(request, timestamp);
    }
    byte[] encoded = PlanCodec.encode(request);
    return ranges -> ReadTask.of(encoded, ranges, timestamp);
  }
}

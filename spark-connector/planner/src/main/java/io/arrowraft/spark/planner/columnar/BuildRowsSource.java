package io.arrowraft.spark.planner.columnar;

import io.arrowraft.coprocessor.plan.PlanCodec;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.read.TableReader;
import io.arrowraft.keys.Bytes;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Adds the rows of build sides to the plans of tasks. Spark sends a source once to each executor,
 * whereas it would send a plan with every task.
 *
 * @param rows by the id of their build side
 */
public record BuildRowsSource(BatchSource source, Map<UUID, byte[]> rows) implements BatchSource {
  @Override
  public TableReader open(ReadTask task) {
    return source.open(
        rows.isEmpty()
            ? task
            : new ReadTask(
                withRows(task.plan()),
                task.ranges(),
                task.timestamp(),
                task.ofIndex(),
                withRows(task.lookupPlan())));
  }

  private byte[] withRows(byte[] plan) {
    return plan.length == 0 ? plan : PlanCodec.encode(withRows(PlanCodec.decode(plan), rows));
  }

  /** Returns a request whose build sides have their rows. */
  public static PlanRequest withRows(PlanRequest request, Map<UUID, byte[]> rows) {
    return request.withPlan(
        request.plan().withBuildRows(side -> Optional.of(Bytes.wrap(rows.get(side.id())))));
  }
}

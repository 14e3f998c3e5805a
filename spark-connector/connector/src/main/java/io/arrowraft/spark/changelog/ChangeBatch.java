package io.arrowraft.spark.changelog;

import io.arrowraft.spark.cluster.TikvCluster;
import io.arrowraft.spark.planner.cluster.QueryTimestamp;
import io.arrowraft.spark.planner.cluster.SnapshotRead;
import io.arrowraft.spark.planner.error.TikvException;
import org.apache.spark.sql.connector.read.Batch;
import org.apache.spark.sql.connector.read.InputPartition;
import org.apache.spark.sql.connector.read.PartitionReaderFactory;

/**
 * A batch scan of the changes between two versions. The versions are protected from garbage
 * collection while the query runs.
 *
 * @param after start of the interval, exclusive
 * @param upTo end of the interval, inclusive
 * @param read holds the service safe point
 */
record ChangeBatch(ChangePlan plan, long after, long upTo, SnapshotRead read) implements Batch {
  static ChangeBatch of(ChangePlan plan, ChangeInterval interval, QueryTimestamp end) {
    TikvCluster cluster = plan.cluster();
    if (interval.after().isEmpty()) {
      throw TikvException.of(
          TikvException.Code.INVALID_OPTION,
          "A batch change query requires a start. Set option 'startingVersion' or"
              + " 'startingTimestamp'.");
    }
    long after = interval.after().getAsLong();
    long upTo = end.value();
    if (after > upTo) {
      throw TikvException.of(
          TikvException.Code.INVALID_TIMESTAMP,
          "Invalid change range: the starting version "
              + (after + 1)
              + " is after the ending version "
              + upTo
              + ".");
    }
    QueryTimestamp oldest = QueryTimestamp.fixed(cluster, after);
    return new ChangeBatch(
        plan, after, upTo, new SnapshotRead(cluster, oldest, plan.options().read().hold()));
  }

  @Override
  public InputPartition[] planInputPartitions() {
    boolean isProtected = protect();
    TableHistory history = plan.history();
    long origin = history.origin(plan.tableAt(history, upTo).tableId(), after, upTo);
    TableHistory.Route route = history.follow(origin, after, upTo);
    plan.awaitImports(route.tableId(), upTo);
    return plan.tasks(route, isProtected ? read : null);
  }

  /** Returns false if the start precedes the GC safe point, but the table may have retained it. */
  private boolean protect() {
    try {
      read.protect();
      return true;
    } catch (RuntimeException rejected) {
      if (!ChangePlan.isCollected(rejected)) {
        throw rejected;
      } else if (!plan.isRetained()) {
        throw plan.garbageCollectedError(after, "Use a later starting version.", rejected);
      }
      return false;
    }
  }

  @Override
  public PartitionReaderFactory createReaderFactory() {
    return plan.readers();
  }
}

package io.arrowraft.spark.changelog;

import io.arrowraft.keys.Timestamps;
import io.arrowraft.spark.cluster.TikvCluster;
import io.arrowraft.spark.planner.cluster.QueryTimestamp;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;

/**
 * Chooses one end timestamp per trigger for all change streams of a query on one cluster, so that a
 * transaction on several tables falls into one micro-batch. Spark gives sources no shared context,
 * but it runs each query on a thread of its own and polls each source once per trigger.
 *
 * <p>Spark treats a row with the event time of an earlier micro-batch as late, so the timestamp is
 * always the last one of a millisecond that has passed.
 */
final class BatchClock {
  /**
   * Minimum interval between the end timestamps of consecutive triggers. Limits how often an idle
   * stream polls.
   */
  private static final long POLL_MILLIS = 100;

  private static final ThreadLocal<Map<String, BatchClock>> OF_QUERY =
      ThreadLocal.withInitial(HashMap::new);

  private final TikvCluster cluster;
  private final Set<ChangelogMicroBatchStream> served = new HashSet<>();
  private long end;

  private BatchClock(TikvCluster cluster) {
    this.cluster = cluster;
  }

  /** Returns the clock of the query that runs on this thread. */
  static BatchClock of(TikvCluster cluster) {
    return OF_QUERY.get().computeIfAbsent(cluster.address(), address -> new BatchClock(cluster));
  }

  /** Returns a timestamp that covers every commit acknowledged before the current trigger began. */
  long end(ChangelogMicroBatchStream stream) {
    if (served.isEmpty() || served.contains(stream)) {
      served.clear();
      long elapsed = nowMillis() - Timestamps.physicalMillis(end);
      if (elapsed < POLL_MILLIS) {
        pause(POLL_MILLIS - elapsed);
      }
      end = QueryTimestamp.fixed(cluster, Timestamps.lastOf(nowMillis())).value();
    }
    served.add(stream);
    return end;
  }

  private long nowMillis() {
    return Timestamps.physicalMillis(cluster.timestamp());
  }

  private static void pause(long millis) {
    try {
      TimeUnit.MILLISECONDS.sleep(millis);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new CancellationException("Interrupted while waiting for the next trigger.");
    }
  }
}

package io.arrowraft.spark.cluster;

import io.arrowraft.spark.planner.cluster.ScanHost;
import io.arrowraft.spark.planner.cluster.SnapshotRead;
import org.apache.spark.sql.SparkSession;

/** Runs scans in the Spark application that is active on the calling thread. */
public final class SparkScanHost implements ScanHost {
  @Override
  public int parallelism() {
    return Math.max(1, SparkSession.active().sparkContext().defaultParallelism());
  }

  @Override
  public boolean acceptsSparkAggregates() {
    return !ExtensionsMarker.isMissingFrom(SparkSession.active());
  }

  @Override
  public boolean acceptsDictionaries() {
    return true;
  }

  @Override
  public void protect(SnapshotRead read) {
    RunningQueries.of(SparkSession.active().sparkContext()).onTasksPlanned(read);
  }
}

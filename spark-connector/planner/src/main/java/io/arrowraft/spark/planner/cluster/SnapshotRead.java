package io.arrowraft.spark.planner.cluster;

import io.arrowraft.spark.planner.options.HoldTimes;

/**
 * The snapshot that the tasks of one scan read, which its {@link ScanHost} protects from garbage
 * collection. Compared by identity. Thread-safe.
 */
public final class SnapshotRead {
  private final ReadableCluster cluster;
  private final QueryTimestamp timestamp;
  private final HoldTimes times;
  private volatile Runnable scheduleListener = () -> {};

  public SnapshotRead(ReadableCluster cluster, QueryTimestamp timestamp, HoldTimes times) {
    this.cluster = cluster;
    this.timestamp = timestamp;
    this.times = times;
  }

  public ReadableCluster cluster() {
    return cluster;
  }

  public long timestamp() {
    return timestamp.value();
  }

  /** Returns when the snapshot's service safe point expires. */
  public HoldTimes times() {
    return times;
  }

  /** Protects the snapshot in the host of the scan. Called when the scan's tasks are planned. */
  public void protect() {
    cluster.host().protect(this);
  }

  /**
   * Sets the listener for {@link #onTaskScheduled}, which a host needs if it reruns tasks without
   * planning them again. The listener must not block.
   */
  public void setScheduleListener(Runnable listener) {
    scheduleListener = listener;
  }

  /** Reports that some of the scan's tasks are about to run. Called by the host's scheduler. */
  public void onTaskScheduled() {
    scheduleListener.run();
  }
}

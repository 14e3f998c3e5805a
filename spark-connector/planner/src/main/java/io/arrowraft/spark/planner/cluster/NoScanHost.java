package io.arrowraft.spark.planner.cluster;

/** The host of a {@link ReadableCluster} that provides only metadata and estimates. */
final class NoScanHost implements ScanHost {
  @Override
  public int parallelism() {
    return 1;
  }

  @Override
  public boolean acceptsSparkAggregates() {
    return false;
  }

  @Override
  public void protect(SnapshotRead read) {
    throw new IllegalStateException("A scan requires a cluster reader with a scan host");
  }
}

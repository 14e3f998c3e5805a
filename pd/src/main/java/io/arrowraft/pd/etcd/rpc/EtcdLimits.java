package io.arrowraft.pd.etcd.rpc;

/**
 * Limits on etcd data, which the placement driver keeps in memory along with its own state.
 *
 * @param historyBytesMax maximum size of superseded versions; above it, the older half of the
 *     history is compacted
 * @param revisionsMax maximum number of retained revisions; exceeding it triggers the same
 *     compaction
 * @param requestsMax maximum number of in-flight writes; leaves log capacity for the placement
 *     driver's own proposals, such as the timestamp limit
 * @param requestBytesMax maximum total size of in-flight writes
 */
record EtcdLimits(long historyBytesMax, int revisionsMax, int requestsMax, long requestBytesMax) {

  /**
   * Returns the default limits. Quotas on size, leases and watches are configured in {@code
   * QuotaSettings}.
   */
  static EtcdLimits defaults() {
    return new EtcdLimits(8L << 20, 50_000, 1_000, 8L << 20);
  }
}

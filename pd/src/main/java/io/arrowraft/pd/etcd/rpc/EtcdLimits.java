package io.arrowraft.pd.etcd.rpc;

/**
 * Limits on how much of etcd's data the placement driver takes: it is held in memory, beside its
 * own.
 *
 * @param historyBytesMax of versions that newer ones have replaced; beyond it the older half of
 *     history is compacted
 * @param revisionsMax that are kept apart, likewise
 * @param requestsMax changes that may be under way at once; the log has to have room for the
 *     placement driver's own, such as the limit of timestamps
 * @param requestBytesMax that these may have together
 */
record EtcdLimits(long historyBytesMax, int revisionsMax, int requestsMax, long requestBytesMax) {

  /** The quotas on size, leases and watches are settings; see {@code QuotaSettings}. */
  static EtcdLimits defaults() {
    return new EtcdLimits(8L << 20, 50_000, 1_000, 8L << 20);
  }
}

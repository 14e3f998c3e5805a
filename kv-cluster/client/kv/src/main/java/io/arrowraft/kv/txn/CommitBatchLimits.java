package io.arrowraft.kv.txn;

/**
 * Size limits for the requests that carry a transaction's writes.
 *
 * @param batchBytesMax maximum size of the keys and values in one request
 * @param batchKeysMax maximum number of keys in one request
 */
public record CommitBatchLimits(int batchBytesMax, int batchKeysMax) {
  public CommitBatchLimits {
    if (batchBytesMax < 1 || batchKeysMax < 1) {
      throw new IllegalArgumentException(
          "Batch limits must be at least 1: batchBytesMax="
              + batchBytesMax
              + ", batchKeysMax="
              + batchKeysMax);
    }
  }
}

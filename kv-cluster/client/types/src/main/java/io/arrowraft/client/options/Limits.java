package io.arrowraft.client.options;

import io.arrowraft.proto.limits.ItemsLimit;
import io.arrowraft.rpc.limits.Limit;
import io.arrowraft.runtime.SharedDefaults;
import io.soabase.recordbuilder.core.RecordBuilder;

/**
 * Size and concurrency limits of a client.
 *
 * @param keyBytesMax maximum key length
 * @param valueBytesMax maximum value length; must be smaller than the maximum size of a Raft entry
 * @param batchBytesMax maximum size of the keys and values in one write request to a region; a
 *     distributed transaction uses at least 128 KiB
 * @param batchKeysMax maximum number of keys in one request to a region
 * @param scanRowsPerRequest number of rows that a scan requests from a region at a time
 * @param scanRowsMax maximum number of rows that a scan returns before it returns a continuation
 *     key
 * @param transactionBytesMax maximum size of a transaction's buffered keys and values
 * @param requestsInFlightMax maximum number of concurrent requests per call
 * @param regionsCachedMax capacity of the region cache
 * @param statusesCachedMax capacity of the lock resolver's cache of transaction outcomes
 * @param backgroundCommitsMax maximum number of background commits of secondary keys; above it, a
 *     commit waits for its secondary keys before returning
 * @param transactionAttemptsMax maximum number of attempts of a retried transaction
 * @param operationsMax maximum number of concurrent operations; further operations are rejected
 */
@RecordBuilder
public record Limits(
    int keyBytesMax,
    int valueBytesMax,
    int batchBytesMax,
    int batchKeysMax,
    int scanRowsPerRequest,
    int scanRowsMax,
    long transactionBytesMax,
    int requestsInFlightMax,
    int regionsCachedMax,
    int statusesCachedMax,
    int backgroundCommitsMax,
    int transactionAttemptsMax,
    int operationsMax)
    implements LimitsBuilder.With {
  /** Validates the components. */
  public Limits {
    Checks.positive("keyBytesMax", keyBytesMax);
    Checks.positive("valueBytesMax", valueBytesMax);
    Checks.positive("batchBytesMax", batchBytesMax);
    Checks.positive("batchKeysMax", batchKeysMax);
    Limit.of(ItemsLimit.KEYS)
        .check("batchKeysMax", batchKeysMax)
        .ifPresent(
            violation -> {
              throw new IllegalArgumentException(violation.message());
            });
    Checks.positive("scanRowsPerRequest", scanRowsPerRequest);
    Checks.positive("scanRowsMax", scanRowsMax);
    Checks.positive("transactionBytesMax", transactionBytesMax);
    Checks.positive("requestsInFlightMax", requestsInFlightMax);
    Checks.positive("regionsCachedMax", regionsCachedMax);
    Checks.positive("statusesCachedMax", statusesCachedMax);
    Checks.positive("backgroundCommitsMax", backgroundCommitsMax);
    Checks.positive("transactionAttemptsMax", transactionAttemptsMax);
    Checks.positive("operationsMax", operationsMax);
  }

  /**
   * Returns the defaults, which include 8 KiB keys, 6 MiB values, 16 KiB batches and 256 MiB
   * transactions.
   */
  public static Limits defaults() {
    return new Limits(
        SharedDefaults.KEY_BYTES_MAX,
        6 << 20,
        16 << 10,
        1024,
        1024,
        1 << 20,
        256L << 20,
        32,
        1 << 16,
        4096,
        1024,
        64,
        100_000);
  }
}

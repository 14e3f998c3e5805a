package io.arrowraft.coprocessor.read;

import io.arrowraft.runtime.Durations;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;

/**
 * Concurrency, memory and time limits of one reader.
 *
 * @param prefetchBatches maximum number of in-flight batches per open stream
 * @param streamsFirst initial number of regions read concurrently; it grows by one for each
 *     completed region, so a read that needs few rows starts little work
 * @param streamsMax maximum number of regions read concurrently; results are still returned in key
 *     order
 * @param heldBytesMax maximum bytes of a region's batches that are buffered until the store
 *     confirms which keys they cover. Beyond this limit, batches are returned unconfirmed, and the
 *     read fails if that region's stream then fails
 * @param batchTimeout maximum time that {@link TableReader#next()} waits for a message from a store
 * @param retryTimeout maximum time spent on retries without making progress
 * @param streamTimeout maximum time for reading one region
 */
@RecordBuilder
public record ReadLimits(
    int prefetchBatches,
    int streamsFirst,
    int streamsMax,
    long heldBytesMax,
    Duration batchTimeout,
    Duration retryTimeout,
    Duration streamTimeout)
    implements ReadLimitsBuilder.With {
  public ReadLimits {
    if (prefetchBatches < 1 || streamsFirst < 1 || streamsMax < 1 || heldBytesMax < 1) {
      throw new IllegalArgumentException(
          "Read limits must be positive: prefetchBatches="
              + prefetchBatches
              + ", streamsFirst="
              + streamsFirst
              + ", streamsMax="
              + streamsMax
              + ", heldBytesMax="
              + heldBytesMax);
    }
    if (batchTimeout.isNegative() || batchTimeout.isZero()) {
      throw new IllegalArgumentException(
          "batchTimeout must be positive but is " + Durations.format(batchTimeout));
    }
  }

  /**
   * Returns the defaults: 4 prefetched batches, 2 to 4 concurrent regions, a 256 MiB buffer,
   * 1-minute batch and retry timeouts, and a 1-hour stream timeout.
   */
  public static ReadLimits defaults() {
    return new ReadLimits(
        4, 2, 4, 256L << 20, Duration.ofMinutes(1), Duration.ofMinutes(1), Duration.ofHours(1));
  }

  /** Returns a copy with both the batch timeout and the retry timeout set to {@code timeout}. */
  public ReadLimits withTimeout(Duration timeout) {
    return withBatchTimeout(timeout).withRetryTimeout(timeout);
  }
}

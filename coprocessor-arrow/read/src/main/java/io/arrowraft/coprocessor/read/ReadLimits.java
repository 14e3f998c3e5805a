package io.arrowraft.coprocessor.read;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;

/**
 * Bounds of one reader.
 *
 * @param prefetchBatches batches that each open stream may have under way
 * @param streamsFirst regions that are read at once from the start, and one more with each that is
 *     finished: who wants a few rows starts little work
 * @param streamsMax most regions that are read at once; their results are handed out in key order
 * @param heldBytesMax most that is held back until a region says what it covers; more is handed
 *     out, and the read fails if that region then breaks off
 * @param batchTimeout most that {@link TableReader#next()} waits for a store to say something
 * @param retryTimeout most that attempts may take until one of them gets on
 * @param streamTimeout most that one region may take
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
          "a reader needs room: prefetchBatches="
              + prefetchBatches
              + ", streamsFirst="
              + streamsFirst
              + ", streamsMax="
              + streamsMax
              + ", heldBytesMax="
              + heldBytesMax);
    }
    if (batchTimeout.isNegative() || batchTimeout.isZero()) {
      throw new IllegalArgumentException("batchTimeout must be positive but is " + batchTimeout);
    }
  }

  /** 4 batches, 2 to 4 regions, 256 MiB, a minute for waits and retries, an hour for a region. */
  public static ReadLimits defaults() {
    return new ReadLimits(
        4, 2, 4, 256L << 20, Duration.ofMinutes(1), Duration.ofMinutes(1), Duration.ofHours(1));
  }

  /** The same bound for the wait for a batch and for all waits between attempts. */
  public ReadLimits withTimeout(Duration timeout) {
    return withBatchTimeout(timeout).withRetryTimeout(timeout);
  }
}

package io.arrowraft.catalog.activity;

import io.arrowraft.proto.pd.StatementSummary;

/**
 * Merges statement summaries, and defines their latency histogram. It has four buckets for each
 * power of two, so a percentile above 32 µs is rounded up by at most 25%.
 */
public final class StatementSummaries {
  public static final int BUCKETS = 128;

  /** The unit of the histogram is 8 µs. */
  private static final int UNIT_BITS = 3;

  private StatementSummaries() {}

  /** Returns the bucket of a latency. */
  public static int bucketOf(long micros) {
    long units = micros >> UNIT_BITS;
    int shift = Math.max(0, 61 - Long.numberOfLeadingZeros(units));
    return (int) Math.min(BUCKETS - 1, 4L * shift + (units >> shift));
  }

  private static long upperBoundMicros(int bucket) {
    int shift = Math.max(0, bucket / 4 - 1);
    return bucket >= BUCKETS - 1
        ? Long.MAX_VALUE
        : (bucket - 4L * shift + 1) << (shift + UNIT_BITS);
  }

  /** Returns the number of executions. */
  public static long count(StatementSummary summary) {
    return summary.getLatencyBucketsList().stream().mapToLong(Long::longValue).sum();
  }

  /** Returns the latency that a share of the executions, such as 0.99, did not exceed. */
  public static long percentileMicros(StatementSummary summary, double share) {
    long remaining = (long) Math.ceil(share * count(summary));
    for (int bucket = 0; bucket < summary.getLatencyBucketsCount(); bucket++) {
      remaining -= summary.getLatencyBuckets(bucket);
      if (remaining <= 0) {
        return Math.min(upperBoundMicros(bucket), summary.getMaxUs());
      }
    }
    return 0;
  }

  /** Returns the sum of two summaries, with the user, the database and the text of the first. */
  public static StatementSummary merge(StatementSummary first, StatementSummary second) {
    StatementSummary.Builder sum = first.toBuilder();
    for (int bucket = 0; bucket < second.getLatencyBucketsCount(); bucket++) {
      if (bucket == sum.getLatencyBucketsCount()) {
        sum.addLatencyBuckets(0);
      }
      sum.setLatencyBuckets(
          bucket, sum.getLatencyBuckets(bucket) + second.getLatencyBuckets(bucket));
    }
    StatementSummary slowest = second.getMaxUs() > first.getMaxUs() ? second : first;
    return sum.setTotalUs(first.getTotalUs() + second.getTotalUs())
        .setLockUs(first.getLockUs() + second.getLockUs())
        .setErrors(first.getErrors() + second.getErrors())
        .setRetries(first.getRetries() + second.getRetries())
        .setRowsSent(first.getRowsSent() + second.getRowsSent())
        .setRowsAffected(first.getRowsAffected() + second.getRowsAffected())
        .setRowsRead(first.getRowsRead() + second.getRowsRead())
        .setMaxUs(slowest.getMaxUs())
        .setRoute(slowest.getRoute())
        .setPlan(slowest.getPlan())
        .setLastSeenMs(Math.max(first.getLastSeenMs(), second.getLastSeenMs()))
        .build();
  }
}

package io.arrowraft.server.slowlog;

import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A cumulative histogram of request latencies, with four buckets for each power of two. Recording
 * costs one uncontended increment. Thread-safe.
 */
public final class RequestLatencies {
  /** Covers latencies of up to 2^27 microseconds, which is about two minutes. */
  private static final int BUCKETS = 104;

  private final LongAdder[] counts =
      Stream.generate(LongAdder::new).limit(BUCKETS).toArray(LongAdder[]::new);

  void record(long nanos) {
    long micros = Math.max(0, nanos / 1000);
    int shift = Math.max(0, 61 - Long.numberOfLeadingZeros(micros));
    counts[(int) Math.min(BUCKETS - 1, 4L * shift + (micros >> shift))].increment();
  }

  /** Returns the exclusive upper bound of each bucket, in microseconds. */
  public static List<Long> bounds() {
    return IntStream.rangeClosed(1, BUCKETS)
        .mapToObj(next -> next < 4 ? next : (4L + next % 4) << (next / 4 - 1))
        .toList();
  }

  /** Returns the number of requests in each bucket. */
  public List<Long> counts() {
    return Stream.of(counts).map(LongAdder::sum).toList();
  }
}

package io.arrowraft.server.slowlog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class RequestLatenciesTest {
  @Test
  void countsEachLatencyInTheFirstBucketWhoseBoundExceedsIt() {
    List<Long> bounds = RequestLatencies.bounds();
    for (int bucket = 0; bucket < bounds.size(); bucket++) {
      RequestLatencies latencies = new RequestLatencies();
      latencies.record(bucket == 0 ? 0 : bounds.get(bucket - 1) * 1000);
      latencies.record(bounds.get(bucket) * 1000 - 1);
      assertThat(latencies.counts().get(bucket)).as("bucket %s", bucket).isEqualTo(2);
    }
  }

  @Test
  void countsAnExtremeLatencyInTheLastBucket() {
    RequestLatencies latencies = new RequestLatencies();
    latencies.record(Long.MAX_VALUE);
    assertThat(latencies.counts()).endsWith(1L);
  }
}

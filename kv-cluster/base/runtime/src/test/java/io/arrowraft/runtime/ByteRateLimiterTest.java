package io.arrowraft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ByteRateLimiterTest {
  private static final long SECOND = 1_000_000_000;

  private final ByteRateLimiter limiter = new ByteRateLimiter(0);

  @Test
  void startsEachTransferAfterTheEarlierOnes() {
    assertThat(limiter.nextStart(0)).isZero();

    limiter.reserve(0, 100, 100);
    limiter.reserve(0, 100, 50);

    assertThat(limiter.nextStart(SECOND)).isEqualTo(3 * SECOND);
  }

  @Test
  void accumulatesNoCapacityWhileIdle() {
    assertThat(limiter.reserve(60 * SECOND, 100, 100)).isEqualTo(61 * SECOND);
  }
}

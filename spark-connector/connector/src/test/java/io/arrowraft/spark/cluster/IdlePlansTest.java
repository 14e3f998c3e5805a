package io.arrowraft.spark.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.spark.FakeTikvCluster;
import io.arrowraft.spark.planner.options.HoldTimes;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class IdlePlansTest {
  private static final Duration IDLE = Duration.ofMinutes(10);

  private final FakeTikvCluster cluster = FakeTikvCluster.at("idle:2379");
  private final AtomicInteger registrations = new AtomicInteger();
  private final IdlePlans idle =
      new IdlePlans(
          (of, timestamp, times) ->
              of.holdVersions("claim " + registrations.incrementAndGet(), timestamp, times));

  @BeforeEach
  void clearSafePoints() {
    cluster.holds.clear();
  }

  /** Simulates the end of a query that read at the timestamp. */
  private Set<Object> ended(long timestamp, Duration at) {
    HoldTimes times = new HoldTimes(Duration.ofDays(1), IDLE, Duration.ofMinutes(2));
    Set<Object> plans = new HashSet<>(Set.of("plan"));
    idle.add(
        new IdlePlans.Plans(cluster, timestamp, times, plans),
        cluster.holdVersions("query " + registrations.incrementAndGet(), timestamp, times),
        at.toNanos());
    return plans;
  }

  @Test
  void holdsOneSafePointAtOldestTimestamp() {
    ended(20, Duration.ZERO);
    ended(30, Duration.ofMinutes(1));
    assertThat(cluster.holds.values()).containsExactly(20L);
    ended(10, Duration.ofMinutes(2));
    assertThat(cluster.holds.values()).containsExactly(10L);
  }

  @Test
  void releasesSafePointOfUnreferencedOrExpiredPlans() {
    Set<Object> first = ended(10, Duration.ZERO);
    ended(20, Duration.ZERO);
    ended(30, Duration.ofMinutes(1));
    first.clear();
    idle.releaseExpired(0);
    assertThat(cluster.holds.values()).containsExactly(20L);
    idle.releaseExpired(IDLE.toNanos());
    assertThat(cluster.holds.values()).containsExactly(30L);
    idle.releaseExpired(IDLE.plusMinutes(1).toNanos());
    assertThat(cluster.holds).isEmpty();
  }

  @Test
  void rerunningPlanRestartsIdleTimeout() {
    ended(10, Duration.ZERO);
    ended(10, Duration.ofMinutes(5));
    idle.releaseExpired(IDLE.toNanos());
    assertThat(cluster.holds.values()).containsExactly(10L);
    idle.close();
    assertThat(cluster.holds).isEmpty();
  }
}

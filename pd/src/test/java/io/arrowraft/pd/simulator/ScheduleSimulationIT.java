package io.arrowraft.pd.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.pd.flow.Rates;
import io.arrowraft.pd.flow.TrafficKind;
import io.arrowraft.pd.operator.Operator;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.settings.ClusterSettings;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.pdpb.OperatorStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;

/**
 * Measures the efficiency of the schedulers with fifty stores and forty thousand regions. To
 * simulate a larger cluster, use {@code -Darrowraft.pd.simulator.regions=1000000
 * -Darrowraft.pd.simulator.stores=300}.
 */
class ScheduleSimulationIT {
  private static final int STORES = Integer.getInteger("arrowraft.pd.simulator.stores", 50);
  private static final int REGIONS = Integer.getInteger("arrowraft.pd.simulator.regions", 40_000);

  /** Maximum ratio of actual moves to the minimum number required. */
  private static final double EXCESS_MAX = 1.2;

  @Tag("nightly")
  @Test
  void fillsNewStoresEvenlyWithin20PercentOfMinimumDataMoved(TestReporter reporter) {
    int joining = 4;
    SchedulingSimulator cluster = new SchedulingSimulator(1, STORES - joining);
    cluster.addRegions(REGIONS);
    cluster.run(Duration.ofSeconds(1));
    for (long id = (long) STORES - joining + 1; id <= STORES; id++) {
      cluster.addStore(id);
    }
    long needed = lackingMib(cluster);

    Duration took = cluster.runUntilIdle(Duration.ofHours(3));

    publish(reporter, "joining", cluster, took, needed);
    assertThat(cluster.peerMoves().mib()).isLessThanOrEqualTo((long) (EXCESS_MAX * needed));
    assertThat(cluster.peerMoves().tooSoon()).isEmpty();
    assertThat(cluster.leaderMoves().tooSoon()).isEmpty();
    assertThat(spread(mib(cluster, STORES))).isLessThan(0.03);
    assertThat(spread(leaders(cluster, STORES))).isLessThan(0.01);
  }

  @Tag("nightly")
  @Test
  void replacesLostStoresEvenlyWithin20PercentOfMinimumMoves(TestReporter reporter) {
    SchedulingSimulator cluster = new SchedulingSimulator(2, STORES);
    cluster.addRegions(REGIONS);
    cluster.runUntilIdle(Duration.ofHours(1));
    long before = cluster.peerMoves().count();
    Map<Long, Integer> lost = new HashMap<>();
    for (long id : new long[] {7, 23}) {
      cluster.on(id).forEach(region -> lost.merge(region.id(), 1, Integer::sum));
      cluster.kill(id);
    }
    long needed = lost.values().stream().mapToInt(Integer::intValue).sum();

    // Only leaders move until the stores count as down.
    cluster.set(ClusterSettings.MAX_STORE_DOWN_TIME, "10m");
    cluster.run(Duration.ofMinutes(9));
    assertThat(cluster.peerMoves().count()).isEqualTo(before);
    Duration took = cluster.runUntilIdle(Duration.ofHours(3));

    publish(reporter, "losing", cluster, took, needed);
    assertThat(cluster.peerMoves().count() - before)
        .isLessThanOrEqualTo((long) (EXCESS_MAX * needed));
    assertThat(cluster.peerMoves().tooSoon()).allMatch(region -> lost.getOrDefault(region, 0) > 1);
    for (RegionInfo region : cluster.tree().all()) {
      assertThat(region.peers()).hasSize(3);
      assertThat(region.peers().stream().map(Peer::getStoreId)).doesNotContain(7L, 23L);
    }
    List<Long> left = mib(cluster, STORES);
    left.removeIf(mib -> mib == 0);
    assertThat(left).hasSize(STORES - 2);
    assertThat(spread(left)).isLessThan(0.03);
  }

  @Test
  void spreadsHotReadRegionsWithin20PercentOfMinimumMoves(TestReporter reporter) {
    SchedulingSimulator cluster = new SchedulingSimulator(3, STORES);
    cluster.addRegions(REGIONS);
    cluster.runUntilIdle(Duration.ofHours(1));
    List<Long> busy =
        cluster.on(5).stream()
            .filter(region -> region.leaderStore() == 5)
            .map(RegionInfo::id)
            .sorted()
            .limit(40)
            .toList();
    long peersBefore = cluster.peerMoves().count();
    long leadersBefore = cluster.leaderMoves().count();

    for (int i = 0; i < 60; i++) {
      busy.forEach(region -> cluster.serve(region, 1000));
      cluster.run(Duration.ofSeconds(10));
    }

    long spread =
        cluster.scheduling().controller().endedSince(0).stream()
            .filter(ended -> ended.operator().kind() == Operator.Kind.HOT)
            .filter(ended -> ended.status() == OperatorStatus.SUCCESS)
            .count();
    long moved =
        cluster.peerMoves().count() - peersBefore + cluster.leaderMoves().count() - leadersBefore;
    // One hot region may stay; each of the others must move once.
    long needed = busy.size() - 1L;
    publish(reporter, "busy", cluster, Duration.ofMinutes(10), needed);
    double maxLoad = maxLoad(cluster, TrafficKind.READ, STORES);
    assertThat(maxLoad).isLessThan(2500);
    assertThat(spread).isLessThanOrEqualTo((long) (EXCESS_MAX * needed));
    // Allow twice as many moves: for each hot leader that leaves, an idle leader moves in to
    // restore the store's leader count.
    assertThat(moved).isLessThanOrEqualTo((long) (EXCESS_MAX * 2 * needed));
    assertThat(cluster.peerMoves().tooSoon()).isEmpty();
    assertThat(cluster.leaderMoves().tooSoon()).isEmpty();
  }

  @Test
  void spreadsHotWriteRegions(TestReporter reporter) {
    int stores = 30;
    SchedulingSimulator cluster = new SchedulingSimulator(4, stores);
    cluster.addRegions(3000);
    cluster.runUntilIdle(Duration.ofHours(1));
    List<Long> busy =
        cluster.on(5).stream()
            .filter(region -> region.leaderStore() == 5)
            .map(RegionInfo::id)
            .sorted()
            .limit(20)
            .toList();
    long moved = cluster.peerMoves().count();

    for (int i = 0; i < 90; i++) {
      busy.forEach(region -> cluster.write(region, 1000));
      cluster.run(Duration.ofSeconds(10));
    }

    reporter.publishEntry(
        Map.of(
            "scenario",
            "busy writers",
            "peer moves",
            Long.toString(cluster.peerMoves().count() - moved),
            "maximum write load",
            Double.toString(maxLoad(cluster, TrafficKind.WRITE, stores)),
            "maximum leader write load",
            Double.toString(maxLoad(cluster, TrafficKind.WRITE_LEADER, stores))));
    // The hot regions have sixty peers and twenty leaders, spread over thirty stores.
    assertThat(maxLoad(cluster, TrafficKind.WRITE, stores)).isLessThan(3500);
    assertThat(maxLoad(cluster, TrafficKind.WRITE_LEADER, stores)).isLessThan(2500);
    assertThat(cluster.peerMoves().count() - moved).isLessThan(40);
    assertThat(cluster.trail().undone()).isEmpty();
  }

  @Test
  void spreadsHotFollowerReads(TestReporter reporter) {
    int stores = 30;
    SchedulingSimulator cluster = new SchedulingSimulator(6, stores);
    cluster.addRegions(3000);
    cluster.runUntilIdle(Duration.ofHours(1));
    cluster.on(5).stream()
        .filter(region -> region.leaderStore() != 5)
        .filter(region -> region.peers().get(2).getStoreId() == 5)
        .map(RegionInfo::id)
        .sorted()
        .limit(20)
        .forEach(region -> cluster.readAtFollower(region, 1000));
    cluster.run(Duration.ofSeconds(20));
    double before = maxLoad(cluster, TrafficKind.READ, stores);
    long moved = cluster.peerMoves().count();

    cluster.run(Duration.ofMinutes(9));

    double maxLoad = maxLoad(cluster, TrafficKind.READ, stores);
    reporter.publishEntry(
        Map.of(
            "scenario",
            "busy followers",
            "peer moves",
            Long.toString(cluster.peerMoves().count() - moved),
            "maximum read load",
            before + " before, " + maxLoad + " after"));
    assertThat(before).isGreaterThan(5000);
    assertThat(maxLoad).isLessThan(2500);
    // Allow twice as many moves: for each hot replica that leaves, an idle replica moves in to
    // restore the store's data size.
    assertThat(cluster.peerMoves().count() - moved)
        .isLessThanOrEqualTo((long) (EXCESS_MAX * 2 * 19));
    assertThat(cluster.trail().undone()).isEmpty();
  }

  @Test
  void fillsStoresThatJoinAMinuteApartWithoutWaitingForCooldown(TestReporter reporter) {
    SchedulingSimulator cluster = new SchedulingSimulator(5, 3);
    cluster.addRegions(300);
    cluster.run(Duration.ofSeconds(1));
    cluster.addStore(4);
    cluster.run(Duration.ofMinutes(1));
    cluster.addStore(5);
    long joined = cluster.nowNanos();

    while (isUnderfilled(cluster, 4) || isUnderfilled(cluster, 5)) {
      cluster.run(Duration.ofSeconds(1));
      assertThat(cluster.nowNanos() - joined).isLessThan(Duration.ofHours(1).toNanos());
    }
    Duration filled = Duration.ofNanos(cluster.nowNanos() - joined);

    reporter.publishEntry("filled after", filled.toString());
    // Each new store needs 180 regions, at 60 per minute.
    assertThat(filled).isLessThan(Duration.ofMinutes(5));
    cluster.runUntilIdle(Duration.ofHours(1));
    assertThat(cluster.trail().undone()).isEmpty();
    assertThat(spread(mib(cluster, 5))).isLessThan(0.05);
  }

  /** Returns whether a store has less than 95% of the mean data size. */
  private static boolean isUnderfilled(SchedulingSimulator cluster, long store) {
    double mean = mib(cluster, 5).stream().mapToLong(Long::longValue).average().orElseThrow();
    return cluster.tree().storePeers(store).mib() < 0.95 * mean;
  }

  private static double maxLoad(SchedulingSimulator cluster, TrafficKind aspect, int stores) {
    return LongStream.rangeClosed(1, stores)
        .mapToDouble(id -> cluster.scheduling().flow().load(aspect, id).of(Rates.Measure.QUERIES))
        .max()
        .orElseThrow();
  }

  /**
   * Returns the minimum MiB that balancing must move: the sum of the amounts by which stores are
   * below the mean data size.
   */
  private static long lackingMib(SchedulingSimulator cluster) {
    List<Long> mib = mib(cluster, STORES);
    long mean = mib.stream().mapToLong(Long::longValue).sum() / mib.size();
    return mib.stream().mapToLong(held -> Math.max(0, mean - held)).sum();
  }

  private static List<Long> mib(SchedulingSimulator cluster, int stores) {
    List<Long> held = new ArrayList<>();
    for (long id = 1; id <= stores; id++) {
      held.add(cluster.tree().storePeers(id).mib());
    }
    return held;
  }

  private static List<Long> leaders(SchedulingSimulator cluster, int stores) {
    List<Long> held = new ArrayList<>();
    for (long id = 1; id <= stores; id++) {
      held.add((long) cluster.tree().storePeers(id).leaders());
    }
    return held;
  }

  /** Returns the difference between the maximum and the minimum, relative to the mean. */
  private static double spread(List<Long> held) {
    long maxLoad = held.stream().mapToLong(Long::longValue).max().orElseThrow();
    long min = held.stream().mapToLong(Long::longValue).min().orElseThrow();
    double mean = held.stream().mapToLong(Long::longValue).average().orElseThrow();
    return (maxLoad - min) / mean;
  }

  private static void publish(
      TestReporter reporter, String what, SchedulingSimulator cluster, Duration took, long needed) {
    Map<String, String> entries = new TreeMap<>();
    entries.put("scenario", what);
    entries.put("simulated", took.toString());
    entries.put("peer moves", Long.toString(cluster.peerMoves().count()));
    entries.put("MiB moved", Long.toString(cluster.peerMoves().mib()));
    entries.put("leader moves", Long.toString(cluster.leaderMoves().count()));
    entries.put("needed", Long.toString(needed));
    entries.put("data spread", "%.4f".formatted(spread(mib(cluster, STORES))));
    entries.put("leader spread", "%.4f".formatted(spread(leaders(cluster, STORES))));
    reporter.publishEntry(entries);
  }
}

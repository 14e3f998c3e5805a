package io.arrowraft.pd.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.settings.ClusterSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Tests that leaders follow their primary zone, and that no other scheduler moves them out. */
class PrimaryZoneSimulationTest {
  private static final int REGIONS = 120;
  private static final Duration LONG = Duration.ofHours(1);

  private final SchedulingSimulator cluster = new SchedulingSimulator(5, 0);
  private final Map<Long, String> zones = new TreeMap<>();

  /** Starts two stores in each zone, of which the first two are in zone a. */
  private void start(String... names) {
    cluster.set(ClusterSettings.LOCATION_LABELS, "zone");
    for (String zone : names) {
      addStore(zone);
      addStore(zone);
    }
    cluster.addRegions(REGIONS);
    cluster.runUntilIdle(LONG);
    cluster.set(ClusterSettings.PRIMARY_ZONE, "a");
    assertThat(cluster.runUntilIdle(LONG)).isLessThan(LONG);
    assertThat(leaders()).isEqualTo(Map.of("a", 120L));
  }

  private void addStore(String zone) {
    zones.put(zones.size() + 1L, zone);
    cluster.addStore(zones.size(), Map.of("zone", zone));
  }

  private Map<String, Long> leaders() {
    return cluster.tree().all().stream()
        .collect(
            Collectors.groupingBy(
                region -> zones.get(region.leaderStore()), Collectors.counting()));
  }

  @Test
  void leadersStayInTheZoneWhileHotRegionsAndANewStoreAreBalanced() {
    start("a", "b", "c");
    List<RegionInfo> hot = cluster.on(1).subList(0, 6);
    addStore("a");
    for (int i = 0; i < 600; i++) {
      if (i % 10 == 0) {
        hot.forEach(region -> cluster.serve(region.id(), 5000));
      }
      cluster.run(Duration.ofSeconds(1));
      assertThat(leaders()).as("second %d", i).isEqualTo(Map.of("a", 120L));
    }
    assertThat(cluster.tree().storePeers(7).leaders()).isGreaterThan(20);
    assertThat(
            hot.stream()
                .map(region -> cluster.tree().find(region.id()).orElseThrow().leaderStore())
                .distinct())
        .hasSize(3);
  }

  @Test
  void leadersReturnOnceAfterTheZoneHasBeenStableForTheDelay() {
    start("a", "b", "c");
    // Each outage is too short for the stores to count as disconnected.
    List.of(1L, 2L).forEach(cluster::kill);
    cluster.run(Duration.ofSeconds(5));
    List.of(1L, 2L).forEach(cluster::revive);
    cluster.run(Duration.ofSeconds(20));
    assertThat(leaders()).doesNotContainKey("a");

    for (int i = 0; i < 3; i++) {
      List.of(1L, 2L).forEach(cluster::kill);
      cluster.run(Duration.ofMinutes(2));
      List.of(1L, 2L).forEach(cluster::revive);
      cluster.run(Duration.ofSeconds(25));
      assertThat(leaders()).containsOnlyKeys("b", "c");
    }
    long before = cluster.transfers();
    cluster.runUntilIdle(LONG);
    assertThat(leaders()).isEqualTo(Map.of("a", 120L));
    assertThat(cluster.transfers() - before).isEqualTo(REGIONS);
  }

  @Test
  void movesAReplicaIntoTheZoneIfThereAreMoreZonesThanReplicas() {
    start("a", "b", "c", "d");
    assertThat(cluster.tree().all())
        .allSatisfy(
            region ->
                assertThat(
                        region.peers().stream()
                            .map(peer -> zones.get(peer.getStoreId()))
                            .distinct())
                    .hasSize(3));
  }

  @Test
  void rangeOverridesTheClusterAndLeadersSpreadOutWhenCleared() {
    start("a", "b", "c");
    cluster.setPrimaryZone(11, 20, "b");
    cluster.runUntilIdle(LONG);
    assertThat(leaders()).isEqualTo(Map.of("a", 110L, "b", 10L));

    cluster.set(ClusterSettings.PRIMARY_ZONE, "");
    assertThat(cluster.runUntilIdle(LONG)).isLessThan(LONG);
    assertThat(leaders().values())
        .hasSize(3)
        .allSatisfy(count -> assertThat(count).isBetween(36L, 44L));
    for (long id = 11; id <= 20; id++) {
      assertThat(zones.get(cluster.tree().find(id).orElseThrow().leaderStore())).isEqualTo("b");
    }
  }

  @Test
  void rejectedStoresLoseTheirLeadersDespiteTheZone() {
    start("a", "b", "c");
    cluster.set(ClusterSettings.REJECT_LEADER, "zone=a");
    assertThat(cluster.runUntilIdle(LONG)).isLessThan(LONG);
    assertThat(leaders()).containsOnlyKeys("b", "c");
  }
}

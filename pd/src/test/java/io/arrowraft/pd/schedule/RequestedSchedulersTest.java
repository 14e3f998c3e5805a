package io.arrowraft.pd.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.pd.region.RegionInfo;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests the schedulers that administrators add on demand, and the slow store scheduler. */
class RequestedSchedulersTest {
  private static final String GRANT = "grant-leader-scheduler";
  private static final String EVICT = "evict-leader-scheduler";

  private static ToyCluster cluster(int stores) {
    ToyCluster cluster = new ToyCluster(stores);
    cluster.addRegions(20);
    cluster.run(60);
    return cluster;
  }

  @Test
  void grantLeaderMovesAllLeadersToStoreAndKeepsThem() {
    ToyCluster cluster = cluster(3);
    cluster.schedule(GRANT, "{\"store_id\":2}");
    cluster.run(40);
    assertThat(cluster.leadersOn(2)).isEqualTo(20);

    int before = cluster.commandsExecuted;
    cluster.run(40);
    assertThat(cluster.commandsExecuted).isEqualTo(before);

    cluster.unschedule(GRANT);
    cluster.run(60);
    assertThat(cluster.leadersOn(2)).isBetween(6L, 7L);
  }

  @Test
  void grantLeaderDoesNotMoveLeadersBetweenGrantedStores() {
    ToyCluster cluster = cluster(3);
    cluster.schedule(GRANT, "{\"store_ids\":[2,3]}");
    cluster.run(40);
    assertThat(cluster.leadersOn(1)).isZero();
    assertThat(cluster.leadersOn(2)).isGreaterThanOrEqualTo(6);
    assertThat(cluster.leadersOn(3)).isGreaterThanOrEqualTo(6);

    int before = cluster.commandsExecuted;
    cluster.run(40);
    assertThat(cluster.commandsExecuted).isEqualTo(before);
  }

  @Test
  void evictLeaderKeepsLeadersOffStoreUntilRemoved() {
    ToyCluster cluster = cluster(3);
    cluster.schedule(EVICT, "{\"store_id\":1}");
    cluster.run(20);
    assertThat(cluster.leadersOn(1)).isZero();
    assertThat(cluster.tree.storePeers(1).regions()).isEqualTo(20);

    cluster.unschedule(EVICT);
    cluster.run(60);
    assertThat(cluster.leadersOn(1)).isBetween(6L, 7L);
  }

  @Test
  void shuffleLeaderMovesLeadersAndKeepsAllVoters() {
    ToyCluster cluster = cluster(3);
    TreeMap<Long, Long> before = leaders(cluster);
    cluster.schedule("shuffle-leader-scheduler", "{}");
    cluster.run(60);

    assertThat(cluster.succeeded("shuffle-leader")).isGreaterThan(10);
    assertThat(leaders(cluster)).isNotEqualTo(before);
    assertVoters(cluster);
  }

  @Test
  void shuffleRegionMovesPeersAndKeepsAllVoters() {
    ToyCluster cluster = cluster(5);
    cluster.schedule("shuffle-region-scheduler", "{}");
    cluster.run(60);
    assertThat(cluster.succeeded("shuffle-region")).isGreaterThan(10);

    cluster.unschedule("shuffle-region-scheduler");
    cluster.run(30);
    assertVoters(cluster);
  }

  @Test
  void evictsLeadersFromSlowStoreUntilItRecovers() {
    ToyCluster cluster = cluster(3);
    cluster.slowScores.put(2L, 79L);
    cluster.run(20);
    assertThat(cluster.leadersOn(2)).isBetween(6L, 7L);

    cluster.slowScores.put(2L, 80L);
    cluster.run(20);
    assertThat(cluster.leadersOn(2)).isZero();
    assertThat(cluster.tree.storePeers(2).regions()).isEqualTo(20);

    cluster.slowScores.put(2L, 11L);
    cluster.run(40);
    assertThat(cluster.leadersOn(2)).isZero();

    cluster.slowScores.put(2L, 10L);
    cluster.run(60);
    assertThat(cluster.leadersOn(2)).isBetween(6L, 7L);
  }

  @Test
  void evictsLeadersFromFullStoresWhileAnotherStoreHasSpace() {
    ToyCluster cluster = cluster(3);
    cluster.fullStores.addAll(List.of(1L, 2L));
    cluster.run(30);
    assertThat(cluster.leadersOn(3)).isEqualTo(20);

    cluster.fullStores.add(3L);
    cluster.run(60);
    assertThat(cluster.leadersOn(3)).isBetween(6L, 8L);
  }

  @Test
  void slowStoreLeadsOnlyIfAllOthersAreFull() {
    ToyCluster cluster = cluster(3);
    cluster.fullStores.add(1L);
    cluster.slowScores.put(2L, 100L);
    cluster.run(60);
    assertThat(cluster.leadersOn(3)).isEqualTo(20);

    cluster.fullStores.add(3L);
    cluster.run(60);
    assertThat(cluster.leadersOn(2)).isEqualTo(20);
  }

  @Test
  void evictsNoLeadersWhenSeveralStoresAreSlow() {
    ToyCluster cluster = cluster(3);
    cluster.slowScores.put(1L, 100L);
    cluster.slowScores.put(2L, 100L);
    int before = cluster.commandsExecuted;
    cluster.run(30);
    assertThat(cluster.commandsExecuted).isEqualTo(before);
  }

  private static TreeMap<Long, Long> leaders(ToyCluster cluster) {
    TreeMap<Long, Long> leaders = new TreeMap<>();
    cluster.tree.all().forEach(region -> leaders.put(region.id(), region.leaderStore()));
    return leaders;
  }

  private static void assertVoters(ToyCluster cluster) {
    for (RegionInfo region : cluster.tree.all()) {
      assertThat(region.peers()).hasSize(3).allMatch(ToyCluster::isVoter);
    }
  }
}

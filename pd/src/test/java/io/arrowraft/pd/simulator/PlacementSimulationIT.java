package io.arrowraft.pd.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.arrowraft.pd.placement.ColumnarRules;
import io.arrowraft.pd.placement.LabelConstraint;
import io.arrowraft.pd.placement.PeerRoleType;
import io.arrowraft.pd.placement.Rule;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.region.StorePeers;
import io.arrowraft.pd.settings.ClusterSettings;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.PeerRole;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests replica placement with labels, rules, store limits, full disks and disconnected stores. */
class PlacementSimulationIT {
  private static final int REGIONS = 300;
  private static final Duration LONG = Duration.ofHours(3);

  private final TreeMap<Long, String> racks = new TreeMap<>();

  @Test
  void movesReplicasOfFailedRackToRemainingRacksThenToNewRack() {
    SchedulingSimulator cluster = threeRacks("");
    assertThat(cluster.tree().all()).allSatisfy(region -> assertThat(racksOf(region)).hasSize(3));

    killRack(cluster, "c");
    cluster.run(Duration.ofMinutes(29));
    assertThat(cluster.tree().all()).allSatisfy(region -> assertThat(racksOf(region)).hasSize(3));
    cluster.runUntilIdle(LONG);
    assertThat(cluster.tree().all())
        .allSatisfy(
            region -> {
              assertThat(region.peers()).hasSize(3);
              assertThat(racksOf(region)).containsExactly("a", "b");
            });

    addRack(cluster, "d", 31);
    cluster.runUntilIdle(LONG);
    assertThat(cluster.tree().all())
        .allSatisfy(
            region -> {
              assertThat(region.peers()).hasSize(3);
              assertThat(racksOf(region)).containsExactly("a", "b", "d");
            });
  }

  @Test
  void isolationLevelDefersReplacementUntilThirdRackExists() {
    SchedulingSimulator cluster = threeRacks("rack");

    killRack(cluster, "c");
    cluster.run(Duration.ofMinutes(40));
    assertThat(cluster.tree().all())
        .allSatisfy(region -> assertThat(racksOf(region)).containsExactly("a", "b", "c"));

    addRack(cluster, "d", 31);
    cluster.runUntilIdle(LONG);
    assertThat(cluster.tree().all())
        .allSatisfy(
            region -> {
              assertThat(region.peers()).hasSize(3);
              assertThat(racksOf(region)).containsExactly("a", "b", "d");
            });
  }

  @Test
  void placesLearnerOfEveryRegionAsRulesRequire() {
    SchedulingSimulator cluster = new SchedulingSimulator(13, 4);
    cluster.addRegions(REGIONS);
    cluster.addStore(5, Map.of("engine", "columnar"));
    cluster.addStore(6, Map.of("engine", "columnar"));
    cluster.set(
        rule("default", PeerRoleType.VOTER, 3, LabelConstraint.Op.NOT_IN),
        rule("columnar", PeerRoleType.LEARNER, 1, LabelConstraint.Op.IN));
    cluster.runUntilIdle(LONG);

    assertLearners(cluster, 5L, 6L);
    assertThat(cluster.tree().storePeers(5).count(StorePeers.Kind.LEARNER))
        .isBetween(REGIONS * 2 / 5, REGIONS * 3 / 5);

    cluster.kill(5);
    cluster.run(Duration.ofMinutes(31));
    cluster.runUntilIdle(LONG);
    assertLearners(cluster, 6L);
  }

  @Test
  void columnarStoreReceivesOnlyLearnersRequiredByRule() {
    SchedulingSimulator cluster = new SchedulingSimulator(13, 3);
    cluster.addRegions(20);
    cluster.addStore(4, Map.of("engine", "columnar"));
    cluster.run(Duration.ofMinutes(5));
    assertThat(cluster.tree().storePeers(4).regions()).isZero();

    cluster.set(ColumnarRules.everywhere(1));
    cluster.runUntilIdle(LONG);
    assertLearners(cluster, 4L);

    cluster.kill(1);
    cluster.run(Duration.ofMinutes(35));
    assertThat(cluster.tree().storePeers(4).count(StorePeers.Kind.LEARNER)).isEqualTo(20);
  }

  @Test
  void peerMovesStayWithinStoreLimit() {
    SchedulingSimulator cluster = new SchedulingSimulator(14, 3);
    cluster.addRegions(REGIONS);
    cluster.set(ClusterSettings.STORE_LIMIT, "15");
    cluster.addStore(4);
    cluster.run(Duration.ofMinutes(10));

    assertThat(cluster.trail().addedTo(4, 0)).isGreaterThan(100);
    // The limit is 15 per minute; allow 16, because an idle store has a token available
    // immediately.
    assertThat(cluster.trail().maxPerMinute(4, true)).isLessThanOrEqualTo(16);
    for (long store = 1; store <= 3; store++) {
      assertThat(cluster.trail().maxPerMinute(store, false)).isLessThanOrEqualTo(16);
    }
  }

  @Test
  void movesPeersOffNearlyFullStore() {
    SchedulingSimulator cluster = new SchedulingSimulator(15, 4);
    cluster.addRegions(REGIONS);
    cluster.runUntilIdle(LONG);
    long held = cluster.tree().storePeers(2).mib() << 20;
    cluster.resizeDisk(2, held * 10 / 9);
    long since = cluster.nowNanos();

    cluster.runUntilIdle(LONG);

    // Once its usage is below the low-space ratio, the store may receive a few peers in exchange.
    assertThat(cluster.trail().addedTo(2, since)).isLessThanOrEqualTo(3);
    assertThat(cluster.tree().storePeers(2).mib() << 20)
        .isBetween(held * 10 / 9 * 6 / 10, held * 10 / 9 * 8 / 10);
  }

  @Test
  void disconnectedStoreReceivesNoPeersAndIsReplacedAfterDownTime() {
    SchedulingSimulator cluster = new SchedulingSimulator(16, 4);
    cluster.addRegions(REGIONS);
    cluster.runUntilIdle(LONG);
    cluster.kill(2);
    cluster.addStore(5);
    cluster.kill(5);
    cluster.run(Duration.ofSeconds(25));
    long disconnected = cluster.nowNanos();
    assertThat(cluster.trail().addedTo(5, 0)).isPositive();

    cluster.run(Duration.ofMinutes(29));
    assertThat(cluster.trail().addedTo(2, disconnected)).isZero();
    assertThat(cluster.trail().addedTo(5, disconnected)).isZero();
    assertThat(cluster.tree().storePeers(2).leaders()).isZero();
    int held = cluster.tree().storePeers(2).regions();
    assertThat(held).isGreaterThan(REGIONS / 2);

    cluster.run(Duration.ofMinutes(1));
    cluster.runUntilIdle(LONG);
    assertThat(cluster.tree().storePeers(2).regions()).isZero();
    assertThat(cluster.tree().all())
        .allSatisfy(
            region ->
                assertThat(region.peers())
                    .hasSize(3)
                    .allMatch(peer -> peer.getRole() == PeerRole.Voter));
  }

  private SchedulingSimulator threeRacks(String isolationLevel) {
    SchedulingSimulator cluster = new SchedulingSimulator(11, 0);
    cluster.set(ClusterSettings.LOCATION_LABELS, "rack,host");
    cluster.set(ClusterSettings.ISOLATION_LEVEL, isolationLevel);
    addRack(cluster, "a", 1);
    addRack(cluster, "b", 4);
    addRack(cluster, "c", 7);
    cluster.addRegions(REGIONS);
    cluster.runUntilIdle(LONG);
    return cluster;
  }

  private void addRack(SchedulingSimulator cluster, String rack, long first) {
    for (long id = first; id < first + 3; id++) {
      racks.put(id, rack);
      cluster.addStore(id, Map.of("rack", rack, "host", "h" + id));
    }
  }

  private void killRack(SchedulingSimulator cluster, String rack) {
    racks.forEach(
        (id, of) -> {
          if (of.equals(rack)) {
            cluster.kill(id);
          }
        });
  }

  private TreeSet<String> racksOf(RegionInfo region) {
    TreeSet<String> found = new TreeSet<>();
    region.peers().forEach(peer -> found.add(racks.get(peer.getStoreId())));
    return found;
  }

  private static void assertLearners(SchedulingSimulator cluster, Long... stores) {
    for (RegionInfo region : cluster.tree().all()) {
      List<Peer> learners =
          region.peers().stream().filter(peer -> peer.getRole() == PeerRole.Learner).toList();
      assertThat(region.peers()).hasSize(4);
      assertThat(learners).singleElement().extracting(Peer::getStoreId).isIn((Object[]) stores);
    }
  }

  private static Rule rule(String id, PeerRoleType role, int count, LabelConstraint.Op op) {
    return new Rule(
        Rule.DEFAULT_GROUP,
        id,
        0,
        false,
        ByteString.EMPTY,
        ByteString.EMPTY,
        role,
        count,
        List.of(new LabelConstraint("engine", op, List.of("columnar"))),
        List.of(),
        "");
  }
}

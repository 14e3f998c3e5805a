package io.arrowraft.pd.unsaferecovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.arrowraft.pd.region.RegionTree;
import io.arrowraft.pd.unsaferecovery.LostRange.Loss;
import io.arrowraft.proto.metapb.PeerRole;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.ReplicaReport;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests the plan of an unsafe recovery (correctness rule 66). Stores 2 and 3 have failed. */
class RecoveryPlanTest {
  private final Map<Long, List<ReplicaReport>> reports =
      new TreeMap<>(Map.of(1L, List.of(), 4L, List.of()));

  @Test
  void leavesRegionWithMajorityUntouched() {
    Region region = region(10, "", "", 1, 1, 2, 4);
    report(1, replica(region, 1, 5, 9).setLeads(true));
    report(4, replica(region, 4, 5, 9));

    assertThat(plan().toFence()).isEmpty();
    assertThat(plan().unsettled()).isEmpty();
    assertThat(ranges()).isEmpty();
  }

  @Test
  void jointConfigurationIsLostWithEitherOfItsMajorities() {
    for (boolean incomingSurvives : List.of(true, false)) {
      Region.Builder joint = region(10, "", "", 1, 1, 2, 3, 4).toBuilder();
      joint.getPeersBuilder(incomingSurvives ? 3 : 2).setRole(PeerRole.IncomingVoter);
      joint.getPeersBuilder(incomingSurvives ? 2 : 3).setRole(PeerRole.DemotingVoter);
      report(1, replica(joint.build(), 1, 5, 9).setLeads(true));
      report(4, replica(joint.build(), 4, 5, 9));

      assertThat(plan().toFence()).isEqualTo(Map.of(1L, Set.of(101L), 4L, Set.of(104L)));
    }
  }

  @Test
  void prefersLearnerWithLaterTermToVoterWithLongerLog() {
    Region.Builder region = region(10, "", "", 1, 1, 2, 3, 4).toBuilder();
    region.getPeersBuilder(3).setRole(PeerRole.Learner);
    report(1, replica(region.build(), 1, 5, 20));
    report(4, replica(region.build(), 4, 6, 12));

    assertThat(ranges()).containsExactly(range("", "", 4, 10, Loss.RECENT_WRITES));
  }

  @Test
  void combinesReplicasFromBeforeAndAfterSplitAndFillsGap() {
    report(1, replica(region(10, "", "m", 1, 1, 2, 3), 1, 5, 20));
    report(4, replica(region(11, "", "f", 2, 2, 3, 4), 4, 5, 6));

    assertThat(ranges())
        .containsExactly(
            range("", "f", 4, 11, Loss.RECENT_WRITES),
            range("f", "m", 1, 10, Loss.RECENT_WRITES),
            range("m", "", 1, 0, Loss.ALL_DATA));
  }

  @Test
  void neverUsesDataOfCorruptReplica() {
    report(1, replica(region(10, "", "", 1, 1, 2, 3), 1, 5, 20).setCorrupt(true));

    assertThat(ranges()).containsExactly(range("", "", 1, 0, Loss.ALL_DATA));
  }

  @Test
  void waitsForTargetOfLostMergeSourceAndRebuildsBothWhenOverdue() {
    Region target = region(11, "m", "", 1, 1, 2, 4);
    report(
        1,
        replica(region(10, "", "m", 2, 1, 2, 3), 1, 5, 9).setMergeTarget(target),
        replica(target, 1, 5, 7).setLeads(true));
    report(4, replica(target, 4, 5, 7));
    assertThat(plan().unsettled()).containsExactly(11L);

    RecoveryPlan overdue = new RecoveryPlan(reports, id -> true);
    assertThat(overdue.unsettled()).isEmpty();
    assertThat(overdue.toFence()).isEqualTo(Map.of(1L, Set.of(101L, 111L), 4L, Set.of(114L)));
  }

  private RecoveryPlan plan() {
    return new RecoveryPlan(reports, id -> false);
  }

  private List<LostRange> ranges() {
    return plan().ranges(new RegionTree());
  }

  private void report(long store, ReplicaReport.Builder... replicas) {
    reports.put(store, List.of(replicas).stream().map(ReplicaReport.Builder::build).toList());
  }

  private static Region region(long id, String start, String end, long version, long... stores) {
    Region.Builder region =
        Region.newBuilder()
            .setId(id)
            .setStartKey(ByteString.copyFromUtf8(start))
            .setEndKey(ByteString.copyFromUtf8(end));
    region.getRegionEpochBuilder().setVersion(version);
    for (long store : stores) {
      region.addPeersBuilder().setId(10 * id + store).setStoreId(store);
    }
    return region.build();
  }

  private static ReplicaReport.Builder replica(Region region, long store, long term, long index) {
    ReplicaReport.Builder replica =
        ReplicaReport.newBuilder().setRegion(region).setPeerId(10 * region.getId() + store);
    replica.addPositionsBuilder().setRegionId(region.getId()).setTerm(term).setIndex(index);
    return replica;
  }

  private static LostRange range(String start, String end, long store, long region, Loss loss) {
    return new LostRange(
        ByteString.copyFromUtf8(start), ByteString.copyFromUtf8(end), store, region, loss);
  }
}

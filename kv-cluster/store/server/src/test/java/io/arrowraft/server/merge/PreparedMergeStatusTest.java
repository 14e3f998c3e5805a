package io.arrowraft.server.merge;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.MergeState;
import io.arrowraft.proto.store.MergedRegion;
import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.proto.store.RegionState;
import io.arrowraft.server.apply.RegionFixture;
import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.storage.engine.WriteBatch;
import io.arrowraft.storage.memory.MemoryEngine;
import org.junit.jupiter.api.Test;

class PreparedMergeStatusTest {
  private static final long SOURCE = 2;

  private final Region target = RegionFixture.region(1, "m", "");
  private final MergeState merge = MergeState.newBuilder().setTarget(target).setCommit(9).build();

  @Test
  void mergeRemainsPossibleUntilTargetEpochAdvances() {
    assertThat(outlook(state(RegionPhase.NORMAL, 1))).isEqualTo(PreparedMergeStatus.OPEN);
    assertThat(outlook(state(RegionPhase.NORMAL, 0))).isEqualTo(PreparedMergeStatus.OPEN);
    assertThat(outlook(state(RegionPhase.APPLYING, 5))).isEqualTo(PreparedMergeStatus.OPEN);
  }

  @Test
  void mergeIsImpossibleWhenNewerTargetHasNoRecordOfSource() {
    assertThat(outlook(state(RegionPhase.NORMAL, 2))).isEqualTo(PreparedMergeStatus.IMPOSSIBLE);
    assertThat(outlook(state(RegionPhase.TOMBSTONE, 2).setMergedInto(7)))
        .isEqualTo(PreparedMergeStatus.IMPOSSIBLE);
    assertThat(outlook(state(RegionPhase.TOMBSTONE, 2).setRemovedIndex(7)))
        .isEqualTo(PreparedMergeStatus.IMPOSSIBLE);
  }

  @Test
  void mergeIsDoneWhenSourceIsInTargetsMergeHistory() {
    MergedRegion remembered = MergedRegion.newBuilder().setRegionId(SOURCE).setVersion(2).build();
    assertThat(outlook(state(RegionPhase.NORMAL, 4).addMerged(remembered)))
        .isEqualTo(PreparedMergeStatus.DONE);
  }

  @Test
  void mergeIsImpossibleWhenTargetIsItselfMerging() {
    assertThat(outlook(state(RegionPhase.MERGING, 1))).isEqualTo(PreparedMergeStatus.IMPOSSIBLE);
    assertThat(outlook(state(RegionPhase.TOMBSTONE, 1).setMergedInto(7)))
        .isEqualTo(PreparedMergeStatus.IMPOSSIBLE);
  }

  @Test
  void outcomeIsUnknownWhenTargetIsGoneOrHistoryIsTruncated() {
    assertThat(PreparedMergeStatus.of(new MemoryEngine(), SOURCE, merge))
        .isEqualTo(PreparedMergeStatus.UNKNOWN);
    assertThat(outlook(state(RegionPhase.TOMBSTONE, 2))).isEqualTo(PreparedMergeStatus.UNKNOWN);
    assertThat(outlook(withFullMergeHistory(RegionPhase.NORMAL).setFollowedFrom(3)))
        .isEqualTo(PreparedMergeStatus.UNKNOWN);
  }

  /**
   * The merge cannot have been committed: applying it on the target would have destroyed the local
   * source replica.
   */
  @Test
  void mergeIsImpossibleWhenTargetAppliedEveryEntrySincePrepare() {
    assertThat(outlook(withFullMergeHistory(RegionPhase.NORMAL)))
        .isEqualTo(PreparedMergeStatus.IMPOSSIBLE);
    assertThat(outlook(withFullMergeHistory(RegionPhase.NORMAL).setFollowedFrom(1)))
        .isEqualTo(PreparedMergeStatus.IMPOSSIBLE);
    assertThat(outlook(withFullMergeHistory(RegionPhase.MERGING).setFollowedFrom(1)))
        .isEqualTo(PreparedMergeStatus.IMPOSSIBLE);
    assertThat(
            outlook(
                withFullMergeHistory(RegionPhase.TOMBSTONE).setFollowedFrom(1).setMergedInto(7)))
        .isEqualTo(PreparedMergeStatus.IMPOSSIBLE);
  }

  private RegionState.Builder withFullMergeHistory(RegionPhase phase) {
    RegionState.Builder full = state(phase, 4);
    for (int i = 0; i < 256; i++) {
      full.addMerged(MergedRegion.newBuilder().setRegionId(100 + i));
    }
    return full;
  }

  private RegionState.Builder state(RegionPhase phase, long version) {
    Region.Builder region = target.toBuilder();
    region.getRegionEpochBuilder().setVersion(version);
    return RegionState.newBuilder().setPhase(phase).setRegion(region).setPeerId(11);
  }

  private PreparedMergeStatus outlook(RegionState.Builder state) {
    MemoryEngine engine = new MemoryEngine();
    WriteBatch batch = new WriteBatch();
    RegionRecords.putRegionState(batch, state.build());
    engine.write(batch, true);
    return PreparedMergeStatus.of(engine, SOURCE, merge);
  }
}

package io.arrowraft.server.merge;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.raft.core.Membership;
import io.arrowraft.raft.core.RaftRole;
import io.arrowraft.raft.core.RaftStatus;
import io.arrowraft.raft.core.RaftStatus.PeerMode;
import io.arrowraft.raft.core.RaftStatus.PeerStatus;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MergeConditionsTest {
  private static final long ENTRIES_MAX = 10;

  @Test
  void entriesCarriedByMergeStartAfterLowestMatchIndex() {
    assertThat(gap(56, 55, 53)).isEqualTo(new MergeConditions.Gap(54, Optional.empty()));
  }

  /**
   * Regression test for seed 820110. The leader's disk stalled, the followers committed its
   * entries, and the leader crashed. The merge command did not carry the entries that the leader
   * had lost, so the restarted replica treated its log as corrupt.
   */
  @Test
  void mergeCarriesEntriesNotYetDurableOnLeader() {
    assertThat(gap(54, 56, 56).minIndex()).isEqualTo(55);
  }

  private static MergeConditions.Gap gap(long leader, long second, long third) {
    return MergeConditions.gap(
        new RaftStatus(
            1,
            8,
            RaftRole.LEADER,
            1,
            55,
            55,
            20,
            56,
            Membership.ofVoters(1, 2, 3),
            0,
            List.of(peer(1, leader), peer(2, second), peer(3, third))),
        ENTRIES_MAX);
  }

  private static PeerStatus peer(long id, long match) {
    return new PeerStatus(id, PeerMode.REPLICATE, match, match + 1, true);
  }
}

package io.arrowraft.server.consistency;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.PeerRole;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ConsistencyReportTest {
  private static final ReplicaHash RIGHT = new ReplicaHash(ReplicaHash.State.KNOWN, 7);
  private static final ReplicaHash WRONG = new ReplicaHash(ReplicaHash.State.KNOWN, 8);
  private static final ReplicaHash PENDING = ReplicaHash.of(ReplicaHash.State.PENDING);
  private static final ReplicaHash DAMAGED = ReplicaHash.of(ReplicaHash.State.DAMAGED);

  private final Map<Peer, ReplicaHash> hashes = new LinkedHashMap<>();

  /**
   * Regression test: a check that ran while a learner was replacing a corrupt replica raised a
   * false alarm.
   */
  @Test
  void findsMajorityWhileLearnerHashIsPending() {
    add(1, PeerRole.Voter, RIGHT);
    add(2, PeerRole.Voter, RIGHT);
    add(3, PeerRole.Voter, DAMAGED);
    add(4, PeerRole.Learner, PENDING);

    assertThat(ConsistencyReport.majorityOf(hashes)).isEqualTo(7);
    assertThat(ConsistencyReport.corruptPeers(hashes, 7))
        .extracting(Peer::getId)
        .containsExactly(3L);
  }

  @Test
  void excludesLearnersFromMajorityVoteButDetectsCorruptLearners() {
    add(1, PeerRole.Voter, RIGHT);
    add(2, PeerRole.Learner, WRONG);
    add(3, PeerRole.Learner, WRONG);

    assertThat(ConsistencyReport.majorityOf(hashes)).isEqualTo(7);
    assertThat(ConsistencyReport.corruptPeers(hashes, 7))
        .extracting(Peer::getId)
        .containsExactly(2L, 3L);
  }

  @Test
  void findsNoMajorityWhenVotersAreTied() {
    add(1, PeerRole.Voter, RIGHT);
    add(2, PeerRole.DemotingVoter, WRONG);
    add(3, PeerRole.Learner, RIGHT);

    assertThat(ConsistencyReport.majorityOf(hashes)).isNull();
    assertThat(ConsistencyReport.isDisputed(hashes)).isTrue();
  }

  /**
   * Regression test: a corrupt leader tried to transfer leadership to a learner, failed, and
   * remained the leader.
   */
  @Test
  void choosesVoterAsSuccessorOfCorruptLeader() {
    add(1, PeerRole.Voter, WRONG);
    add(2, PeerRole.Learner, RIGHT);
    add(3, PeerRole.Voter, RIGHT);

    assertThat(ConsistencyReport.leaderCandidate(hashes, 7)).map(Peer::getId).contains(3L);
  }

  private void add(long id, PeerRole role, ReplicaHash hash) {
    hashes.put(Peer.newBuilder().setId(id).setRole(role).build(), hash);
  }
}

package io.arrowraft.raft.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RaftNodeTest {
  @Test
  void soleVoterCommitsOnlyWhatIsPersisted() {
    MemoryStorage storage = new MemoryStorage(Membership.ofVoters(1));
    RaftNode node =
        new RaftNode(
            RaftOptions.defaults(1).withApplied(RaftStorage.BOOTSTRAP_INDEX),
            storage,
            new Random(1));
    assertThat(node.campaign()).isTrue();
    Ready vote = node.ready();
    assertThat(node.role()).isEqualTo(RaftRole.CANDIDATE);
    storage.write(vote);
    node.onPersisted(vote.persist().orElseThrow());
    assertThat(node.role()).isEqualTo(RaftRole.LEADER);
    assertThat(node.propose(new byte[] {1})).isInstanceOf(ProposeResult.Accepted.class);
    Ready append = node.ready();
    assertThat(append.entries()).hasSize(2);
    assertThat(append.committedEntries()).isEmpty();
    assertThat(node.committed()).isEqualTo(RaftStorage.BOOTSTRAP_INDEX);
    storage.write(append);
    node.onPersisted(append.persist().orElseThrow());
    assertThat(node.committed()).isEqualTo(RaftStorage.BOOTSTRAP_INDEX + 2);
    List<Entry> applied = new ArrayList<>(node.ready().committedEntries());
    assertThat(applied).hasSize(2);
    node.onApplied(RaftStorage.BOOTSTRAP_INDEX + 2);
    assertThat(node.hasReady()).isFalse();
    assertThat(node.applied()).isEqualTo(RaftStorage.BOOTSTRAP_INDEX + 2);
  }

  @Test
  void leaderWaitsForOwnWriteWhenFollowersCommitFirst() {
    List<Message> network = new ArrayList<>();
    Map<Long, TestPeer> peers = new TreeMap<>();
    for (long id = 1; id <= 3; id++) {
      RaftOptions options = RaftOptions.defaults(id);
      peers.put(id, new TestPeer(options, Membership.ofVoters(1, 2, 3), id, network::add));
    }
    TestPeer leader = peers.get(1L);
    leader.node().campaign();
    runUntilIdle(peers, network, List.of(1L, 2L, 3L));
    assertThat(leader.node().role()).isEqualTo(RaftRole.LEADER);
    assertThat(leader.node().awaitsPersisted()).isFalse();

    leader.node().propose(new byte[] {1});
    leader.process();
    // The leader's own write cannot commit the entry yet, because a quorum needs two
    // acknowledgements.
    assertThat(leader.node().awaitsPersisted()).isFalse();
    runUntilIdle(peers, network, List.of(2L, 3L));
    leader.process();

    assertThat(leader.node().committed()).isEqualTo(leader.node().status().lastIndex());
    assertThat(leader.hasToApply()).isFalse();
    assertThat(leader.node().awaitsPersisted()).isTrue();
    runUntilIdle(peers, network, List.of(1L, 2L, 3L));
    assertThat(leader.applied()).isEqualTo(leader.node().status().lastIndex());
    assertThat(leader.node().awaitsPersisted()).isFalse();
  }

  @Test
  void rejectsInvalidMessagesWithoutChangingState() {
    List<Message> network = new ArrayList<>();
    Map<Long, TestPeer> peers = new TreeMap<>();
    for (long id = 1; id <= 3; id++) {
      peers.put(
          id,
          new TestPeer(RaftOptions.defaults(id), Membership.ofVoters(1, 2, 3), id, network::add));
    }
    peers.get(1L).node().campaign();
    runUntilIdle(peers, network, List.of(1L, 2L, 3L));
    RaftNode leader = peers.get(1L).node();
    RaftNode follower = peers.get(2L).node();
    long term = leader.term();
    long last = leader.status().lastIndex();
    Entry ofLaterTerm = Entry.normal(term + 1, last + 1, new byte[] {1});

    assertRejected(leader, new Message.HeartbeatRequest(7, 1, term, 0, 1));
    assertRejected(leader, new Message.AppendRequest(3, 1, term, last, term, List.of(), last));
    assertRejected(leader, new Message.AppendResponse(2, 1, term, last + 1, false, 0, 0));
    assertRejected(leader, new Message.AppendResponse(2, 1, term, 1, true, Long.MAX_VALUE, 0));
    assertRejected(leader, new Message.HeartbeatResponse(2, 1, term, Long.MAX_VALUE));
    assertRejected(leader, new Message.HeartbeatResponse(1, 1, term, 1));
    assertRejected(follower, new Message.HeartbeatRequest(7, 2, term, 0, 1));
    assertRejected(follower, new Message.HeartbeatRequest(1, 2, term, last + 1, 100));
    assertRejected(
        follower, new Message.AppendRequest(1, 2, term, last, term, List.of(ofLaterTerm), 0));
    assertRejected(follower, new Message.VoteRequest(3, 2, Long.MAX_VALUE, last, term, true));
    assertRejected(follower, new Message.PreVoteRequest(3, 2, -1, last, term));

    assertThat(leader.propose(new byte[] {1})).isInstanceOf(ProposeResult.Accepted.class);
    runUntilIdle(peers, network, List.of(1L, 2L, 3L));
    assertThat(follower.status().lastIndex()).isEqualTo(last + 1);
    assertThat(follower.leaderId()).isEqualTo(1);
  }

  private static void assertRejected(RaftNode node, Message message) {
    RaftStatus before = node.status();
    assertThatThrownBy(() -> node.step(message))
        .isInstanceOf(InvalidRaftMessageException.class)
        .hasMessageContaining("from peer " + message.from());
    assertThat(node.status()).isEqualTo(before);
    assertThat(node.hasReady()).isFalse();
  }

  /**
   * Delivers messages and processes work until the cluster is idle. Peers that are not in {@code
   * working} only receive messages.
   */
  private static void runUntilIdle(
      Map<Long, TestPeer> peers, List<Message> network, List<Long> working) {
    boolean more = true;
    while (more) {
      more = !network.isEmpty();
      List<Message> arriving = List.copyOf(network);
      network.clear();
      arriving.forEach(message -> peers.get(message.to()).node().step(message));
      for (long id : working) {
        TestPeer peer = peers.get(id);
        while (peer.node().hasReady() || peer.hasWrites() || peer.hasToApply()) {
          more = true;
          if (peer.node().hasReady()) {
            peer.process();
          }
          if (peer.hasWrites()) {
            peer.persist();
          }
          peer.applyAll();
        }
      }
    }
  }
}

package io.arrowraft.dashboard.topology;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.dashboard.topology.Topology.Node;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.PeerRole;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.pdpb.PeerStats;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopologyTest {
  private static final Map<Character, PeerRole> ROLES =
      Map.of('+', PeerRole.IncomingVoter, '-', PeerRole.DemotingVoter, 'L', PeerRole.Learner);

  /** A node is its zone, or ? for none, and a suffix: ! if it is down, or a role of a peer. */
  private static List<Node> nodes(String text) {
    return Stream.of(text.split(" "))
        .filter(node -> !node.isEmpty())
        .map(node -> new Node(node, node.substring(0, 1).replace("?", ""), !node.endsWith("!")))
        .toList();
  }

  /** Returns a cluster with one region. The suffix ~ marks a peer that is down on a live store. */
  private static Topology cluster(String peers, String members, String sqlServers) {
    Map<Long, Node> stores = new TreeMap<>();
    Region.Builder region = Region.newBuilder().setId(1);
    List<PeerStats> down = new ArrayList<>();
    for (Node node : nodes(peers)) {
      long id = stores.size() + 1L;
      stores.put(id, node);
      char suffix = node.name().charAt(node.name().length() - 1);
      Peer peer =
          Peer.newBuilder()
              .setId(id)
              .setStoreId(id)
              .setRole(ROLES.getOrDefault(suffix, PeerRole.Voter))
              .build();
      region.addPeers(peer);
      if (suffix == '~') {
        down.add(PeerStats.newBuilder().setPeer(peer).build());
      }
    }
    return new Topology(
        stores,
        nodes(members),
        nodes(sqlServers),
        List.of(new RegionInfo(region.build(), Optional.empty(), 1, down, List.of(), 0, 0)));
  }

  @ParameterizedTest
  @CsvSource({
    "a b c, ''",
    "a a b b c, ''",
    "a a b, a",
    "a b, ab",
    "a b c!, ab",
    "a b c~, ab",
    "a a b cL cL, a",
    "a b ?, ab",
    "a b c+ a-, a",
    "a b c- a+, a",
    "a b c- d+, ''",
    "a a a, ''"
  })
  void regionNeedsAMajorityOfEachHalfOfItsVoters(String peers, String critical) {
    assertThat(String.join("", cluster(peers, "", "").criticalZones())).isEqualTo(critical);
  }

  @Test
  void placementDriverNeedsAMajorityAndSqlNeedsOneServer() {
    assertThat(cluster("a b c", "a b c", "a b").criticalZones()).isEmpty();
    assertThat(cluster("a b c", "a b c!", "a b").criticalZones()).containsExactly("a", "b");
    assertThat(cluster("a b c", "a a b", "").ifFails("a"))
        .isEqualTo(new Topology.Impact(List.of(), true, false));
    assertThat(cluster("a b c", "a b c", "a! b").ifFails("b"))
        .isEqualTo(new Topology.Impact(List.of(), false, true));
  }
}

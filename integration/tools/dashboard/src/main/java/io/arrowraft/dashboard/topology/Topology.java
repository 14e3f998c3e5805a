package io.arrowraft.dashboard.topology;

import io.arrowraft.pd.http.ClusterStatus;
import io.arrowraft.pd.member.MemberCalls;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.proto.pd.SqlCollectResponse;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The nodes and regions of a cluster, and what the failure of a zone would do to them.
 *
 * @param stores by id
 * @param members the voters of the placement driver
 * @param sqlServers the SQL servers that report a zone
 */
public record Topology(
    Map<Long, Node> stores, List<Node> members, List<Node> sqlServers, List<RegionInfo> regions) {
  /**
   * A process.
   *
   * @param zone empty if unknown. The node may then be in any zone, so it fails with each
   */
  public record Node(String name, String zone, boolean up) {
    static Node of(ClusterStatus.StoreEntry store) {
      return new Node("store " + store.id(), store.status().zone(), store.connected());
    }

    static Node of(MemberCalls.Health health) {
      return new Node(health.member().name(), health.member().zone(), health.healthy());
    }

    static Node of(SqlCollectResponse.Entry sql) {
      return new Node(
          sql.getServer().getAddress(),
          sql.getServer().getZone(),
          sql.getServer().getReady() && sql.getProblem().isEmpty());
    }

    boolean survives(String failed) {
      return up && !zone.isEmpty() && !zone.equals(failed);
    }
  }

  /**
   * The services and regions that are unavailable after a zone has failed, in addition to the nodes
   * that are already down.
   *
   * @param regions the regions without a quorum, in key order
   */
  public record Impact(List<RegionInfo> regions, boolean placementDriver, boolean sqlServers) {
    public boolean isNothing() {
      return regions.isEmpty() && !placementDriver && !sqlServers;
    }
  }

  public static Topology of(
      ClusterStatus cluster,
      List<MemberCalls.Health> members,
      List<SqlCollectResponse.Entry> sqlServers) {
    Map<Long, Node> stores = new TreeMap<>();
    cluster.stores().forEach(store -> stores.put(store.id(), Node.of(store)));
    return new Topology(
        stores,
        members.stream().filter(health -> health.member().voter()).map(Node::of).toList(),
        sqlServers.stream().map(Node::of).filter(server -> !server.zone().isEmpty()).toList(),
        cluster.regions());
  }

  /** Returns the zones of all nodes, sorted by name. */
  public List<String> zones() {
    return nodes().map(Node::zone).filter(zone -> !zone.isEmpty()).distinct().sorted().toList();
  }

  Stream<Node> nodes() {
    return Stream.of(stores.values(), members, sqlServers).flatMap(Collection::stream);
  }

  /** Computes the effect of the failure of a zone. */
  public Impact ifFails(String zone) {
    return new Impact(
        regions.stream()
            .filter(
                region ->
                    !region.hasQuorum(
                        peer ->
                            !region.isDown(peer)
                                && stores.containsKey(peer.getStoreId())
                                && stores.get(peer.getStoreId()).survives(zone)))
            .toList(),
        !members.isEmpty()
            && 2 * members.stream().filter(member -> member.survives(zone)).count()
                <= members.size(),
        !sqlServers.isEmpty() && sqlServers.stream().noneMatch(server -> server.survives(zone)));
  }

  /**
   * Returns the zones whose failure has an impact. A cluster in one zone is not meant to survive
   * it, and has none.
   */
  public List<String> criticalZones() {
    List<String> zones = zones();
    return zones.size() < 2
        ? List.of()
        : zones.stream().filter(zone -> !ifFails(zone).isNothing()).toList();
  }
}

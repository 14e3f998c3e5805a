package io.arrowraft.dashboard.topology;

import io.arrowraft.catalog.label.KeyLabel;
import io.arrowraft.dashboard.page.Paged;
import io.arrowraft.dashboard.source.Observed;
import java.util.List;

/**
 * The view of the Topology page.
 *
 * @param withoutZone the nodes that have no zone, if any node has one
 * @param zone the selected zone, or empty
 * @param regions the regions that the failure of the selected zone would make unavailable
 * @param targets the nodes to which latency is measured
 * @param catalog null if the catalog is readable
 */
public record TopologyView(
    List<ZoneRow> zones,
    List<String> withoutZone,
    String zone,
    Paged<RegionRow> regions,
    List<PrimaryRow> primaries,
    List<MemberRow> members,
    List<Topology.Node> targets,
    List<LatencyRow> latencies,
    Observed.Staleness catalog) {
  /**
   * A zone.
   *
   * @param unavailable what its failure would make unavailable; empty for nothing
   */
  public record ZoneRow(
      String name,
      String stores,
      String members,
      String sqlServers,
      int leaders,
      List<String> unavailable) {}

  /** A region and the stores of its replicas. */
  public record RegionRow(long id, KeyLabel range, List<String> replicas) {}

  /**
   * A primary zone.
   *
   * @param table null for the cluster's setting
   * @param leaders the number of regions that are led from the zone
   */
  public record PrimaryRow(String table, String zone, int regions, int leaders) {}

  /**
   * A member of the placement driver.
   *
   * @param role leader, follower or learner
   */
  public record MemberRow(
      String name, String address, String zone, String role, boolean healthy, int priority) {}

  /**
   * The round-trip times from one node to the targets.
   *
   * @param micros null if unknown, and negative if the target is unreachable
   */
  public record LatencyRow(Topology.Node from, List<Long> micros) {}
}

package io.arrowraft.dashboard.topology;

import io.arrowraft.dashboard.load.StoreHistory;
import io.arrowraft.dashboard.source.DashboardSources;
import io.arrowraft.pd.http.ClusterStatus;
import io.arrowraft.pd.member.MemberCalls;
import io.arrowraft.proto.pd.MembersGrpc;
import io.arrowraft.proto.pd.PingRequest;
import io.arrowraft.proto.store.StorePing;
import io.arrowraft.proto.store.StoreReportsGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.rpc.RoundTrips;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** Combines the round-trip times that the stores report with those that this member measures. */
final class NodeLatencies {
  /**
   * A node that is pinged.
   *
   * @param store 0 for a member of the placement driver
   */
  record Target(long store, String address) {}

  private final DashboardSources sources;
  private final StoreHistory history;
  private final RoundTrips<Target> own;
  private Map<Target, Long> ownMicros = Map.of();

  NodeLatencies(DashboardSources sources, StoreHistory history) {
    this.sources = sources;
    this.history = history;
    this.own =
        new RoundTrips<>(
            sources.time(),
            target ->
                target.store() == 0
                    ? sources
                        .rpc()
                        .call(
                            target.address(),
                            RpcMethods.of(MembersGrpc.getPingMethod()),
                            PingRequest.getDefaultInstance(),
                            RoundTrips.TIMEOUT)
                    : sources
                        .rpc()
                        .call(
                            target.address(),
                            RpcMethods.of(StoreReportsGrpc.getPingMethod()),
                            StorePing.getDefaultInstance(),
                            RoundTrips.TIMEOUT));
  }

  /** Returns the nodes to which latency is measured, ordered by zone. */
  static Map<Target, Topology.Node> targets(
      List<ClusterStatus.StoreEntry> stores, List<MemberCalls.Health> members) {
    Map<Target, Topology.Node> targets = new LinkedHashMap<>();
    List<Long> pinged = StoreHistory.pingTargets(stores);
    byZone(stores)
        .filter(store -> pinged.contains(store.id()))
        .forEach(
            store -> targets.put(new Target(store.id(), store.address()), Topology.Node.of(store)));
    members.forEach(
        health ->
            targets.put(new Target(0, health.member().clientAddress()), Topology.Node.of(health)));
    return targets;
  }

  private static Stream<ClusterStatus.StoreEntry> byZone(List<ClusterStatus.StoreEntry> stores) {
    return stores.stream().sorted(Comparator.comparing(store -> store.status().zone()));
  }

  void measure(Collection<Target> targets) {
    ownMicros = own.measure(targets);
  }

  /** Returns one row for each store, and one for this member. */
  List<TopologyView.LatencyRow> rows(
      List<ClusterStatus.StoreEntry> stores, Map<Target, Topology.Node> targets) {
    List<TopologyView.LatencyRow> rows = new ArrayList<>();
    byZone(stores)
        .forEach(
            store -> {
              StoreHistory.Latest latest = history.latest().get(store.id());
              Map<Long, Long> micros = latest == null ? Map.of() : latest.roundTrips();
              rows.add(
                  row(
                      Topology.Node.of(store),
                      targets,
                      target -> target.store() == store.id() ? null : micros.get(target.store())));
            });
    Target self = new Target(0, sources.address());
    if (targets.containsKey(self)) {
      rows.add(
          row(
              targets.get(self),
              targets,
              target -> target.equals(self) ? null : ownMicros.get(target)));
    }
    return rows;
  }

  private static TopologyView.LatencyRow row(
      Topology.Node from, Map<Target, Topology.Node> targets, Function<Target, Long> micros) {
    return new TopologyView.LatencyRow(from, targets.keySet().stream().map(micros).toList());
  }
}

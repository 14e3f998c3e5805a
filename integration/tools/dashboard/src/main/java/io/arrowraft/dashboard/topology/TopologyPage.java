package io.arrowraft.dashboard.topology;

import io.arrowraft.catalog.label.KeyLabels;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.dashboard.catalog.CatalogWatcher;
import io.arrowraft.dashboard.load.StoreHistory;
import io.arrowraft.dashboard.page.Formats;
import io.arrowraft.dashboard.page.PageException;
import io.arrowraft.dashboard.page.PageRequest;
import io.arrowraft.dashboard.page.PageRoute;
import io.arrowraft.dashboard.page.Paged;
import io.arrowraft.dashboard.source.DashboardSources;
import io.arrowraft.dashboard.source.Observed;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.pd.http.ClusterStatus;
import io.arrowraft.pd.member.MemberCalls;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.service.Member;
import io.arrowraft.pd.settings.ClusterSettings;
import io.arrowraft.pd.state.NotLeaderException;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.PeerRole;
import io.arrowraft.proto.pd.SqlCollectResponse;
import io.arrowraft.runtime.Async;
import io.micrometer.core.instrument.Gauge;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds the view of the Topology page, and maintains the metric of zone failures. */
public final class TopologyPage {
  private static final Logger LOG = LoggerFactory.getLogger(TopologyPage.class);
  private static final Duration INTERVAL = Duration.ofSeconds(5);
  private static final int TABLES_NAMED_MAX = 5;

  private final DashboardSources sources;
  private final NodeLatencies latencies;
  private final AtomicInteger criticalZones = new AtomicInteger();

  /** Creates the page and starts its measurements. */
  public TopologyPage(DashboardSources sources, StoreHistory history) {
    this.sources = sources;
    this.latencies = new NodeLatencies(sources, history);
    Gauge.builder("arrowraft_pd_critical_zones", criticalZones, AtomicInteger::get)
        .description(
            "Number of zones whose failure would make regions, the placement driver or all SQL servers unavailable; 0 with fewer than two zones")
        .register(sources.meters());
    schedule();
  }

  private void schedule() {
    sources
        .loop()
        .schedule(
            INTERVAL,
            () ->
                measure()
                    .whenComplete(
                        (critical, failure) -> {
                          criticalZones.set(failure == null ? critical : 0);
                          if (failure != null
                              && !(Async.cause(failure) instanceof NotLeaderException)) {
                            LOG.warn("Failed to analyze the zones", failure);
                          }
                          schedule();
                        }));
  }

  /** Returns the number of critical zones. Copies the regions only in a cluster with zones. */
  private CompletableFuture<Integer> measure() {
    return sources
        .stores()
        .thenCompose(
            stores ->
                sources
                    .members()
                    .thenCompose(
                        members -> {
                          latencies.measure(NodeLatencies.targets(stores, members).keySet());
                          return stores.stream().allMatch(store -> store.status().zone().isEmpty())
                              ? CompletableFuture.completedFuture(0)
                              : sources
                                  .cluster()
                                  .thenCombine(
                                      sources.sqlServers(),
                                      (cluster, sql) ->
                                          Topology.of(cluster, members, sql)
                                              .criticalZones()
                                              .size());
                        }));
  }

  public PageRoute page() {
    return PageRoute.of(
        "/topology",
        "Topology",
        "topology.jte",
        request -> {
          CompletableFuture<ClusterStatus> cluster = sources.cluster();
          CompletableFuture<List<MemberCalls.Health>> members = sources.members();
          CompletableFuture<Observed<KeyLabels>> catalog = sources.catalog();
          CompletableFuture<List<SqlCollectResponse.Entry>> sql = sources.sqlServers();
          return CompletableFuture.allOf(cluster, members, sql, catalog)
              .thenApply(
                  all -> view(cluster.join(), members.join(), sql.join(), catalog.join(), request));
        });
  }

  private TopologyView view(
      ClusterStatus cluster,
      List<MemberCalls.Health> members,
      List<SqlCollectResponse.Entry> sql,
      Observed<KeyLabels> catalog,
      PageRequest request) {
    KeyLabels labels = catalog.orElse(KeyLabels.NONE);
    Topology topology = Topology.of(cluster, members, sql);
    List<String> zones = topology.zones();
    String selected = request.parameter("zone");
    if (!selected.isEmpty() && !zones.contains(selected)) {
      throw new PageException(
          404,
          "No node is in zone '%s'. The known zones are: %s."
              .formatted(selected, zones.isEmpty() ? "none" : String.join(", ", zones)));
    }
    Map<NodeLatencies.Target, Topology.Node> targets =
        NodeLatencies.targets(cluster.stores(), members);
    return new TopologyView(
        zones.stream().map(zone -> zone(zone, topology, cluster, labels)).toList(),
        topology
            .nodes()
            .filter(node -> node.zone().isEmpty() && !zones.isEmpty())
            .map(Topology.Node::name)
            .toList(),
        selected,
        Paged.of(
            selected.isEmpty() ? List.of() : topology.ifFails(selected).regions(),
            request,
            region ->
                new TopologyView.RegionRow(
                    region.id(),
                    labels.ofRegion(region.startKey(), region.endKey(), request.isAdministrator()),
                    region.peers().stream().map(peer -> replica(topology, region, peer)).toList())),
        primaries(topology, cluster.config().get(ClusterSettings.PRIMARY_ZONE), labels),
        members.stream().map(this::member).toList(),
        List.copyOf(targets.values()),
        latencies.rows(cluster.stores(), targets),
        catalog.staleness());
  }

  private static TopologyView.ZoneRow zone(
      String zone, Topology topology, ClusterStatus cluster, KeyLabels labels) {
    Topology.Impact impact = topology.ifFails(zone);
    List<String> unavailable = new ArrayList<>();
    if (impact.placementDriver()) {
      unavailable.add("the placement driver, and so all transactions");
    }
    if (impact.sqlServers()) {
      unavailable.add("all SQL servers");
    }
    if (!impact.regions().isEmpty()) {
      unavailable.add(
          Formats.plural(impact.regions().size(), "region") + contents(impact.regions(), labels));
    }
    return new TopologyView.ZoneRow(
        zone,
        up(topology.stores().values(), zone),
        up(topology.members(), zone),
        up(topology.sqlServers(), zone),
        cluster.stores().stream()
            .filter(store -> store.status().zone().equals(zone))
            .mapToInt(ClusterStatus.StoreEntry::leaders)
            .sum(),
        unavailable);
  }

  private static String up(Collection<Topology.Node> nodes, String zone) {
    List<Topology.Node> inZone = nodes.stream().filter(node -> node.zone().equals(zone)).toList();
    return inZone.isEmpty()
        ? ""
        : inZone.stream().filter(Topology.Node::up).count() + " of " + inZone.size();
  }

  private static String contents(List<RegionInfo> regions, KeyLabels labels) {
    Set<String> names = new LinkedHashSet<>();
    for (RegionInfo region : regions) {
      KeyRange range = KeyLabels.plainRange(region.startKey(), region.endKey());
      if (KeyRange.prefix(MetaKeys.all().unsafeArray()).intersection(range).isPresent()) {
        names.add("the catalog");
      }
      labels.tablesIn(range).forEach(table -> names.add(table.tableName().toString()));
    }
    int more = names.size() - TABLES_NAMED_MAX;
    return names.isEmpty()
        ? ""
        : names.stream()
            .limit(TABLES_NAMED_MAX)
            .collect(
                Collectors.joining(
                    ", ", " with ", more > 0 ? " and " + Formats.plural(more, "more table") : ""));
  }

  private static String replica(Topology topology, RegionInfo region, Peer peer) {
    String zone = zoneOf(topology, peer.getStoreId());
    return "store %d (%s%s%s)"
        .formatted(
            peer.getStoreId(),
            zone.isEmpty() ? "no zone" : zone,
            peer.getRole() == PeerRole.Voter ? "" : ", " + peer.getRole(),
            region.isDown(peer) ? ", down" : "");
  }

  private static String zoneOf(Topology topology, long store) {
    return topology.stores().containsKey(store) ? topology.stores().get(store).zone() : "";
  }

  /** Counts a region for each of its tables that has a primary zone, or else for the cluster. */
  private static List<TopologyView.PrimaryRow> primaries(
      Topology topology, String clusterZone, KeyLabels labels) {
    Map<String, TopologyView.PrimaryRow> rows = new TreeMap<>();
    for (RegionInfo region : topology.regions()) {
      Map<String, String> zones =
          labels.tablesIn(KeyLabels.plainRange(region.startKey(), region.endKey())).stream()
              .filter(table -> !CatalogWatcher.primaryZone(table).isEmpty())
              .collect(
                  Collectors.toMap(
                      table -> table.tableName().toString(), CatalogWatcher::primaryZone));
      String actual = zoneOf(topology, region.leaderStore());
      (zones.isEmpty() ? Map.of("", clusterZone) : zones)
          .forEach(
              (table, zone) ->
                  rows.merge(
                      table,
                      new TopologyView.PrimaryRow(
                          table.isEmpty() ? null : table, zone, 1, zone.equals(actual) ? 1 : 0),
                      (sum, one) ->
                          new TopologyView.PrimaryRow(
                              sum.table(),
                              zone,
                              sum.regions() + 1,
                              sum.leaders() + one.leaders())));
    }
    return rows.values().stream().filter(row -> !row.zone().isEmpty()).toList();
  }

  /** Only the leader serves the page. */
  private TopologyView.MemberRow member(MemberCalls.Health health) {
    Member member = health.member();
    String role =
        member.clientAddress().equals(sources.address())
            ? "leader"
            : member.voter() ? "follower" : "learner";
    return new TopologyView.MemberRow(
        member.name(),
        member.clientAddress(),
        member.zone(),
        role,
        health.healthy(),
        member.priority());
  }
}

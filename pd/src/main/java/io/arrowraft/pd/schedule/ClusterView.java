package io.arrowraft.pd.schedule;

import io.arrowraft.pd.flow.HotView;
import io.arrowraft.pd.operator.Influence;
import io.arrowraft.pd.operator.Operator;
import io.arrowraft.pd.operator.OperatorBuilder;
import io.arrowraft.pd.operator.OperatorController;
import io.arrowraft.pd.operator.Step;
import io.arrowraft.pd.operator.StoreLimiter;
import io.arrowraft.pd.placement.PeerRoleType;
import io.arrowraft.pd.placement.PlacementRules;
import io.arrowraft.pd.placement.PrimaryZones;
import io.arrowraft.pd.placement.RegionFit;
import io.arrowraft.pd.placement.Rule;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.region.RegionTree;
import io.arrowraft.pd.settings.ClusterSettings;
import io.arrowraft.pd.settings.EffectiveSettings;
import io.arrowraft.pd.settings.ScheduleConfig;
import io.arrowraft.pd.store.StoreStatus;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.PeerRole;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.pdpb.PeerStats;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The view of the cluster for one scheduling round: regions, stores, their load, the current
 * settings and rules, and the regions that have operators.
 */
public final class ClusterView {

  /** Identifies replicas that are corrupt and no longer readable. */
  @FunctionalInterface
  public interface Corruption {
    boolean isCorrupt(long storeId, long peerId);
  }

  /**
   * The data sources of a view.
   *
   * @param reportedMib total region size of a store at the time of its last disk usage report
   * @param corruption identifies corrupt replicas
   * @param stable tests whether leaders may return to a store in a primary zone
   * @param peerIds allocates an id for a new peer, if one is available
   * @param random used to sample regions
   */
  public record Sources(
      RegionTree regions,
      EffectiveSettings settings,
      OperatorController controller,
      StoreLimiter limiter,
      HotView hot,
      LongUnaryOperator reportedMib,
      Corruption corruption,
      Predicate<StoreView> stable,
      Supplier<OptionalLong> peerIds,
      RandomGenerator random) {}

  /** Number of candidate stores that one search may examine in a round. */
  public static final int CANDIDATES_MAX = 10_000;

  private final Sources sources;
  private final ScheduleConfig config;
  private final PlacementRules rules;
  private final PrimaryZones primaryZones;
  private final Influence influence;
  private final TreeMap<Long, StoreView> stores = new TreeMap<>();
  private final Set<Long> taken = new HashSet<>();
  private final Set<Long> barred = new TreeSet<>();
  private final Set<Long> keeping = new TreeSet<>();
  private long candidates;

  /** Creates a view of the current cluster state. */
  public ClusterView(Sources sources, List<StoreStatus> stores) {
    this.sources = sources;
    this.config = sources.settings().config();
    this.rules = sources.settings().rules();
    this.primaryZones = sources.settings().primaryZones();
    this.influence = sources.controller().influence();
    for (StoreStatus store : stores) {
      this.stores.put(
          store.id(),
          new StoreView(
              store,
              sources.regions().storePeers(store.id()),
              sources.settings().weight(store.id()),
              config,
              influence,
              sources.reportedMib().applyAsLong(store.id())));
    }
  }

  public RegionTree regions() {
    return sources.regions();
  }

  public ScheduleConfig config() {
    return config;
  }

  public PlacementRules rules() {
    return rules;
  }

  public PrimaryZones primaryZones() {
    return primaryZones;
  }

  public HotView hot() {
    return sources.hot();
  }

  public RandomGenerator random() {
    return sources.random();
  }

  public Collection<StoreView> stores() {
    return Collections.unmodifiableCollection(stores.values());
  }

  public Optional<StoreView> store(long id) {
    return Optional.ofNullable(stores.get(id));
  }

  /** Returns the store with the given id, or null if it does not exist. */
  public StoreView storeOrNull(long id) {
    return stores.get(id);
  }

  /** Prevents the given stores from receiving leaders. */
  public void barFromLeading(Set<Long> storeIds) {
    barred.addAll(storeIds);
  }

  /** Prevents leaders from being balanced away from the given stores. */
  public void letKeepLeaders(Set<Long> storeIds) {
    keeping.addAll(storeIds);
  }

  /**
   * Returns whether a region can be scheduled: it has a leader, has no operator, and is not in a
   * joint configuration.
   */
  public boolean isFree(RegionInfo region) {
    return region.leader().isPresent() && !region.inJointState() && !isTaken(region.id());
  }

  /**
   * Returns whether the region has a running operator, or an operator was proposed for it in this
   * scheduling round.
   */
  public boolean isTaken(long regionId) {
    return taken.contains(regionId) || sources.controller().isBusy(regionId);
  }

  /** Returns whether the region is in its cooldown period after a peer move. */
  public boolean movedRecently(long regionId) {
    return sources.controller().movedRecently(regionId);
  }

  /**
   * Returns whether a peer move would reverse a recent move, or move a recently added peer again.
   */
  public boolean wouldUndo(RegionInfo region, long from, StoreView to) {
    return sources.controller().wouldUndo(region.id(), from, to.id());
  }

  /** Returns the running operators. */
  public List<Operator> running() {
    return sources.controller().running();
  }

  /** Returns whether the region is in its cooldown period after a leader move. */
  public boolean leaderMovedRecently(long regionId) {
    return sources.controller().leaderMovedRecently(regionId);
  }

  /** Returns whether the store can currently accept a peer of {@code mib} MiB. */
  public boolean takesPeers(StoreView store, long mib) {
    return store.takesPeers()
        && sources.limiter().allows(store.id(), StoreLimiter.Type.ADD_PEER, mib);
  }

  /** Updates the view with the expected effect of an operator proposed in this round. */
  public void assume(Operator operator) {
    taken.add(operator.regionId());
    sources
        .regions()
        .find(operator.regionId())
        .ifPresent(region -> operator.steps().forEach(step -> addInfluence(step, region)));
  }

  private void addInfluence(Step step, RegionInfo region) {
    step.addInfluence(region, influence);
  }

  /** Returns how many candidate stores have been examined, which is the main cost of a round. */
  public long candidatesExamined() {
    return candidates;
  }

  /** Starts a search. The result tests whether the search may examine further candidates. */
  public BooleanSupplier searchBudget() {
    long limit = candidates + CANDIDATES_MAX;
    return () -> candidates < limit;
  }

  /** Returns whether the store can currently accept a peer of the region. */
  public boolean takesPeer(StoreView store, RegionInfo region) {
    candidates++;
    return store.takesPeers()
        && region.peerOn(store.id()).isEmpty()
        && sources.limiter().allows(store.id(), StoreLimiter.Type.ADD_PEER, region.mib());
  }

  /**
   * Returns whether the store's remove-peer rate limit currently allows removing its peer of the
   * region.
   */
  public boolean mayRemovePeer(long storeId, RegionInfo region) {
    return sources.limiter().allows(storeId, StoreLimiter.Type.REMOVE_PEER, region.mib());
  }

  /** Returns whether the store can accept leaders. */
  public boolean takesLeaders(StoreView store) {
    return store.takesLeaders() && !barred.contains(store.id()) && !rejectsLeaders(store);
  }

  public boolean takesLeaders(long storeId) {
    StoreView store = stores.get(storeId);
    return store != null && takesLeaders(store);
  }

  /** Returns whether the store's leaders are exempt from balancing. */
  public boolean keepsLeaders(long storeId) {
    return keeping.contains(storeId);
  }

  /** Returns whether the store has a label that is configured to reject leaders. */
  public boolean rejectsLeaders(StoreView store) {
    for (String property : config.get(ClusterSettings.REJECT_LEADER)) {
      int equals = property.indexOf('=');
      if (store.label(property.substring(0, equals)).equals(property.substring(equals + 1))) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns whether the store's peers must be replaced because it is unknown, being drained, or
   * down.
   */
  public boolean mustLeave(long storeId) {
    StoreView store = stores.get(storeId);
    return store == null || store.mustLeave();
  }

  /**
   * Returns whether a peer should be replaced. This is the case if its store is unknown, down or
   * being drained, or if the peer itself is permanently down or corrupt.
   */
  public boolean needsReplacement(RegionInfo region, Peer peer) {
    return mustLeave(peer.getStoreId()) || isPermanentlyDown(region, peer) || isCorrupt(peer);
  }

  /** Returns whether the peer's replica is corrupt and no longer readable. */
  public boolean isCorrupt(Peer peer) {
    return sources.corruption().isCorrupt(peer.getStoreId(), peer.getId());
  }

  /** Returns whether a peer has been unresponsive for at least the store-down timeout. */
  public boolean isPermanentlyDown(RegionInfo region, Peer peer) {
    for (PeerStats down : region.down()) {
      if (down.getPeer().getId() == peer.getId()
          && down.getDownSeconds() >= config.downAfter().toSeconds()) {
        return true;
      }
    }
    return false;
  }

  /** Computes the best assignment of a region's peers to its placement rules. */
  public RegionFit fit(RegionInfo region) {
    return RegionFit.of(
        region, rules.rulesFor(region), stores::get, peer -> needsReplacement(region, peer));
  }

  /** Returns whether the region needs no repair. */
  public boolean isHealthy(RegionInfo region) {
    return region.down().isEmpty()
        && region.pending().isEmpty()
        && (satisfiesSimpleRule(region)
            || (fit(region).satisfied()
                && region.peers().stream().noneMatch(peer -> needsReplacement(region, peer))));
  }

  /**
   * Returns whether the region's only placement rule is a voter rule without label requirements,
   * and the region satisfies it. This fast path covers almost all regions and avoids computing a
   * {@code RegionFit}.
   */
  public boolean satisfiesSimpleRule(RegionInfo region) {
    List<Rule> inForce = rules.rulesFor(region);
    if (inForce.size() != 1) {
      return false;
    }
    Rule rule = inForce.get(0);
    if (rule.role() != PeerRoleType.VOTER
        || !rule.constraints().isEmpty()
        || !rule.locationLabels().isEmpty()
        || region.meta().getPeersCount() != rule.count()) {
      return false;
    }
    for (Peer peer : region.peers()) {
      if (peer.getRole() != PeerRole.Voter
          || needsReplacement(region, peer)
          || stores.get(peer.getStoreId()).isColumnar()) {
        return false;
      }
    }
    return true;
  }

  /** Returns the followers that are eligible to lead the region, lowest leader score first. */
  public List<Peer> successors(RegionInfo region) {
    return region.peers().stream()
        .filter(peer -> maySucceed(region, peer))
        .sorted(Comparator.comparing(Peer::getStoreId, byLeaders()))
        .toList();
  }

  /** Returns whether a follower is currently eligible to lead the region. */
  public boolean maySucceed(RegionInfo region, Peer peer) {
    return peer.getRole() == PeerRole.Voter
        && !region.isLeader(peer)
        && region.healthy(peer)
        && takesLeaders(peer.getStoreId())
        && mayLead(region, peer.getStoreId());
  }

  /**
   * Returns whether the placement rules and the primary zone allow a store to lead the region. A
   * store in another zone may lead only while no replica in the primary zone can.
   */
  public boolean mayLead(RegionInfo region, long storeId) {
    StoreView store = stores.get(storeId);
    if (store == null || !rulesAllowLeader(region, store)) {
      return false;
    }
    if (primaryZones.at(region.startKey()).isEmpty()) {
      return true;
    }
    return isInPrimaryZone(region, storeId)
        ? sources.stable().test(store)
        : region.peers().stream().noneMatch(peer -> canLeadInPrimaryZone(region, peer));
  }

  /** Returns whether the region has a primary zone, and the store is located in it. */
  public boolean isInPrimaryZone(RegionInfo region, long storeId) {
    String zone = primaryZones.at(region.startKey());
    StoreView store = stores.get(storeId);
    return !zone.isEmpty() && store != null && zone.equals(store.zone());
  }

  private boolean canLeadInPrimaryZone(RegionInfo region, Peer peer) {
    if (!isInPrimaryZone(region, peer.getStoreId())) {
      return false;
    }
    StoreView store = stores.get(peer.getStoreId());
    // A leader stays on a store that is merely busy, because it would soon have to return.
    return region.isLeader(peer)
        ? !barred.contains(store.id()) && !rejectsLeaders(store) && rulesAllowLeader(region, store)
        : maySucceed(region, peer);
  }

  private boolean rulesAllowLeader(RegionInfo region, StoreView store) {
    List<Rule> inForce = rules.rulesFor(region);
    if (inForce.size() == 1 && inForce.get(0).role() == PeerRoleType.VOTER) {
      return inForce.get(0).matches(store);
    }
    boolean fixed = inForce.stream().anyMatch(r -> r.role() == PeerRoleType.LEADER);
    for (Rule rule : inForce) {
      boolean leads =
          fixed ? rule.role() == PeerRoleType.LEADER : rule.role() == PeerRoleType.VOTER;
      if (leads && rule.matches(store)) {
        return true;
      }
    }
    return false;
  }

  private Comparator<Long> byLeaders() {
    return Comparator.comparingDouble(
            (Long id) -> stores.containsKey(id) ? stores.get(id).leaderScore(0) : Double.MAX_VALUE)
        .thenComparing(Comparator.naturalOrder());
  }

  /** Returns an operator builder that starts from the region's current peers. */
  public OperatorBuilder change(RegionInfo region, Operator.Kind kind, String description) {
    return new OperatorBuilder(region, kind, description)
        .joint(config.get(ClusterSettings.ENABLE_JOINT_CONSENSUS))
        .leaders(this::takesLeaders, byLeaders())
        .preferredLeaders(store -> isInPrimaryZone(region, store) && mayLead(region, store));
  }

  /** Creates a peer with the given store and role, or returns empty if no id is available. */
  public Optional<Peer> newPeer(long storeId, PeerRole role) {
    OptionalLong id = sources.peerIds().get();
    return id.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Peer.newBuilder().setId(id.getAsLong()).setStoreId(storeId).setRole(role).build());
  }

  /**
   * Returns a copy of the region with one peer moved to another store, for evaluating the resulting
   * fit.
   */
  public static RegionInfo moved(RegionInfo region, long from, long to) {
    Region.Builder meta = region.meta().toBuilder();
    for (int i = 0; i < meta.getPeersCount(); i++) {
      if (meta.getPeers(i).getStoreId() == from) {
        meta.getPeersBuilder(i).setStoreId(to);
      }
    }
    return new RegionInfo(
        meta.build(),
        region.leader().map(l -> l.getStoreId() == from ? l.toBuilder().setStoreId(to).build() : l),
        region.term(),
        region.down(),
        region.pending(),
        region.approximateBytes(),
        region.approximateKeys());
  }
}

package io.arrowraft.pd.simulator;

import com.google.protobuf.ByteString;
import io.arrowraft.config.Setting;
import io.arrowraft.config.SettingChange;
import io.arrowraft.pd.operator.Operator;
import io.arrowraft.pd.operator.OperatorProgress;
import io.arrowraft.pd.placement.PrimaryZones;
import io.arrowraft.pd.placement.Rule;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.region.RegionTraffic;
import io.arrowraft.pd.region.RegionTree;
import io.arrowraft.pd.region.ReportOutcome;
import io.arrowraft.pd.region.StorePeers;
import io.arrowraft.pd.schedule.round.Scheduling;
import io.arrowraft.pd.settings.ClusterSettings;
import io.arrowraft.pd.settings.EffectiveSettings;
import io.arrowraft.pd.settings.PdSettings;
import io.arrowraft.pd.state.PdCommand;
import io.arrowraft.pd.state.PdState;
import io.arrowraft.pd.store.StoreRegistry;
import io.arrowraft.proto.eraftpb.ConfChangeType;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.PeerRole;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.metapb.Store;
import io.arrowraft.proto.pdpb.ChangePeer;
import io.arrowraft.proto.pdpb.RegionHeartbeatResponse;
import io.arrowraft.proto.pdpb.StoreStats;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Simulates stores that execute scheduling commands with realistic delays and a limited copy rate.
 */
final class SchedulingSimulator {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  /** Time from a command to the heartbeat that confirms it, for commands that copy no data. */
  private static final long COMMAND_DELAY = Duration.ofMillis(200).toNanos();

  /** Rate at which one store receives data. */
  private static final double COPY_MIB_PER_SECOND = 100;

  private static final long CAPACITY = 4L << 40;

  private static final class Machine {
    private boolean alive = true;
    private long copyingUntilNanos;
    private long capacityBytes = CAPACITY;
  }

  private record Event(long atNanos, long order, Runnable action) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      int byTime = Long.compare(atNanos, other.atNanos);
      return byTime != 0 ? byTime : Long.compare(order, other.order);
    }
  }

  private final SimulatedClock clock = new SimulatedClock();
  private final SplittableRandom random;
  private final PdState state = new PdState();
  private final RegionTree tree = new RegionTree();
  private final StoreRegistry stores = new StoreRegistry(state, clock);
  private final Scheduling scheduling;
  private final TreeMap<Long, Machine> machines = new TreeMap<>();
  private final PriorityQueue<Event> events = new PriorityQueue<>();
  private final Set<Long> executing = new HashSet<>();
  private final MoveLog peerMoves = new MoveLog();
  private final MoveLog leaderMoves = new MoveLog();
  private final PeerChangeLog trail = new PeerChangeLog();

  /** Queries per second that clients send to each region's newest follower, by region id. */
  private final TreeMap<Long, Long> followerReads = new TreeMap<>();

  private long nextId = 1_000_000;
  private long sequence;
  private long transfers;
  private long nowNanos;

  SchedulingSimulator(long seed, int storeCount) {
    this.random = new SplittableRandom(seed);
    this.scheduling =
        new Scheduling(
            tree,
            stores,
            new EffectiveSettings(state, PdSettings.fixed()),
            () -> OptionalLong.of(nextId++),
            clock,
            random.split());
    // Raise the store limit: the default of 15 peers per minute would stretch the simulation to
    // 200 minutes.
    set(ClusterSettings.STORE_LIMIT, "60");
    set(ClusterSettings.PATROL_REGION_BATCH, "256");
    for (long id = 1; id <= storeCount; id++) {
      addStore(id);
    }
  }

  void set(Setting<?> option, String value) {
    state.apply(scheduling.settings().change(SettingChange.of(option, value)));
  }

  void set(Rule... rules) {
    state.apply(scheduling.settings().changeRules(List.of(rules), List.of()));
  }

  void addStore(long id) {
    addStore(id, Map.of());
  }

  void addStore(long id, Map<String, String> labels) {
    Store.Builder store = Store.newBuilder().setId(id).setAddress("store-" + id + ":20160");
    new TreeMap<>(labels)
        .forEach((key, value) -> store.addLabelsBuilder().setKey(key).setValue(value));
    state.apply(new PdCommand.PutStore(store.build()));
    machines.put(id, new Machine());
    heartbeat(id);
  }

  /** Changes the disk capacity of a store. */
  void resizeDisk(long storeId, long bytes) {
    machines.get(storeId).capacityBytes = bytes;
    heartbeat(storeId);
  }

  /** Adds regions of 64 to 128 MiB with three replicas each, preferring stores with few peers. */
  void addRegions(int count) {
    int[] peers = new int[machines.size() + 1];
    int[] leaders = new int[machines.size() + 1];
    for (int i = 0; i < count; i++) {
      Region.Builder region =
          Region.newBuilder()
              .setId(i + 1)
              .setStartKey(i == 0 ? ByteString.EMPTY : key(i))
              .setEndKey(i == count - 1 ? ByteString.EMPTY : key(i + 1));
      region.getRegionEpochBuilder().setConfVer(1).setVersion(1);
      Peer leader = null;
      while (region.getPeersCount() < 3) {
        int store = emptier(peers, region);
        peers[store]++;
        Peer peer = Peer.newBuilder().setId(nextId++).setStoreId(store).build();
        region.addPeers(peer);
        leader =
            leader == null || leaders[store] < leaders[(int) leader.getStoreId()] ? peer : leader;
      }
      leaders[(int) leader.getStoreId()]++;
      long mib = 64L + random.nextInt(65);
      report(
          new RegionInfo(
              region.build(), Optional.of(leader), 1, List.of(), List.of(), mib << 20, mib * 1000));
    }
  }

  /** Returns the store with the fewest peers in a small random sample. */
  private int emptier(int[] peers, Region.Builder region) {
    int best = 0;
    for (int i = 0; i < 4; i++) {
      int store = 1 + random.nextInt(peers.length - 1);
      boolean used = region.getPeersList().stream().anyMatch(p -> p.getStoreId() == store);
      if (!used && (best == 0 || peers[store] < peers[best])) {
        best = store;
      }
    }
    return best == 0 ? emptier(peers, region) : best;
  }

  /** Kills a store. Other peers take over the leadership of its regions and send heartbeats. */
  void kill(long storeId) {
    machines.get(storeId).alive = false;
    for (RegionInfo region : on(storeId)) {
      Peer dead = region.peerOn(storeId).orElseThrow();
      Peer leader =
          region.leaderStore() != storeId
              ? region.leader().orElseThrow()
              : region.peers().stream()
                  .filter(p -> p.getRole() == PeerRole.Voter && isAlive(p))
                  .findFirst()
                  .orElseThrow();
      List<Peer> pending = new ArrayList<>(region.pending());
      pending.add(dead);
      long term = region.term() + 1;
      report(with(region, region.meta(), leader, term, pending));
    }
  }

  /** Reconnects a killed store without a restart. Its peers catch up at once. */
  void revive(long storeId) {
    machines.get(storeId).alive = true;
    heartbeat(storeId);
    for (RegionInfo region : on(storeId)) {
      List<Peer> pending =
          region.pending().stream().filter(p -> p.getStoreId() != storeId).toList();
      report(with(region, region.meta(), region.leader().orElseThrow(), region.term(), pending));
    }
  }

  /** Sets the primary zone of the regions with the ids from {@code first} to {@code last}. */
  void setPrimaryZone(int first, int last, String zone) {
    scheduling
        .settings()
        .changePrimaryZones(List.of(new PrimaryZones.Range(key(first - 1), key(last), zone)))
        .ifPresent(state::apply);
  }

  List<RegionInfo> on(long storeId) {
    List<RegionInfo> found = new ArrayList<>();
    for (StorePeers.Kind kind : StorePeers.Kind.values()) {
      StorePeers storePeers = tree.storePeers(storeId);
      for (int i = 0; i < storePeers.count(kind); i++) {
        tree.find(storePeers.at(kind, i)).ifPresent(found::add);
      }
    }
    return found;
  }

  /** Advances time, running one scheduling round per second. */
  void run(Duration span) {
    long until = nowNanos + span.toNanos();
    while (nowNanos < until) {
      long next = nowNanos + SECOND;
      runEvents(next);
      nowNanos = next;
      clock.set(nowNanos);
      if (nowNanos / SECOND % 10 == 0) {
        machines.forEach(
            (id, machine) -> {
              if (machine.alive) {
                heartbeat(id);
              }
            });
      }
      scheduling.round();
      for (long region : scheduling.controller().overdue()) {
        tree.find(region).ifPresent(this::advance);
      }
    }
  }

  /** Advances time until no operator has run for two minutes, or until the limit is reached. */
  Duration runUntilIdle(Duration limit) {
    long began = nowNanos;
    long quietSince = nowNanos;
    while (nowNanos - began < limit.toNanos() && nowNanos - quietSince < 120 * SECOND) {
      run(Duration.ofSeconds(1));
      if (scheduling.controller().size() > 0) {
        quietSince = nowNanos;
      }
    }
    return Duration.ofNanos(nowNanos - began);
  }

  /** Sends a region heartbeat with the reads of the last ten seconds. */
  void serve(long regionId, long queriesPerSecond) {
    long queries = queriesPerSecond * 10;
    reportTraffic(regionId, new RegionTraffic(0, 0, queries * 100, queries, 0, queries, 10));
  }

  /** Sends a region heartbeat with the writes of the last ten seconds. */
  void write(long regionId, long queriesPerSecond) {
    long queries = queriesPerSecond * 10;
    reportTraffic(regionId, new RegionTraffic(queries * 1000, queries, 0, 0, queries, 0, 10));
  }

  /** Starts sending reads to the region's newest follower. */
  void readAtFollower(long regionId, long queriesPerSecond) {
    followerReads.put(regionId, queriesPerSecond);
  }

  private void addFollowerReads(StoreStats.Builder stats) {
    long seconds = nowNanos / SECOND;
    stats.getIntervalBuilder().setStartTimestamp(seconds - 10).setEndTimestamp(seconds);
    followerReads.forEach(
        (id, queries) -> {
          RegionInfo region = tree.find(id).orElseThrow();
          List<Peer> followers = region.peers().stream().filter(p -> !region.isLeader(p)).toList();
          if (followers.get(followers.size() - 1).getStoreId() == stats.getStoreId()) {
            stats
                .addPeerStatsBuilder()
                .setRegionId(id)
                .setReadKeys(queries * 10)
                .getQueryStatsBuilder()
                .setGet(queries * 10);
          }
        });
  }

  private void reportTraffic(long regionId, RegionTraffic traffic) {
    RegionInfo region = tree.find(regionId).orElseThrow();
    report(
        new RegionInfo(
            region.meta(),
            region.leader(),
            region.term(),
            region.down(),
            region.pending(),
            region.approximateBytes(),
            region.approximateKeys(),
            traffic));
  }

  RegionTree tree() {
    return tree;
  }

  Scheduling scheduling() {
    return scheduling;
  }

  MoveLog peerMoves() {
    return peerMoves;
  }

  MoveLog leaderMoves() {
    return leaderMoves;
  }

  /** Returns the number of leader transfers, including those that are part of a peer move. */
  long transfers() {
    return transfers;
  }

  PeerChangeLog trail() {
    return trail;
  }

  long nowNanos() {
    return nowNanos;
  }

  private void heartbeat(long id) {
    long used = tree.storePeers(id).mib() << 20;
    long capacity = machines.get(id).capacityBytes;
    StoreStats.Builder stats =
        StoreStats.newBuilder()
            .setStoreId(id)
            .setCapacity(capacity)
            .setAvailable(Math.max(0, capacity - used))
            .setUsedSize(used)
            .setRegionCount(tree.storePeers(id).regions());
    addFollowerReads(stats);
    stores.heartbeat(stats.build());
    scheduling.onHeartbeat(stats.build());
  }

  private void runEvents(long until) {
    while (!events.isEmpty() && events.peek().atNanos() <= until) {
      Event event = events.poll();
      nowNanos = Math.max(nowNanos, event.atNanos());
      clock.set(nowNanos);
      event.action().run();
    }
  }

  private void later(long delay, Runnable action) {
    events.add(new Event(nowNanos + delay, sequence++, action));
  }

  private void report(RegionInfo region) {
    if (tree.report(region) instanceof ReportOutcome.Accepted accepted) {
      scheduling.onHeartbeat(region, accepted);
      advance(region);
    } else {
      throw new AssertionError("a region report was rejected: " + region);
    }
  }

  private void advance(RegionInfo region) {
    scheduling.controller().advance(region).ifPresent(order -> execute(region.id(), order));
  }

  private void execute(long regionId, RegionHeartbeatResponse order) {
    if (!executing.add(regionId)) {
      return; // A command is already being executed.
    }
    later(
        COMMAND_DELAY,
        () -> {
          executing.remove(regionId);
          tree.find(regionId).ifPresent(region -> executeNow(region, order));
        });
  }

  private void executeNow(RegionInfo region, RegionHeartbeatResponse order) {
    Peer leader = region.leader().orElseThrow();
    if (order.hasTransferLeader()) {
      Peer to = order.getTransferLeader().getPeer();
      if (!isAlive(to)) {
        return;
      }
      boolean alone =
          scheduling.controller().progress(region.id()).map(OperatorProgress::operator).stream()
              .noneMatch(Operator::changesPeers);
      transfers++;
      if (alone) {
        leaderMoves.add(region.id(), region.mib(), nowNanos);
      }
      report(with(region, region.meta(), to, region.term() + 1, region.pending()));
    } else if (order.hasChangePeer()) {
      changeOne(region, order.getChangePeer(), leader);
    } else if (order.hasChangePeerV2()) {
      changeVotes(region, order.getChangePeerV2().getChangesList(), leader);
    } else {
      throw new AssertionError("unexpected command: " + order);
    }
  }

  private void changeOne(RegionInfo region, ChangePeer change, Peer leader) {
    Peer peer = change.getPeer();
    Region.Builder meta = without(region.meta(), peer);
    List<Peer> pending = new ArrayList<>(region.pending());
    if (change.getChangeType() == ConfChangeType.RemoveNode) {
      if (peer.getId() == leader.getId()) {
        throw new AssertionError("a command tried to remove the leader: " + region);
      }
      pending.removeIf(p -> p.getId() == peer.getId());
      trail.removed(region.id(), peer.getStoreId(), nowNanos);
    } else {
      meta.addPeers(peer);
      if (region.peer(peer.getId()).isEmpty()) {
        pending.add(peer);
        peerMoves.add(region.id(), region.mib(), nowNanos);
        trail.added(region.id(), peer.getStoreId(), nowNanos);
        copy(region, peer);
      }
    }
    report(with(region, meta.build(), leader, region.term(), pending));
  }

  /** Simulates copying a region to a new peer. A store receives one region at a time. */
  private void copy(RegionInfo region, Peer peer) {
    Machine machine = machines.get(peer.getStoreId());
    machine.copyingUntilNanos =
        Math.max(machine.copyingUntilNanos, nowNanos)
            + (long) (region.mib() / COPY_MIB_PER_SECOND * SECOND);
    later(
        machine.copyingUntilNanos - nowNanos,
        () ->
            tree.find(region.id())
                .filter(now -> now.peer(peer.getId()).isPresent() && isAlive(peer))
                .ifPresent(
                    now -> {
                      List<Peer> pending = new ArrayList<>(now.pending());
                      pending.removeIf(p -> p.getId() == peer.getId());
                      report(
                          with(now, now.meta(), now.leader().orElseThrow(), now.term(), pending));
                    }));
  }

  private void changeVotes(RegionInfo region, List<ChangePeer> changes, Peer leader) {
    if (changes.isEmpty()) {
      leaveJoint(region.id());
      return;
    }
    Region.Builder meta = region.meta().toBuilder();
    for (ChangePeer change : changes) {
      Peer peer = change.getPeer();
      if (peer.getId() == leader.getId()) {
        throw new AssertionError("a command tried to change the leader's role: " + region);
      }
      meta = without(meta.build(), peer);
      boolean gains = change.getChangeType() == ConfChangeType.AddNode;
      meta.addPeers(
          peer.toBuilder().setRole(gains ? PeerRole.IncomingVoter : PeerRole.DemotingVoter));
    }
    later(COMMAND_DELAY, () -> leaveJoint(region.id()));
    report(with(region, meta.build(), leader, region.term(), region.pending()));
  }

  private void leaveJoint(long regionId) {
    Optional<RegionInfo> region = tree.find(regionId).filter(RegionInfo::inJointState);
    if (region.isEmpty()) {
      return;
    }
    Region.Builder meta = region.get().meta().toBuilder();
    for (Peer.Builder peer : meta.getPeersBuilderList()) {
      if (peer.getRole() == PeerRole.IncomingVoter) {
        peer.setRole(PeerRole.Voter);
      } else if (peer.getRole() == PeerRole.DemotingVoter) {
        peer.setRole(PeerRole.Learner);
      }
    }
    meta.getRegionEpochBuilder().setConfVer(meta.getRegionEpoch().getConfVer() + 1);
    report(
        with(
            region.get(),
            meta.build(),
            region.get().leader().orElseThrow(),
            region.get().term(),
            region.get().pending()));
  }

  private boolean isAlive(Peer peer) {
    return machines.get(peer.getStoreId()).alive;
  }

  private static Region.Builder without(Region meta, Peer peer) {
    Region.Builder changed = meta.toBuilder().clearPeers();
    meta.getPeersList().stream().filter(p -> p.getId() != peer.getId()).forEach(changed::addPeers);
    changed.getRegionEpochBuilder().setConfVer(meta.getRegionEpoch().getConfVer() + 1);
    return changed;
  }

  private static RegionInfo with(
      RegionInfo region, Region meta, Peer leader, long term, List<Peer> pending) {
    return new RegionInfo(
        meta,
        Optional.of(leader),
        term,
        region.down(),
        pending,
        region.approximateBytes(),
        region.approximateKeys());
  }

  private static ByteString key(int n) {
    return ByteString.copyFrom(ByteBuffer.allocate(4).putInt(n).flip());
  }
}

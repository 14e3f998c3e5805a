package io.arrowraft.pd.schedule;

import com.google.protobuf.ByteString;
import io.arrowraft.pd.operator.OperatorController;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.region.RegionTree;
import io.arrowraft.pd.region.ReportOutcome;
import io.arrowraft.pd.schedule.round.Scheduling;
import io.arrowraft.pd.settings.EffectiveSettings;
import io.arrowraft.pd.settings.PdSettings;
import io.arrowraft.pd.settings.RuleJson;
import io.arrowraft.pd.state.PdCommand;
import io.arrowraft.pd.state.PdState;
import io.arrowraft.pd.store.StoreRegistry;
import io.arrowraft.pd.testing.ManualClockLoop;
import io.arrowraft.proto.eraftpb.ConfChangeType;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.PeerRole;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.metapb.Store;
import io.arrowraft.proto.pdpb.ChangePeer;
import io.arrowraft.proto.pdpb.OperatorStatus;
import io.arrowraft.proto.pdpb.RegionHeartbeatResponse;
import io.arrowraft.proto.pdpb.StoreStats;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A minimal in-memory cluster for scheduler tests. Its stores execute commands immediately, except
 * that a new peer stays pending for one round.
 */
final class ToyCluster {
  private long nextId = 1000;
  final ManualClockLoop loop = new ManualClockLoop();
  final RegionTree tree = new RegionTree();
  final TreeMap<Long, Duration> silence = new TreeMap<>();
  final TreeMap<Long, Long> slowScores = new TreeMap<>();
  final TreeSet<Long> fullStores = new TreeSet<>();
  final PdState state = new PdState();
  final StoreRegistry stores = new StoreRegistry(state, loop);
  private final EffectiveSettings settings = new EffectiveSettings(state, PdSettings.fixed());
  final Scheduling scheduling =
      new Scheduling(
          tree, stores, settings, () -> OptionalLong.of(nextId++), loop, new SplittableRandom(7));
  final OperatorController controller = scheduling.controller();
  private final TreeSet<Long> lagging = new TreeSet<>();
  int commandsExecuted;

  ToyCluster(int stores) {
    for (long id = 1; id <= stores; id++) {
      silence.put(id, Duration.ZERO);
    }
  }

  /** Adds regions that each have a single peer on store 1. */
  void addRegions(int count) {
    for (int i = 0; i < count; i++) {
      Region.Builder region =
          Region.newBuilder()
              .setId(nextId++)
              .setStartKey(i == 0 ? ByteString.EMPTY : key(i))
              .setEndKey(i == count - 1 ? ByteString.EMPTY : key(i + 1));
      region.getRegionEpochBuilder().setConfVer(1).setVersion(1);
      Peer peer = Peer.newBuilder().setId(nextId++).setStoreId(1).build();
      report(region.addPeers(peer).build(), peer, 1);
    }
  }

  void run(int rounds) {
    for (int i = 0; i < rounds; i++) {
      loop.advance(Duration.ofMillis(1100));
      heartbeats();
      scheduling.round();
      for (RegionInfo region : List.copyOf(tree.all())) {
        controller.advance(region).ifPresent(command -> execute(region, command));
      }
      lagging.clear();
      for (RegionInfo region : List.copyOf(tree.all())) {
        report(region.meta(), region.leader().orElseThrow(), region.term());
      }
    }
  }

  /** Sends a heartbeat for every store that is not configured as silent. */
  private void heartbeats() {
    silence.forEach(
        (id, quiet) -> {
          if (state.store(id).isEmpty()) {
            state.apply(
                new PdCommand.PutStore(
                    Store.newBuilder().setId(id).setAddress("store-" + id).build()));
          }
          if (quiet.isZero()) {
            stores.heartbeat(
                StoreStats.newBuilder()
                    .setStoreId(id)
                    .setSlowScore(slowScores.getOrDefault(id, 1L))
                    .setIsDiskFull(fullStores.contains(id))
                    .build());
          }
        });
  }

  /** Adds a scheduler, as an administrator would. */
  void schedule(String name, String config) {
    state.apply(scheduling.schedulers().add(name, RuleJson.parse(config)));
  }

  void addRule(String rule) {
    state.apply(settings.changeRules(List.of(RuleJson.rule(RuleJson.parse(rule))), List.of()));
  }

  void unschedule(String name) {
    state.apply(scheduling.schedulers().remove(name));
  }

  /** Returns the number of successful operators with the given description. */
  long succeeded(String description) {
    return controller.endedSince(0).stream()
        .filter(progress -> progress.operator().description().equals(description))
        .filter(progress -> progress.status() == OperatorStatus.SUCCESS)
        .count();
  }

  long leadersOn(long store) {
    return tree.all().stream().filter(region -> region.leaderStore() == store).count();
  }

  /** Moves every leader on the store to another peer, as happens when the store stops. */
  void loseLeadersOf(long store) {
    for (RegionInfo region : List.copyOf(tree.all())) {
      if (region.leaderStore() == store) {
        Peer successor =
            region.peers().stream().filter(p -> p.getStoreId() != store).findFirst().get();
        report(region.meta(), successor, region.term() + 1);
      }
    }
  }

  private void execute(RegionInfo region, RegionHeartbeatResponse command) {
    commandsExecuted++;
    Region.Builder meta = region.meta().toBuilder();
    Peer leader = region.leader().orElseThrow();
    long term = region.term();
    if (command.hasTransferLeader()) {
      term++;
    } else if (command.hasChangePeer()) {
      change(region, meta, command.getChangePeer(), leader);
    } else if (command.hasMerge()) {
      merge(region, command.getMerge().getTarget());
      return;
    } else if (command.hasChangePeerV2()) {
      // The region enters and leaves the joint state between two reports.
      command.getChangePeerV2().getChangesList().forEach(c -> change(region, meta, c, leader));
    }
    report(meta.build(), leaderAfter(command, leader), term);
  }

  /** Extends the target over the source's range, which removes the source. */
  private void merge(RegionInfo source, Region named) {
    RegionInfo target = tree.find(named.getId()).orElseThrow();
    if (!target.epoch().equals(named.getRegionEpoch())) {
      throw new AssertionError("the merge command has a stale epoch for its target");
    }
    if (!places(source).equals(places(target))) {
      throw new AssertionError(
          "a merge was requested for regions whose peers are on different stores");
    }
    Region.Builder meta = target.meta().toBuilder();
    if (source.endKey().equals(target.startKey())) {
      meta.setStartKey(source.startKey());
    } else {
      meta.setEndKey(source.endKey());
    }
    meta.getRegionEpochBuilder()
        .setVersion(1 + Math.max(source.epoch().getVersion(), target.epoch().getVersion()));
    report(meta.build(), target.leader().orElseThrow(), target.term());
  }

  private static List<String> places(RegionInfo region) {
    return region.peers().stream()
        .map(peer -> peer.getStoreId() + " " + peer.getRole())
        .sorted()
        .toList();
  }

  private static Peer leaderAfter(RegionHeartbeatResponse command, Peer before) {
    return command.hasTransferLeader() ? command.getTransferLeader().getPeer() : before;
  }

  private void change(RegionInfo region, Region.Builder meta, ChangePeer change, Peer leader) {
    Peer peer = change.getPeer();
    List<Peer> others =
        meta.getPeersList().stream().filter(other -> other.getId() != peer.getId()).toList();
    meta.clearPeers().addAllPeers(others);
    ConfChangeType type = change.getChangeType();
    if (type != ConfChangeType.RemoveNode) {
      meta.addPeers(peer);
    }
    if (type == ConfChangeType.AddLearnerNode && region.peer(peer.getId()).isEmpty()) {
      lagging.add(peer.getId());
    }
    if (type == ConfChangeType.AddNode
        && region.peer(peer.getId()).filter(p -> !region.healthy(p)).isPresent()) {
      throw new AssertionError("a lagging learner was promoted: " + peer);
    }
    if (peer.getId() == leader.getId()) {
      throw new AssertionError("the leader was changed: " + peer);
    }
    meta.getRegionEpochBuilder().setConfVer(meta.getRegionEpoch().getConfVer() + 1);
  }

  private void report(Region meta, Peer leader, long term) {
    List<Peer> pending =
        meta.getPeersList().stream().filter(peer -> lagging.contains(peer.getId())).toList();
    RegionInfo region = new RegionInfo(meta, Optional.of(leader), term, List.of(), pending, 1, 1);
    if (tree.report(region) instanceof ReportOutcome.Accepted accepted) {
      scheduling.onHeartbeat(region, accepted);
    }
  }

  static boolean isVoter(Peer peer) {
    return peer.getRole() == PeerRole.Voter;
  }

  private static ByteString key(int n) {
    return ByteString.copyFrom(ByteBuffer.allocate(4).putInt(n).flip());
  }
}

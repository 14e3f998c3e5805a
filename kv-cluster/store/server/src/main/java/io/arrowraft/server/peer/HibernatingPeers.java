package io.arrowraft.server.peer;

import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.raft.MultiRaft;
import io.arrowraft.raft.StoreFailureDetector;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.server.region.LoadCounts;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Tracks which replicas are awake, and which stores are monitored on behalf of hibernating
 * replicas. A hibernating leader monitors the stores of all its peers, and a hibernating follower
 * monitors its leader's store. Each event loop accesses only its own replicas.
 */
final class HibernatingPeers {
  private final long storeId;
  private final MultiRaft multiRaft;
  private final StoreFailureDetector beats;

  /** State by loop name. The set of keys is fixed. */
  private final Map<String, OfLoop> loops = new LinkedHashMap<>();

  private final AtomicInteger awake = new AtomicInteger();

  private static final class OfLoop {
    private final TreeMap<Long, RegionPeer> awake = new TreeMap<>();
    private final TreeMap<Long, List<Long>> watched = new TreeMap<>();
  }

  HibernatingPeers(PeerContext context, MultiRaft multiRaft, StoreFailureDetector beats) {
    this.storeId = context.storeId();
    this.multiRaft = multiRaft;
    this.beats = beats;
    for (EventLoop loop : context.regionLoops()) {
      loops.put(loop.name(), new OfLoop());
    }
  }

  /** Registers a new replica, which starts awake. Called on the replica's event loop. */
  void opened(RegionPeer peer) {
    wake(of(peer), peer);
  }

  private void wake(OfLoop loop, RegionPeer peer) {
    if (loop.awake.put(peer.regionId(), peer) == null) {
      awake.incrementAndGet();
    }
  }

  private void forget(OfLoop loop, RegionPeer peer) {
    if (loop.awake.remove(peer.regionId(), peer)) {
      awake.decrementAndGet();
    }
  }

  /** Unregisters a closed replica. Called on the replica's event loop. */
  void closed(RegionPeer peer) {
    OfLoop loop = of(peer);
    forget(loop, peer);
    List<Long> stores = loop.watched.remove(peer.regionId());
    if (stores != null) {
      beats.unwatch(stores);
    }
  }

  /**
   * Records that the replica's Raft group has hibernated or woken up. Called on the replica's event
   * loop.
   */
  void changed(RegionPeer peer, boolean hibernating) {
    if (peer.isClosed()) {
      return;
    }
    multiRaft.setHibernating(peer.regionId(), hibernating);
    OfLoop loop = of(peer);
    if (hibernating) {
      // Flush the load counts now: they are not collected during hibernation, and a follower
      // hibernates as soon as it has served a read.
      LoadCounts round = peer.traffic().takeRound();
      if (!round.isEmpty()) {
        peer.context().traffic().add(peer.regionId(), round);
      }
      List<Long> stores = storesToWatch(peer);
      forget(loop, peer);
      loop.watched.put(peer.regionId(), stores);
      beats.watch(stores);
    } else {
      wake(loop, peer);
      List<Long> stores = loop.watched.remove(peer.regionId());
      if (stores != null) {
        beats.unwatch(stores);
      }
    }
  }

  private List<Long> storesToWatch(RegionPeer peer) {
    if (!peer.isLeader()) {
      return peer.peerById(peer.group().role().leaderPeer())
          .map(leader -> List.of(leader.getStoreId()))
          .orElse(List.of());
    }
    TreeSet<Long> stores = new TreeSet<>();
    for (Peer other : peer.region().getPeersList()) {
      if (other.getStoreId() != storeId) {
        stores.add(other.getStoreId());
      }
    }
    return List.copyOf(stores);
  }

  /** Returns the number of awake replicas. May be called from any thread. */
  int awakeCount() {
    return awake.get();
  }

  /** Returns the awake replicas of a loop, ordered by region id. Must be called on that loop. */
  List<RegionPeer> awake(EventLoop loop) {
    return new ArrayList<>(loops.get(loop.name()).awake.values());
  }

  private OfLoop of(RegionPeer peer) {
    return loops.get(peer.loop().name());
  }
}

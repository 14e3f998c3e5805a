package io.arrowraft.kv.region;

import io.arrowraft.client.options.ReadPreference;
import io.arrowraft.pd.client.ColumnarLabel;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.PeerRole;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Chooses the replica of a region that a read is sent to. Confined to the client's event loop. */
final class ReplicaChoice {
  private final ReadPreference preference;
  private final Map<String, String> own;
  private final StoreAddressCache stores;
  private int turn;

  ReplicaChoice(ReadPreference preference, StoreAddressCache stores) {
    this.preference = preference;
    this.own = preference.labels();
    this.stores = stores;
  }

  /** Returns whether reads are sent only to leaders. */
  boolean isLeaderOnly() {
    return preference.replica() == ReadPreference.Replica.LEADER;
  }

  /**
   * Chooses a replica. Never fails: a store whose lookup fails is treated as having no matching
   * labels.
   */
  CompletableFuture<Peer> choose(Region region) {
    return switch (preference.replica()) {
      case LEADER -> CompletableFuture.completedFuture(region.leader());
      case FOLLOWER -> CompletableFuture.completedFuture(follower(region));
      case NEAREST -> nearest(region);
    };
  }

  private Peer follower(Region region) {
    List<Peer> followers = new ArrayList<>(region.peers());
    followers.removeIf(
        peer -> peer.getId() == region.leader().getId() || peer.getRole() == PeerRole.Learner);
    return followers.isEmpty()
        ? region.leader()
        : followers.get(Math.floorMod(turn++, followers.size()));
  }

  private CompletableFuture<Peer> nearest(Region region) {
    CompletableFuture<?>[] lookups =
        region.peers().stream()
            .map(peer -> stores.find(peer.getStoreId()))
            .toArray(CompletableFuture<?>[]::new);
    return CompletableFuture.allOf(lookups).handle((none, unknown) -> nearestOfKnown(region));
  }

  private Peer nearestOfKnown(Region region) {
    List<Peer> best = new ArrayList<>();
    int maxShared = -1;
    for (Peer peer : region.peers()) {
      Map<String, String> labels = stores.labels(peer.getStoreId());
      // A columnar store ranks below every other store.
      int shared = ColumnarLabel.isIn(labels) ? -1 : shared(labels);
      if (shared > maxShared) {
        best.clear();
        maxShared = shared;
      }
      if (shared == maxShared) {
        best.add(peer);
      }
    }
    boolean leaderIsNear = best.stream().anyMatch(peer -> peer.getId() == region.leader().getId());
    return leaderIsNear ? region.leader() : best.get(Math.floorMod(turn++, best.size()));
  }

  private int shared(Map<String, String> labels) {
    int shared = 0;
    for (Map.Entry<String, String> label : own.entrySet()) {
      shared += label.getValue().equals(labels.get(label.getKey())) ? 1 : 0;
    }
    return shared;
  }
}

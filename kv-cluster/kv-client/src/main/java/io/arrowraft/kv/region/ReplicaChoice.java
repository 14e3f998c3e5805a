package io.arrowraft.kv.region;

import io.arrowraft.client.options.ReadPreference;
import io.arrowraft.pd.client.ColumnarLabel;
import io.arrowraft.pd.client.ZoneLabel;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.PeerRole;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Chooses the replica of a region that a read is sent to. Confined to the client's event loop. */
final class ReplicaChoice {
  private final ReadPreference preference;
  private final String zone;
  private final StoreAddressCache stores;
  private int turn;

  ReplicaChoice(ReadPreference preference, String zone, StoreAddressCache stores) {
    this.preference = preference;
    this.zone = zone;
    this.stores = stores;
  }

  /** Returns whether reads are sent only to leaders. */
  boolean isLeaderOnly() {
    return preference == ReadPreference.LEADER;
  }

  /**
   * Chooses a replica. Never fails: a store whose lookup fails is treated as being in another zone.
   */
  CompletableFuture<Peer> choose(Region region) {
    return switch (preference) {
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

  /** Chooses a replica in the client's zone, whatever the preference. */
  CompletableFuture<Peer> nearest(Region region) {
    if (!zone.isEmpty() && region.peers().stream().anyMatch(this::isNear)) {
      return CompletableFuture.completedFuture(nearestOfKnown(region));
    }
    CompletableFuture<?>[] lookups =
        region.peers().stream()
            .map(peer -> stores.find(peer.getStoreId()))
            .toArray(CompletableFuture<?>[]::new);
    return CompletableFuture.allOf(lookups).handle((none, unknown) -> nearestOfKnown(region));
  }

  private Peer nearestOfKnown(Region region) {
    List<Peer> near = region.peers().stream().filter(this::isNear).toList();
    return near.isEmpty() || isNear(region.leader())
        ? region.leader()
        : near.get(Math.floorMod(turn++, near.size()));
  }

  private boolean isNear(Peer peer) {
    Map<String, String> labels = stores.labels(peer.getStoreId());
    return ZoneLabel.of(labels).equals(zone) && !ColumnarLabel.isIn(labels);
  }
}

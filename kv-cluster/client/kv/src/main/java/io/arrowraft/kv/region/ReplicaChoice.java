package io.arrowraft.kv.region;

import io.arrowraft.client.options.ReadPreference;
import io.arrowraft.pd.client.ColumnarLabel;
import io.arrowraft.pd.client.ZoneLabel;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.PeerRole;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Chooses the replica of a region that a read is sent to. Confined to the client's event loop. */
final class ReplicaChoice {
  private static final Duration AVOID_AFTER_FAILURE = Duration.ofSeconds(10);

  private final ReadPreference preference;
  private final String zone;
  private final StoreAddressCache stores;
  private final TimeSource time;

  /** The time until which each store receives no replica reads, by its id. */
  private final Map<Long, Deadline> avoided = new TreeMap<>();

  private int turn;

  ReplicaChoice(ReadPreference preference, String zone, StoreAddressCache stores, TimeSource time) {
    this.time = time;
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
      case NEAREST -> nearest(region).thenApply(peer -> isAvoided(peer) ? region.leader() : peer);
    };
  }

  /**
   * Stops choosing a store for a while. A follower that cannot reach its leader takes seconds to
   * reject a read, and would do so for each page of a scan.
   */
  void avoid(Peer failed) {
    avoided.put(failed.getStoreId(), Deadline.after(AVOID_AFTER_FAILURE, time));
  }

  private boolean isAvoided(Peer peer) {
    Deadline until = avoided.get(peer.getStoreId());
    return until != null && !until.isExpired(time);
  }

  private Peer follower(Region region) {
    List<Peer> followers = new ArrayList<>(region.peers());
    followers.removeIf(
        peer ->
            peer.getId() == region.leader().getId()
                || peer.getRole() == PeerRole.Learner
                || isAvoided(peer));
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

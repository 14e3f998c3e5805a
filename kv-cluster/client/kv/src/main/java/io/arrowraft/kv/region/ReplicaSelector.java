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
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Selects the replica of a region that serves a read, by its role, its zone and its recent
 * failures. Confined to the client's event loop.
 *
 * <p>The methods that do not return a future use the cached labels of the stores.
 */
public final class ReplicaSelector {
  /** The kind of requests that a selector routes. It decides among equivalent replicas. */
  enum Workload {
    /**
     * Key-value reads use the replicas in round-robin order. A follower that cannot reach its
     * leader takes seconds to reject a read, and would do so for each page of a scan if it were not
     * avoided.
     */
    KEY_VALUE(Duration.ofSeconds(10)),
    /**
     * All clients of a zone send a region's plans to the same replica (rendezvous hashing), so that
     * only one replica builds column chunks.
     */
    COPROCESSOR(Duration.ofSeconds(5));

    private final Duration avoidAfterFailure;

    Workload(Duration avoidAfterFailure) {
      this.avoidAfterFailure = avoidAfterFailure;
    }
  }

  private final Workload workload;
  private final String zone;
  private final StoreAddressCache stores;
  private final TimeSource time;

  // The time until which each id is avoided. A new failure removes the expired entries.
  private final Map<Long, Deadline> failedStores = new TreeMap<>();
  private final Map<Long, Deadline> failedPeers = new TreeMap<>();

  private int turn;

  ReplicaSelector(Workload workload, String zone, StoreAddressCache stores, TimeSource time) {
    this.workload = workload;
    this.zone = zone;
    this.stores = stores;
    this.time = time;
  }

  /** Selects the replica for a key-value read. Never fails. */
  CompletableFuture<Peer> select(Region region, ReadPreference preference) {
    return switch (preference) {
      case LEADER -> CompletableFuture.completedFuture(region.leader());
      case FOLLOWER -> CompletableFuture.completedFuture(follower(region));
      case NEAREST ->
          nearestRowReplica(region).thenApply(peer -> isHealthy(peer) ? peer : region.leader());
    };
  }

  /**
   * Selects a replica in the client's zone that is not on a columnar store, or else the leader. It
   * ignores failures, because a replica without a leader can still serve stale reads. A store whose
   * lookup fails is treated as being in another zone.
   */
  CompletableFuture<Peer> nearestRowReplica(Region region) {
    List<Peer> known = rowReplicas(region);
    if (!zone.isEmpty() && known.stream().anyMatch(this::isNear)) {
      return CompletableFuture.completedFuture(nearest(region, known));
    }
    CompletableFuture<?>[] lookups =
        region.peers().stream()
            .map(peer -> stores.find(peer.getStoreId()))
            .toArray(CompletableFuture<?>[]::new);
    return CompletableFuture.allOf(lookups)
        .handle((none, failure) -> nearest(region, rowReplicas(region)));
  }

  /** Selects a healthy voter in the client's zone, or else the leader. */
  public Peer nearestVoter(Region region) {
    return nearest(region, healthyFollowers(region));
  }

  /** Selects a healthy follower, or else the leader. */
  public Peer follower(Region region) {
    return oneOf(region, healthyFollowers(region)).orElse(region.leader());
  }

  /**
   * Selects a learner on a columnar store, and a healthy one if there is any. Learners on other
   * stores are future voters.
   */
  public Optional<Peer> columnarLearner(Region region) {
    List<Peer> learners =
        region.peers().stream()
            .filter(peer -> peer.getRole() == PeerRole.Learner && isColumnar(peer))
            .toList();
    List<Peer> healthy = learners.stream().filter(this::isHealthy).toList();
    return oneOf(region, healthy.isEmpty() ? learners : healthy);
  }

  /** A leader in the client's zone is preferred, because it does not have to catch up. */
  private Peer nearest(Region region, List<Peer> candidates) {
    return isNear(region.leader())
        ? region.leader()
        : oneOf(region, candidates.stream().filter(this::isNear).toList()).orElse(region.leader());
  }

  private Optional<Peer> oneOf(Region region, List<Peer> candidates) {
    if (candidates.isEmpty()) {
      return Optional.empty();
    }
    return switch (workload) {
      case KEY_VALUE -> Optional.of(candidates.get(Math.floorMod(turn++, candidates.size())));
      case COPROCESSOR ->
          candidates.stream()
              .max(
                  Comparator.comparing(this::isNear)
                      .thenComparingLong(peer -> rendezvousWeight(region, peer)));
    };
  }

  private static long rendezvousWeight(Region region, Peer peer) {
    return new SplittableRandom((region.id() << Integer.SIZE) ^ peer.getStoreId()).nextLong();
  }

  private List<Peer> rowReplicas(Region region) {
    return region.peers().stream().filter(peer -> !isColumnar(peer)).toList();
  }

  private List<Peer> healthyFollowers(Region region) {
    List<Peer> followers = new ArrayList<>(region.peers());
    followers.removeIf(
        peer ->
            peer.getId() == region.leader().getId()
                || peer.getRole() == PeerRole.Learner
                || !isHealthy(peer));
    return followers;
  }

  private boolean isColumnar(Peer peer) {
    return ColumnarLabel.isIn(stores.labels(peer.getStoreId()));
  }

  /** Returns whether a replica is in the client's zone, or the client has no zone. */
  public boolean isNear(Peer peer) {
    return zone.isEmpty() || zone.equals(ZoneLabel.of(stores.labels(peer.getStoreId())));
  }

  /** Returns whether neither a replica nor its store has failed recently. */
  public boolean isHealthy(Peer peer) {
    return !isAvoided(failedStores, peer.getStoreId()) && !isAvoided(failedPeers, peer.getId());
  }

  /** Records that a store could not serve a read in time. */
  public void storeFailed(long storeId) {
    avoid(failedStores, storeId);
  }

  /** Records that a replica has no data yet or is lagging. */
  public void peerFailed(long peerId) {
    avoid(failedPeers, peerId);
  }

  private void avoid(Map<Long, Deadline> failed, long id) {
    failed.values().removeIf(until -> until.isExpired(time));
    failed.put(id, Deadline.after(workload.avoidAfterFailure, time));
  }

  private boolean isAvoided(Map<Long, Deadline> failed, long id) {
    Deadline until = failed.get(id);
    return until != null && !until.isExpired(time);
  }
}

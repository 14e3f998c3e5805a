package io.arrowraft.kv.coprocessor;

import io.arrowraft.kv.coprocessor.ReplicaRouting.Replica;
import io.arrowraft.kv.region.Region;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.pd.client.ColumnarLabel;
import io.arrowraft.pd.client.ZoneLabel;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.PeerRole;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Selects the replica that executes a region's plans. All clients of a zone choose the same replica
 * among equivalent ones (rendezvous hashing), so that only one replica builds column chunks. A
 * replica that has failed is temporarily avoided. Confined to the client's event loop.
 */
final class ReplicaSelector {
  private static final Duration AVOID_AFTER_FAILURE = Duration.ofSeconds(5);

  private final RegionCalls calls;
  private final String zone;

  // Time of the last failure, by id. Expired entries are removed when a new failure is recorded.
  private final Map<Long, Long> failedStores = new TreeMap<>();
  private final Map<Long, Long> failedPeers = new TreeMap<>();

  ReplicaSelector(RegionCalls calls) {
    this.calls = calls;
    this.zone = calls.options().zone();
  }

  /**
   * Selects a replica. Returns empty only if a columnar learner is required and the region has
   * none.
   */
  CompletableFuture<Optional<Peer>> select(Region region, Replica wanted, Backoff backoff) {
    if (wanted == Replica.LEADER) {
      return CompletableFuture.completedFuture(Optional.of(region.leader()));
    }
    // The placement driver, which has the labels, may be in another zone.
    boolean needsLabels =
        wanted != Replica.STALE || region.peers().stream().noneMatch(this::isNear);
    return (needsLabels ? lookUpLabels(region, backoff) : CompletableFuture.completedFuture(null))
        .thenApply(
            known ->
                switch (wanted) {
                  case LEARNER -> best(region, learners(region));
                  case FOLLOWER -> healthy(region, followers(region)).or(() -> leader(region));
                  case STALE ->
                      healthy(region, learners(region))
                          .filter(this::isNear)
                          .or(() -> nearestVoter(region));
                  default -> healthy(region, learners(region)).or(() -> nearestVoter(region));
                });
  }

  /** Without a zone, only the labels of learners matter. */
  private CompletableFuture<Void> lookUpLabels(Region region, Backoff backoff) {
    return CompletableFuture.allOf(
        region.peers().stream()
            .filter(peer -> !zone.isEmpty() || peer.getRole() == PeerRole.Learner)
            .map(peer -> calls.storeAddress(peer.getStoreId(), backoff))
            .toArray(CompletableFuture<?>[]::new));
  }

  private Optional<Peer> nearestVoter(Region region) {
    return isNear(region.leader())
        ? leader(region)
        : healthy(region, followers(region)).filter(this::isNear).or(() -> leader(region));
  }

  private static Optional<Peer> leader(Region region) {
    return Optional.of(region.leader());
  }

  private boolean isNear(Peer peer) {
    return zone.isEmpty() || zone.equals(ZoneLabel.of(calls.storeLabels(peer.getStoreId())));
  }

  /** Records that a store did not respond. */
  void storeFailed(long storeId) {
    recordFailure(failedStores, storeId);
  }

  /** Records that a replica has no data yet or is lagging. */
  void peerFailed(long peerId) {
    recordFailure(failedPeers, peerId);
  }

  private static List<Peer> followers(Region region) {
    return region.peers().stream()
        .filter(
            peer -> peer.getRole() != PeerRole.Learner && peer.getId() != region.leader().getId())
        .toList();
  }

  /**
   * Returns the learners on columnar stores. Learners on other stores are future voters and are
   * excluded.
   */
  private List<Peer> learners(Region region) {
    return region.peers().stream()
        .filter(peer -> peer.getRole() == PeerRole.Learner)
        .filter(peer -> ColumnarLabel.isIn(calls.storeLabels(peer.getStoreId())))
        .toList();
  }

  private Optional<Peer> healthy(Region region, List<Peer> peers) {
    return best(region, peers).filter(this::isHealthy);
  }

  private Optional<Peer> best(Region region, List<Peer> peers) {
    return peers.stream()
        .max(
            Comparator.comparing(this::isHealthy)
                .thenComparing(this::isNear)
                .thenComparingLong(peer -> weight(region, peer)));
  }

  private static long weight(Region region, Peer peer) {
    return new SplittableRandom((region.id() << Integer.SIZE) ^ peer.getStoreId()).nextLong();
  }

  boolean isHealthy(Peer peer) {
    return isFailureExpired(failedStores.get(peer.getStoreId()))
        && isFailureExpired(failedPeers.get(peer.getId()));
  }

  private void recordFailure(Map<Long, Long> failed, long id) {
    failed.values().removeIf(this::isFailureExpired);
    failed.put(id, calls.environment().time().nanos());
  }

  private boolean isFailureExpired(Long failedNanos) {
    return failedNanos == null
        || calls.environment().time().nanos() - failedNanos > AVOID_AFTER_FAILURE.toNanos();
  }
}

package io.arrowraft.kv.coprocessor;

import io.arrowraft.kv.coprocessor.ReplicaRouting.Replica;
import io.arrowraft.kv.region.Region;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.pd.client.ColumnarLabel;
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
 * Selects the replica that executes a region's plans. All clients choose the same replica among
 * equivalent ones (rendezvous hashing), so that only one replica builds column chunks. A replica
 * that has failed is temporarily avoided. Confined to the client's event loop.
 */
final class ReplicaSelector {
  private static final Duration AVOID_AFTER_FAILURE = Duration.ofSeconds(5);

  private final RegionCalls calls;

  // Time of the last failure, by id. Expired entries are removed when a new failure is recorded.
  private final Map<Long, Long> failedStores = new TreeMap<>();
  private final Map<Long, Long> failedPeers = new TreeMap<>();

  ReplicaSelector(RegionCalls calls) {
    this.calls = calls;
  }

  /**
   * Selects a replica. Returns empty only if a columnar learner is required and the region has
   * none.
   */
  CompletableFuture<Optional<Peer>> select(Region region, Replica wanted, Backoff backoff) {
    return switch (wanted) {
      case LEADER -> CompletableFuture.completedFuture(Optional.of(region.leader()));
      case FOLLOWER -> CompletableFuture.completedFuture(bestOrLeader(region, followers(region)));
      case AUTO -> learners(region, backoff).thenApply(learners -> bestOrLeader(region, learners));
      case LEARNER -> learners(region, backoff).thenApply(learners -> best(region, learners));
    };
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
  private CompletableFuture<List<Peer>> learners(Region region, Backoff backoff) {
    List<Peer> learners =
        region.peers().stream().filter(peer -> peer.getRole() == PeerRole.Learner).toList();
    return CompletableFuture.allOf(
            learners.stream()
                .map(peer -> calls.storeAddress(peer.getStoreId(), backoff))
                .toArray(CompletableFuture<?>[]::new))
        .thenApply(
            known ->
                learners.stream()
                    .filter(peer -> ColumnarLabel.isIn(calls.storeLabels(peer.getStoreId())))
                    .toList());
  }

  private Optional<Peer> bestOrLeader(Region region, List<Peer> peers) {
    return best(region, peers).filter(this::isHealthy).or(() -> Optional.of(region.leader()));
  }

  private Optional<Peer> best(Region region, List<Peer> peers) {
    return peers.stream()
        .max(Comparator.comparing(this::isHealthy).thenComparingLong(peer -> weight(region, peer)));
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

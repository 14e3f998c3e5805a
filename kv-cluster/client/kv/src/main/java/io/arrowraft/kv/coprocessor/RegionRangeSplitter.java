package io.arrowraft.kv.coprocessor;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.RoutingException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.region.Region;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.region.ReplicaSelector;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.kv.retry.BackoffKind;
import io.arrowraft.pd.client.StoreInfo;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.PeerRole;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Splits key ranges at region boundaries and selects a replica for each part. Single use; confined
 * to the client's event loop.
 */
final class RegionRangeSplitter {
  /** Number of cache misses that are looked up individually before regions are fetched in pages. */
  private static final int SINGLE_LOOKUPS = 4;

  private final RegionCalls calls;
  private final ReplicaSelector replicas;
  private final ReplicaRouting routing;
  private final Backoff backoff;
  private final ArrayDeque<KeyRange> left = new ArrayDeque<>();
  private final List<RegionRanges> parts = new ArrayList<>();
  private final CompletableFuture<List<RegionRanges>> result = new CompletableFuture<>();
  private int lookups;
  private boolean afterFailure;

  /**
   * The region key from which cached regions must be reloaded before use; null if there is none.
   */
  private Bytes reloadFrom;

  RegionRangeSplitter(
      RegionCalls calls, ReplicaSelector replicas, ReplicaRouting routing, Backoff backoff) {
    this.calls = calls;
    this.replicas = replicas;
    this.routing = routing;
    this.backoff = backoff;
  }

  /** Like {@link #split}, but reloads each page of regions just before it is used. */
  CompletableFuture<List<RegionRanges>> splitCurrent(List<KeyRange> ranges) {
    reloadFrom = Bytes.EMPTY;
    return split(ranges);
  }

  /** Like {@link #split}, but even a stale read does not use an invalidated region. */
  CompletableFuture<List<RegionRanges>> splitAfterFailure(List<KeyRange> ranges) {
    afterFailure = true;
    return split(ranges);
  }

  CompletableFuture<List<RegionRanges>> split(List<KeyRange> ranges) {
    ranges.stream().filter(range -> !range.isEmpty()).forEach(left::add);
    splitRemaining();
    return result;
  }

  /**
   * Processes the remaining ranges. Iterates while steps complete synchronously, because recursion
   * over many regions could overflow the stack.
   */
  private void splitRemaining() {
    while (!left.isEmpty()) {
      CompletableFuture<Void> step = locate(left.element()).thenCompose(this::route);
      if (!step.isDone() || step.isCompletedExceptionally()) {
        step.thenRun(this::splitRemaining)
            .exceptionally(
                failure -> {
                  result.completeExceptionally(failure);
                  return null;
                });
        return;
      }
    }
    result.complete(parts);
  }

  private CompletableFuture<Region> locate(KeyRange range) {
    Bytes start = regionKey(range.start());
    if (reloadFrom != null && start.compareTo(reloadFrom) >= 0) {
      return calls
          .loadRegions(start, regionKey(left.getLast().end()), backoff)
          .thenCompose(
              next -> {
                reloadFrom = next.isEmpty() ? null : next;
                return calls.locate(start, backoff);
              });
    }
    if (routing.replica() == ReplicaRouting.Replica.STALE && !afterFailure) {
      Optional<Region> known = calls.lastKnownRegion(start);
      if (known.isPresent()) {
        return CompletableFuture.completedFuture(known.get());
      }
    }
    if (calls.cachedRegion(start).isEmpty() && ++lookups > SINGLE_LOOKUPS) {
      return calls
          .loadRegions(start, regionKey(endOfAdjacentRanges()), backoff)
          .thenCompose(learned -> calls.locate(start, backoff));
    }
    return calls.locate(start, backoff);
  }

  /** Returns the end of the leading ranges that have no gaps, such as the regions of a task. */
  private Bytes endOfAdjacentRanges() {
    Bytes end = left.element().start();
    for (KeyRange range : left) {
      if (!range.start().equals(end)) {
        break;
      }
      end = range.end();
    }
    return end;
  }

  /**
   * Routes the ranges inside the region to a replica, or backs off if no suitable replica is
   * available.
   */
  private CompletableFuture<Void> route(Region region) {
    return lookUpLabels(region)
        .thenApply(known -> routing.select(region, replicas))
        .thenCompose(peer -> peer.isPresent() ? route(region, peer.get()) : awaitLearner(region));
  }

  /** Caches the labels that the routing needs. Without a zone, only learners' labels matter. */
  private CompletableFuture<Void> lookUpLabels(Region region) {
    if (!routing.needsLabels(region, replicas)) {
      return CompletableFuture.completedFuture(null);
    }
    boolean hasZone = !calls.options().zone().isEmpty();
    return CompletableFuture.allOf(
        region.peers().stream()
            .filter(peer -> hasZone || peer.getRole() == PeerRole.Learner)
            .map(peer -> calls.storeAddress(peer.getStoreId(), backoff))
            .toArray(CompletableFuture<?>[]::new));
  }

  /**
   * Backs off because the region has no columnar learner yet and one may soon be added. Fails if
   * the cluster has no columnar store.
   */
  private CompletableFuture<Void> awaitLearner(Region region) {
    calls.invalidateRegion(region);
    return calls
        .stores(backoff)
        .thenCompose(
            stores -> {
              if (stores.stream().noneMatch(StoreInfo::isColumnar)) {
                throw new RoutingException(
                    ErrorCode.LEARNER_UNAVAILABLE,
                    "The read requires a columnar learner, but the cluster has no columnar store."
                        + " Add one with `store add --labels engine=columnar`.");
              }
              return backoff.pause(
                  BackoffKind.NO_LEARNER,
                  region + " has no columnar learner; add one with `ctl columnar set`");
            });
  }

  private CompletableFuture<Void> route(Region region, Peer peer) {
    return calls
        .storeAddress(peer.getStoreId(), backoff)
        .thenCompose(
            address -> {
              if (address.isEmpty()) {
                replicas.storeFailed(peer.getStoreId());
                calls.invalidateRegion(region);
                return backoff.pause(
                    BackoffKind.STORE_UNREACHABLE, "unknown store " + peer.getStoreId());
              }
              boolean replicaRead =
                  peer.getId() != region.leader().getId()
                      || routing.replica() == ReplicaRouting.Replica.LEARNER;
              parts.add(
                  new RegionRanges(region, peer, replicaRead, address.get(), takeInside(region)));
              return CompletableFuture.completedFuture(null);
            });
  }

  private List<KeyRange> takeInside(Region region) {
    Bytes end = KeySpace.TRANSACTIONAL.keyAt(region.endKey());
    List<KeyRange> inside = new ArrayList<>();
    while (!left.isEmpty() && (end.isEmpty() || left.element().start().compareTo(end) < 0)) {
      KeyRange range = left.remove();
      range.intersection(new KeyRange(Bytes.EMPTY, end)).ifPresent(inside::add);
      if (!end.isEmpty()) {
        range.intersection(new KeyRange(end, Bytes.EMPTY)).ifPresent(left::addFirst);
      }
    }
    return inside;
  }

  static Bytes regionKey(Bytes plain) {
    return KeySpace.TRANSACTIONAL.regionKey(plain);
  }
}

package io.arrowraft.server.merge;

import io.arrowraft.keys.Bytes;
import io.arrowraft.pd.client.PdRegion;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.raft.ReadOutcome;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.server.replica.RangeMap;
import io.arrowraft.server.replica.Replica;
import io.arrowraft.server.replica.ReplicaHost;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Determines whether this store still needs a replica whose region was merged into another. The
 * replica is needed by any neighbor that has not yet applied the {@code CommitMerge} entry for it.
 *
 * <p>A neighbor that has applied all of its region's committed entries is past that entry. A
 * neighbor whose region was itself merged reaches the entry only if another replica needs it in
 * turn. A target that is waiting for its first snapshot has no range yet, but may receive a
 * snapshot that predates the merge. Confined to the control loop.
 */
final class MergeSourceNeedCheck {
  private static final Logger LOG = LoggerFactory.getLogger(MergeSourceNeedCheck.class);

  private final ReplicaHost<?> host;
  private final EventLoop loop;
  private final RangeMap ranges;
  private final MergeOutcomeLookup mergeOutcomes;

  MergeSourceNeedCheck(
      ReplicaHost<?> host, EventLoop loop, RangeMap ranges, MergeOutcomeLookup mergeOutcomes) {
    this.host = host;
    this.loop = loop;
    this.ranges = ranges;
    this.mergeOutcomes = mergeOutcomes;
  }

  /**
   * Returns whether any local replica may need the replica of {@code source}.
   *
   * @param target the region that the source was prepared to merge into, if known locally
   * @param version epoch version of the newest region that now overlaps the source's range; the
   *     target is older than this
   */
  CompletableFuture<Boolean> isNeeded(Region source, Optional<Region> target, long version) {
    loop.requireInLoop();
    Search search = new Search();
    search.seen.add(source.getId());
    target.filter(this::waitsForData).ifPresent(search.open::add);
    search.addOrigin(new Origin(source, version));
    return search.proceed();
  }

  private boolean waitsForData(Region region) {
    return host.directory().find(region.getId()).filter(peer -> peer.view().isEmpty()).isPresent();
  }

  /**
   * A starting point of the search for replicas that need the merge source. Neighbors of {@code
   * region} may need the source if their epoch version is below {@code version}.
   */
  private record Origin(Region region, long version) {}

  /** Breadth-first search over neighboring replicas. */
  private final class Search {
    private final List<Origin> origins = new ArrayList<>();
    private final ArrayDeque<Region> open = new ArrayDeque<>();
    private final TreeSet<Long> seen = new TreeSet<>();

    private void addOrigin(Origin origin) {
      origins.add(origin);
      addNeighbors(origin);
    }

    private void addNeighbors(Origin origin) {
      open.addAll(ranges.olderNeighbours(origin.region(), origin.version()));
    }

    private CompletableFuture<Boolean> proceed() {
      Region next = open.poll();
      if (next == null) {
        return CompletableFuture.completedFuture(false);
      }
      return seen.add(next.getId())
          ? Async.on(loop, isCurrent(next.getId()))
              .thenCompose(
                  current -> {
                    if (!current) {
                      return pass(next);
                    }
                    // The neighbor may have split while catching up, making its child a neighbor
                    // too.
                    origins.forEach(this::addNeighbors);
                    return proceed();
                  })
          : proceed();
    }

    private CompletableFuture<Boolean> pass(Region lagging) {
      return Async.on(loop, wasMerged(lagging))
          .thenCompose(
              over -> {
                if (!over) {
                  return CompletableFuture.completedFuture(true);
                }
                addOrigin(new Origin(lagging, Long.MAX_VALUE));
                return proceed();
              });
    }
  }

  private CompletableFuture<Boolean> isCurrent(long regionId) {
    Optional<? extends Replica> found = host.directory().find(regionId);
    if (found.isEmpty()) {
      return CompletableFuture.completedFuture(false);
    }
    CompletableFuture<Boolean> current = new CompletableFuture<>();
    Replica neighbour = found.get();
    neighbour
        .loop()
        .execute(
            () ->
                neighbour
                    .group()
                    .readIndex(outcome -> current.complete(outcome instanceof ReadOutcome.Ready)));
    return current;
  }

  private CompletableFuture<Boolean> wasMerged(Region region) {
    return host.pd()
        .regionById(region.getId())
        .thenCompose(
            known ->
                known.isPresent()
                    ? CompletableFuture.completedFuture(false)
                    : host.pd()
                        .region(Bytes.wrap(region.getStartKey().toByteArray()))
                        .thenCompose(owner -> hasMerged(region, owner)))
        .exceptionally(
            failure -> {
              LOG.debug(
                  "Failed to determine whether a region was merged: region={}, reason={}",
                  region.getId(),
                  Async.cause(failure).getMessage());
              return false;
            });
  }

  private CompletableFuture<Boolean> hasMerged(Region region, Optional<PdRegion> owner) {
    return owner.isEmpty()
        ? CompletableFuture.completedFuture(false)
        : mergeOutcomes.haveSeenMerged(region, owner.get().meta());
  }
}

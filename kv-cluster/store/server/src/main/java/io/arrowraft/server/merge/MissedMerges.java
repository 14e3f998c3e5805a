package io.arrowraft.server.merge;

import io.arrowraft.keys.Bytes;
import io.arrowraft.pd.client.PdRegion;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.MergeState;
import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.proto.store.RegionState;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.server.merge.RegionMerges.Mergeable;
import io.arrowraft.server.replica.RangeMap;
import io.arrowraft.server.replica.ReplicaHost;
import io.arrowraft.server.state.RegionRecords;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects replicas that missed the merge of their region into another. Such a replica is destroyed
 * only after confirmation from the placement driver (correctness rule 24), and never while another
 * local replica may still need its data.
 *
 * <p>It is not sufficient that the placement driver no longer lists the region and a newer region
 * covers its range, because that also happens briefly after a split if the child reports first. A
 * store with a record of the merge must also be found. Methods run on the replica's event loop
 * unless noted otherwise.
 */
final class MissedMerges {
  private static final Logger LOG = LoggerFactory.getLogger(MissedMerges.class);

  private final ReplicaHost<?> host;
  private final EventLoop controlLoop;
  private final MergeOutcomeLookup mergeOutcomes;
  private final MergeSourceNeedCheck demand;

  MissedMerges(
      ReplicaHost<?> host, EventLoop controlLoop, RangeMap ranges, RegionMerges.Remote others) {
    this.host = host;
    this.controlLoop = controlLoop;
    this.mergeOutcomes = new MergeOutcomeLookup(host.storeId(), others);
    this.demand = new MergeSourceNeedCheck(host, controlLoop, ranges, mergeOutcomes);
  }

  /**
   * Checks whether a region that the placement driver no longer lists was merged into a region that
   * now covers its range. Does nothing while committed entries are unapplied, because one of them
   * may be the split that creates the neighbor that needs this replica.
   */
  void check(Mergeable peer) {
    if (!hasAppliedAll(peer)) {
      return;
    }
    long applied = peer.appliedIndex();
    Optional<Region> target = peer.preparedMerge().map(merge -> merge.state().getTarget());
    Region past = peer.region();
    Async.acceptOn(
        controlLoop,
        holdersOf(past),
        found ->
            Successors.newest(past, found)
                .ifPresent(owner -> checkNeighbors(peer, target, owner, applied)));
  }

  /** Returns no regions if the lookup fails. The replica then repeats the check later. */
  private CompletableFuture<List<Region>> holdersOf(Region past) {
    return host.pd()
        .scanRegions(
            Bytes.wrap(past.getStartKey().toByteArray()),
            Bytes.wrap(past.getEndKey().toByteArray()),
            Successors.MAX)
        .thenApply(found -> found.stream().map(PdRegion::meta).toList())
        .exceptionally(
            failure -> {
              LOG.debug(
                  "Failed to look up the regions that now cover a range: region={}, reason={}",
                  past.getId(),
                  Async.cause(failure).getMessage());
              return List.of();
            });
  }

  /**
   * Checks whether a replica of a neighboring region still needs {@code peer} as a merge source.
   * Runs on the control loop.
   */
  private void checkNeighbors(Mergeable peer, Optional<Region> target, Region owner, long applied) {
    long version = owner.getRegionEpoch().getVersion();
    Async.acceptOn(
        peer.loop(),
        demand.isNeeded(rangeOf(peer), target, version),
        needed -> destroyIfMerged(peer, owner, new NeedCheck(applied, needed)));
  }

  private static Region rangeOf(Mergeable peer) {
    return peer.view().map(view -> view.region()).orElseGet(Region::getDefaultInstance);
  }

  /**
   * Result of checking whether a replica is still needed.
   *
   * @param applied the replica's applied index at the time of the check; the result is valid only
   *     at this index
   * @param needed whether a neighbor may need the replica's data
   */
  private record NeedCheck(long applied, boolean needed) {}

  private void destroyIfMerged(Mergeable peer, Region owner, NeedCheck needCheck) {
    if (!isStillValid(needCheck, peer)) {
      return;
    }
    if (isKnownToHaveMerged(peer.regionId())) {
      destroy(peer, owner);
    } else if (isUnneeded(peer, needCheck)) {
      queryOtherStores(peer, owner, needCheck);
    }
  }

  private static boolean isStillValid(NeedCheck needCheck, Mergeable peer) {
    return !peer.isClosed() && hasAppliedAll(peer) && peer.appliedIndex() == needCheck.applied();
  }

  /**
   * Returns whether the replica has nothing left to apply. A corrupt replica never applies further
   * entries.
   */
  private static boolean hasAppliedAll(Mergeable peer) {
    return peer.isCorrupt() || peer.group().committed() <= peer.appliedIndex();
  }

  /**
   * Returns whether no other local replica needs {@code peer} as a merge source. A corrupt source
   * is never needed, because the target replica is replaced instead of merging with it.
   */
  private boolean isUnneeded(Mergeable peer, NeedCheck needCheck) {
    return peer.isCorrupt()
        || (!needCheck.needed()
            && peer.preparedMerge().filter(merge -> targetMayNeed(peer, merge.state())).isEmpty());
  }

  /**
   * Returns whether the merge target may still need this source replica. Returns false if the merge
   * can no longer commit: it was then rolled back, and this replica missed the rollback.
   */
  private boolean targetMayNeed(Mergeable peer, MergeState merge) {
    return switch (PreparedMergeStatus.of(host.engine(), peer.regionId(), merge)) {
      case OPEN, DONE -> true;
      case UNKNOWN, IMPOSSIBLE -> false;
    };
  }

  private void queryOtherStores(Mergeable peer, Region owner, NeedCheck needCheck) {
    Async.acceptOn(
        peer.loop(),
        mergeOutcomes.haveSeenMerged(peer.region(), owner),
        merged -> {
          if (merged && isStillValid(needCheck, peer) && isUnneeded(peer, needCheck)) {
            destroy(peer, owner);
          }
        });
  }

  private static void destroy(Mergeable peer, Region owner) {
    LOG.atInfo()
        .addKeyValue("region", peer.regionId())
        .addKeyValue("peer", peer.peerId())
        .addKeyValue("owner", owner.getId())
        .log("Destroying a replica whose region was merged into another");
    peer.lifecycle().destroy(peer.region());
  }

  /**
   * Returns whether this store has a record that a region was merged into another. May be called
   * from any thread.
   */
  boolean isKnownToHaveMerged(long regionId) {
    for (RegionState state : RegionRecords.allRegionStates(host.engine())) {
      boolean ended =
          state.getRegion().getId() == regionId
              && state.getPhase() == RegionPhase.TOMBSTONE
              && state.getMergedInto() != 0;
      if (ended || MergedRegions.contains(state.getMergedList(), regionId)) {
        return true;
      }
    }
    return false;
  }
}

package io.arrowraft.server.snapshot;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.MergedRegion;
import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.proto.store.RegionState;
import io.arrowraft.proto.store.SnapshotManifest;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.server.merge.MergedRegions;
import io.arrowraft.server.merge.SourceCatchUp;
import io.arrowraft.server.replica.RangeMap;
import io.arrowraft.server.replica.Replica;
import io.arrowraft.server.replica.ReplicaHost;
import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.storage.engine.CorruptDataException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeper of the ranges that incoming snapshots need: it reserves them, and stops the replicas that
 * a snapshot covers. Called from any thread; owned by the control loop.
 */
public final class SnapshotRanges implements IncomingSnapshot.Reservations {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotRanges.class);
  private static final Duration LOOK_AGAIN = Duration.ofSeconds(1);

  private final ReplicaHost<?> host;
  private final EventLoop loop;
  private final RangeMap ranges;
  private final SourceCatchUp sources;
  private final LongConsumer inTheWay;
  private boolean stopped;

  /**
   * @param loop the control loop
   * @param inTheWay takes the id of a region whose replica keeps a snapshot from its range
   */
  public SnapshotRanges(
      ReplicaHost<?> host,
      EventLoop loop,
      RangeMap ranges,
      SourceCatchUp sources,
      LongConsumer inTheWay) {
    this.host = host;
    this.loop = loop;
    this.ranges = ranges;
    this.sources = sources;
    this.inTheWay = inTheWay;
  }

  /** On the control loop. */
  public void stop() {
    stopped = true;
  }

  @Override
  public CompletionStage<Boolean> reserve(SnapshotManifest incoming) {
    LongPredicate covered = regionId -> MergedRegions.contains(incoming.getMergedList(), regionId);
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    loop.execute(
        () -> {
          boolean granted = ranges.reserve(incoming.getRegion(), covered);
          if (!granted) {
            ranges
                .conflict(incoming.getRegion(), covered)
                .ifPresent(holder -> isInTheWay(holder, incoming.getRegion()));
          }
          result.complete(granted);
        });
    return result;
  }

  /** It may have been removed and not know it. */
  private void isInTheWay(Region holder, Region incoming) {
    LOG.atInfo()
        .addKeyValue("region", incoming.getId())
        .addKeyValue("holder", holder.getId())
        .log("snapshot waits for its range");
    inTheWay.accept(holder.getId());
  }

  @Override
  public void release(long regionId) {
    loop.execute(() -> ranges.release(regionId));
  }

  /**
   * A snapshot is about to be installed: stops the replicas that it covers, whose regions have
   * become part of the incoming one.
   *
   * @return their states; they are to end in the batch that begins the installation, and then be
   *     reported by {@link #cleared}
   */
  public CompletableFuture<List<RegionState>> clear(SnapshotManifest incoming) {
    Clearing clearing =
        new Clearing(incoming, new TreeSet<>(), new ArrayList<>(), new CompletableFuture<>());
    loop.execute(() -> stopNext(clearing));
    return clearing.done();
  }

  /**
   * The snapshot's installation has begun, durably, and these replicas have ended with it; others
   * of regions that have become part of the snapshot's are of no use to anybody.
   */
  void cleared(SnapshotManifest incoming, List<RegionState> covered) {
    sources.absorbed(incoming.getRegion(), covered);
    endOthers(incoming, covered);
  }

  /** These replicas were stopped for one that has left this store meanwhile. */
  void clearedInVain(List<RegionState> covered) {
    covered.forEach(sources::obsolete);
  }

  /**
   * Replicas of regions that are part of the snapshot's now and held no part of its range: it has
   * been given on to others meanwhile. Any thread.
   */
  private void endOthers(SnapshotManifest incoming, List<RegionState> covered) {
    TreeSet<Long> ended = new TreeSet<>();
    covered.forEach(state -> ended.add(state.getRegion().getId()));
    loop.execute(
        () -> {
          for (MergedRegion merged : incoming.getMergedList()) {
            if (!ended.contains(merged.getRegionId())) {
              host.directory()
                  .find(merged.getRegionId())
                  .ifPresent(
                      peer -> peer.loop().execute(() -> peer.end().destroy(peer.lastKnown())));
            }
          }
        });
  }

  /**
   * What is being stopped for a snapshot.
   *
   * @param seen regions whose replicas stand still
   * @param ended their states
   */
  private record Clearing(
      SnapshotManifest incoming,
      TreeSet<Long> seen,
      List<RegionState> ended,
      CompletableFuture<List<RegionState>> done) {}

  /**
   * Looks for holders of the range again after each that has stopped: the last that it did may have
   * been a split.
   */
  private void stopNext(Clearing clearing) {
    for (Region region : ranges.holders(clearing.incoming().getRegion())) {
      if (clearing.seen().contains(region.getId())) {
        continue;
      }
      Optional<? extends Replica> peer = host.directory().find(region.getId());
      if (peer.isPresent()) {
        stopHolder(peer.get(), region, clearing);
        return;
      }
      clearing.seen().add(region.getId());
    }
    clearing.done().complete(clearing.ended());
  }

  private void stopHolder(Replica peer, Region region, Clearing clearing) {
    if (MergedRegions.contains(clearing.incoming().getMergedList(), region.getId())) {
      stop(peer, region, clearing);
    } else {
      // Made by a split of one that has been stopped, whose data it will want: that is a deadlock.
      host.damaged()
          .report(
              region.getId(),
              peer.peerId(),
              "what it needs is part of region " + clearing.incoming().getRegion().getId());
      stopLater(clearing);
    }
  }

  private void stopLater(Clearing clearing) {
    if (!stopped) {
      loop.schedule(LOOK_AGAIN, () -> stopNext(clearing));
    }
  }

  private void stop(Replica peer, Region region, Clearing clearing) {
    peer.loop()
        .execute(
            () -> {
              if (peer.region() == null) {
                // The split that has made it is about to start it over, with data.
                loop.execute(() -> stopLater(clearing));
                return;
              }
              peer.end().giveWay();
              peer.applyLoop()
                  .execute(
                      () -> {
                        Optional<RegionState> last = lastStateOf(region, peer.peerId());
                        // By way of its own loop, as the replicas that it has made.
                        peer.loop()
                            .execute(
                                () -> {
                                  if (last.isEmpty()) {
                                    // The last that it did was to leave, and it was stopped.
                                    peer.end().finishDestroy();
                                  }
                                  loop.execute(() -> onStopped(region, last, clearing));
                                });
                      });
            });
  }

  /** What is to end; a record that cannot be read ends as well. On the replica's apply loop. */
  private Optional<RegionState> lastStateOf(Region region, long peerId) {
    try {
      return RegionRecords.regionState(host.engine(), region.getId())
          .filter(state -> state.getPhase() != RegionPhase.TOMBSTONE);
    } catch (CorruptDataException unreadable) {
      LOG.atWarn()
          .addKeyValue("region", region.getId())
          .setCause(unreadable)
          .log("state of a covered replica cannot be read");
      return Optional.of(RegionState.newBuilder().setRegion(region).setPeerId(peerId).build());
    }
  }

  private void onStopped(Region region, Optional<RegionState> last, Clearing clearing) {
    clearing.seen().add(region.getId());
    last.ifPresent(clearing.ended()::add);
    stopNext(clearing);
  }
}

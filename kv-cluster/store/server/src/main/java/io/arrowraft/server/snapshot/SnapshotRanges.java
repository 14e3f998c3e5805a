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
 * Reserves key ranges for incoming Raft snapshots, and stops the local replicas of regions that
 * were merged into a snapshot's region (covered replicas). Methods may be called from any thread;
 * the state is confined to the control loop.
 */
public final class SnapshotRanges implements IncomingSnapshot.Reservations {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotRanges.class);
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

  private final ReplicaHost<?> host;
  private final EventLoop loop;
  private final RangeMap ranges;
  private final SourceCatchUp sources;
  private final LongConsumer onBlocked;
  private boolean stopped;

  /**
   * Creates the range manager.
   *
   * @param loop the control loop
   * @param onBlocked receives the id of a region whose replica blocks a snapshot's range
   */
  public SnapshotRanges(
      ReplicaHost<?> host,
      EventLoop loop,
      RangeMap ranges,
      SourceCatchUp sources,
      LongConsumer onBlocked) {
    this.host = host;
    this.loop = loop;
    this.ranges = ranges;
    this.sources = sources;
    this.onBlocked = onBlocked;
  }

  /** Stops further retries. Must be called on the control loop. */
  public void stop() {
    stopped = true;
  }

  /**
   * A fenced replica blocks the snapshot even if its region was merged into the incoming one,
   * because the snapshot may cover only part of its range. A snapshot that reserved its range
   * before the fence proceeds, and the store rejects the rebuild of that range meanwhile.
   */
  @Override
  public CompletionStage<Boolean> reserve(SnapshotManifest incoming) {
    LongPredicate covered =
        regionId ->
            MergedRegions.contains(incoming.getMergedList(), regionId) && !isFenced(regionId);
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    loop.execute(
        () -> {
          boolean granted = ranges.reserve(incoming.getRegion(), covered);
          if (!granted) {
            ranges
                .conflict(incoming.getRegion(), covered)
                .ifPresent(holder -> reportBlocker(holder, incoming.getRegion()));
          }
          result.complete(granted);
        });
    return result;
  }

  private boolean isFenced(long regionId) {
    return host.directory().find(regionId).filter(peer -> peer.lifecycle().isFenced()).isPresent();
  }

  /**
   * Reports a replica whose range overlaps an incoming snapshot and blocks it. The replica may have
   * been removed from its region without being notified.
   */
  private void reportBlocker(Region holder, Region incoming) {
    LOG.atInfo()
        .addKeyValue("region", incoming.getId())
        .addKeyValue("holder", holder.getId())
        .log("Snapshot is blocked by an overlapping region");
    onBlocked.accept(holder.getId());
  }

  @Override
  public void release(long regionId) {
    loop.execute(() -> ranges.release(regionId));
  }

  /**
   * Prepares to install a snapshot by stopping the replicas that it covers, whose regions have been
   * merged into the incoming one.
   *
   * @return the states of those replicas. The caller must write their tombstones in the batch that
   *     begins the installation, and then call {@link #cleared}
   */
  public CompletableFuture<List<RegionState>> clear(SnapshotManifest incoming) {
    Clearing clearing =
        new Clearing(incoming, new TreeSet<>(), new ArrayList<>(), new CompletableFuture<>());
    loop.execute(() -> stopNext(clearing));
    return clearing.done();
  }

  /**
   * Completes the removal of the replicas that a snapshot replaces, once the installation has
   * durably begun and their tombstones are written. Also destroys any other replicas of regions
   * that were merged into the snapshot's region.
   */
  void cleared(SnapshotManifest incoming, List<RegionState> covered) {
    sources.absorbed(incoming.getRegion(), covered);
    destroyOtherMerged(incoming, covered);
  }

  /**
   * Destroys the replicas that were stopped for a snapshot installation. Called if the snapshot's
   * own replica has been removed from this store in the meantime.
   */
  void abandonCovered(List<RegionState> covered) {
    covered.forEach(sources::obsolete);
  }

  /**
   * Destroys replicas of merged regions that do not overlap the snapshot's range, because their
   * range has since passed to other regions. May be called from any thread.
   */
  private void destroyOtherMerged(SnapshotManifest incoming, List<RegionState> covered) {
    TreeSet<Long> ended = new TreeSet<>();
    covered.forEach(state -> ended.add(state.getRegion().getId()));
    loop.execute(
        () -> {
          for (MergedRegion merged : incoming.getMergedList()) {
            if (!ended.contains(merged.getRegionId())) {
              host.directory()
                  .find(merged.getRegionId())
                  .ifPresent(
                      peer ->
                          peer.loop().execute(() -> peer.lifecycle().destroy(peer.lastKnown())));
            }
          }
        });
  }

  /**
   * The progress of stopping the replicas that a snapshot covers.
   *
   * @param seen the regions whose replicas are stopped
   * @param ended the states of those replicas
   */
  private record Clearing(
      SnapshotManifest incoming,
      TreeSet<Long> seen,
      List<RegionState> ended,
      CompletableFuture<List<RegionState>> done) {}

  /**
   * Stops the next replica that overlaps the snapshot's range. The overlapping replicas are looked
   * up again each time, because a replica may have split just before it stopped.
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
      // This replica was split from a stopped replica and will need that replica's data. Waiting
      // for it would deadlock, so mark it as corrupt.
      host.corruptReplicas()
          .report(
              region.getId(),
              peer.peerId(),
              "the data that it needs is now part of region "
                  + clearing.incoming().getRegion().getId());
      stopLater(clearing);
    }
  }

  private void stopLater(Clearing clearing) {
    if (!stopped) {
      loop.schedule(RETRY_INTERVAL, () -> stopNext(clearing));
    }
  }

  private void stop(Replica peer, Region region, Clearing clearing) {
    peer.loop()
        .execute(
            () -> {
              if (peer.region() == null) {
                // The split that created this replica is about to restart it with data.
                loop.execute(() -> stopLater(clearing));
                return;
              }
              peer.lifecycle().stopAsMerged();
              peer.applyLoop()
                  .execute(
                      () -> {
                        Optional<RegionState> last = lastStateOf(region, peer.peerId());
                        // Continue via the replica's event loop, so that any replicas created by
                        // its splits are registered first.
                        peer.loop()
                            .execute(
                                () -> {
                                  if (last.isEmpty()) {
                                    // The replica applied its own removal, but was stopped before
                                    // its destruction finished.
                                    peer.lifecycle().finishDestroy();
                                  }
                                  loop.execute(() -> onStopped(region, last, clearing));
                                });
                      });
            });
  }

  /**
   * Returns the state of a replica that a snapshot replaces, or empty if it is already a tombstone.
   * If the state record is unreadable, returns a minimal state so that the replica is still
   * removed. Runs on the replica's apply loop.
   */
  private Optional<RegionState> lastStateOf(Region region, long peerId) {
    try {
      return RegionRecords.regionState(host.engine(), region.getId())
          .filter(state -> state.getPhase() != RegionPhase.TOMBSTONE);
    } catch (CorruptDataException unreadable) {
      LOG.atWarn()
          .addKeyValue("region", region.getId())
          .setCause(unreadable)
          .log("Cannot read the state of a replica that a snapshot covers");
      return Optional.of(RegionState.newBuilder().setRegion(region).setPeerId(peerId).build());
    }
  }

  private void onStopped(Region region, Optional<RegionState> last, Clearing clearing) {
    clearing.seen().add(region.getId());
    last.ifPresent(clearing.ended()::add);
    stopNext(clearing);
  }
}

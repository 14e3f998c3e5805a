package io.arrowraft.server.merge;

import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.CommitMergeCommand;
import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.proto.store.RegionState;
import io.arrowraft.raft.log.LogStore;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.server.merge.RegionMerges.Mergeable;
import io.arrowraft.server.region.RegionErrors;
import io.arrowraft.server.region.RegionEvent;
import io.arrowraft.server.replica.PeerChanges;
import io.arrowraft.server.replica.RangeMap;
import io.arrowraft.server.replica.Replica;
import io.arrowraft.server.replica.ReplicaHost;
import io.arrowraft.server.state.DataFamilies;
import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.storage.engine.WriteBatch;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Coordinates a store's source and target replicas during a merge. Confined to the control loop.
 */
public final class SourceCatchUp {
  private static final Logger LOG = LoggerFactory.getLogger(SourceCatchUp.class);
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

  private final ReplicaHost<? extends Mergeable> host;
  private final EventLoop loop;
  private final RangeMap ranges;
  private final LogStore logs;
  private boolean stopped;

  public SourceCatchUp(
      ReplicaHost<? extends Mergeable> host, EventLoop loop, RangeMap ranges, LogStore logs) {
    this.host = host;
    this.loop = loop;
    this.ranges = ranges;
    this.logs = logs;
  }

  public void stop() {
    stopped = true;
  }

  /**
   * Makes the local source replica of a merge apply the rest of its log and stop. May be called
   * from any thread.
   */
  public CompletableFuture<MergeSource> source(Replica target, CommitMergeCommand merge) {
    CompletableFuture<MergeSource> ready = new CompletableFuture<>();
    host.meters().onMergeWait(1);
    ready.whenComplete((source, unusable) -> host.meters().onMergeWait(-1));
    loop.execute(() -> findSource(target, merge, ready));
    return ready;
  }

  private void findSource(
      Replica target, CommitMergeCommand merge, CompletableFuture<MergeSource> ready) {
    long sourceId = merge.getSource().getId();
    Optional<? extends Mergeable> source = host.directory().find(sourceId);
    if (source.isEmpty()) {
      if (isDestroyed(merge.getSource())) {
        LOG.atError()
            .addKeyValue("target", target.regionId())
            .addKeyValue("source", sourceId)
            .log("Source replica of a merge was destroyed before the merge was applied");
        ready.completeExceptionally(RegionErrors.regionNotFound(sourceId));
      } else {
        findLater(target, merge, ready);
      }
      return;
    }
    Mergeable found = source.get();
    found
        .loop()
        .execute(
            () -> {
              if (found.isCorrupt()) {
                ready.completeExceptionally(RegionErrors.regionNotFound(sourceId));
              } else if (!found.yieldTo(merge, logs, ready)) {
                loop.execute(() -> findLater(target, merge, ready));
              }
            });
  }

  /**
   * Returns whether the source replica that a merge needs has been destroyed on this store. A newer
   * replica cannot substitute for it.
   */
  private boolean isDestroyed(Region source) {
    long needed = PeerChanges.onStore(source, host.storeId()).map(Peer::getId).orElse(0L);
    return RegionRecords.regionState(host.engine(), source.getId())
        .filter(state -> state.getPhase() == RegionPhase.TOMBSTONE && state.getPeerId() >= needed)
        .isPresent();
  }

  private void findLater(
      Replica target, CommitMergeCommand merge, CompletableFuture<MergeSource> ready) {
    if (stopped) {
      return;
    }
    LOG.atWarn()
        .addKeyValue("target", target.regionId())
        .addKeyValue("source", merge.getSource().getId())
        .log("Merge is waiting for its source replica");
    loop.schedule(RETRY_INTERVAL, () -> findSource(target, merge, ready));
  }

  /**
   * Completes merges once the sources' tombstones are durable: assigns their ranges to the target
   * and deletes their logs.
   */
  public void absorbed(Region target, List<RegionState> sources) {
    // Register the target's range first, or the sources' ranges would briefly appear unowned.
    loop.execute(() -> ranges.hold(target));
    loop.execute(
        () -> {
          for (RegionState source : sources) {
            LOG.atInfo()
                .addKeyValue("target", target.getId())
                .addKeyValue("source", source.getRegion().getId())
                .log("Merged regions");
            host.directory()
                .find(source.getRegion().getId())
                .filter(peer -> peer.peerId() == source.getPeerId())
                .ifPresent(peer -> peer.loop().execute(peer.lifecycle()::onTombstoneWritten));
          }
        });
  }

  /**
   * Destroys a stopped source replica whose target replica a snapshot has replaced, unless a
   * snapshot also replaces the source. May be called from any thread.
   */
  public void abandoned(RegionState source) {
    host.directory()
        .find(source.getRegion().getId())
        .filter(peer -> peer.peerId() == source.getPeerId())
        .ifPresent(
            peer ->
                peer.loop()
                    .execute(
                        () -> {
                          if (!peer.lifecycle().isLeaving()) {
                            peer.lifecycle().stopAsMerged();
                            obsolete(source);
                          }
                        }));
  }

  /**
   * Destroys a source replica whose target replica has been removed from this store. The deletion
   * runs on the source's apply loop.
   */
  public void obsolete(RegionState source) {
    host.directory()
        .find(source.getRegion().getId())
        .ifPresent(
            peer ->
                peer.applyLoop()
                    .execute(
                        () -> {
                          WriteBatch end = new WriteBatch();
                          DataFamilies.deleteRange(end, source.getRegion());
                          RegionRecords.deleteApplyState(end, source.getRegion().getId());
                          RegionRecords.putRegionState(
                              end,
                              source.toBuilder()
                                  .setPhase(RegionPhase.TOMBSTONE)
                                  .clearMerge()
                                  .build());
                          host.engine().write(end, true);
                          host.observers().publish(new RegionEvent.Destroyed(source.getRegion()));
                          peer.loop().execute(peer.lifecycle()::onTombstoneWritten);
                        }));
  }
}

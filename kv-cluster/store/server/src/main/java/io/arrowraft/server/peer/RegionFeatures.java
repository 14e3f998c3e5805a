package io.arrowraft.server.peer;

import io.arrowraft.raft.log.LogStore;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.server.consistency.ConsistencyChecks;
import io.arrowraft.server.heartbeat.RegionHeartbeater;
import io.arrowraft.server.merge.RegionMerges;
import io.arrowraft.server.merge.SourceCatchUp;
import io.arrowraft.server.replica.RangeMap;
import io.arrowraft.server.snapshot.SnapshotBudget;
import io.arrowraft.server.snapshot.SnapshotRanges;
import io.arrowraft.server.split.RegionSplitter;
import io.arrowraft.server.split.SplitChildReservations;

/**
 * Creates and connects the entry points of the packages that implement a store's region features.
 */
record RegionFeatures(
    RangeMap ranges,
    RegionSplitter splits,
    SplitChildReservations children,
    RegionMerges merges,
    SourceCatchUp sources,
    StaleReplicas stale,
    SnapshotRanges snapshotRanges,
    SnapshotBudget snapshotBudget,
    ConsistencyChecks checks,
    RegionHeartbeater heartbeater) {

  static RegionFeatures of(
      PeerContext context, EventLoop controlLoop, LogStore logs, StoreRegions.Links links) {
    RegionConfig config = context.config();
    RegionDirectory directory = context.directory();
    RangeMap ranges = new RangeMap();
    RegionSplitter splits = new RegionSplitter(context, config.loadSplit());
    RegionMerges merges = new RegionMerges(context, controlLoop, ranges, links.others());
    SourceCatchUp sources = new SourceCatchUp(context, controlLoop, ranges, logs);
    StaleReplicas stale = new StaleReplicas(context, merges);
    return new RegionFeatures(
        ranges,
        splits,
        new SplitChildReservations(directory, controlLoop),
        merges,
        sources,
        stale,
        new SnapshotRanges(
            context,
            controlLoop,
            ranges,
            sources,
            holder -> directory.find(holder).ifPresent(stale::check)),
        new SnapshotBudget(
            config.snapshots(), context.environment().time(), links.snapshotMemory()),
        new ConsistencyChecks(
            context, controlLoop, logs, config.supervision().consistency(), links.others()),
        new RegionHeartbeater(directory, splits, merges));
  }
}

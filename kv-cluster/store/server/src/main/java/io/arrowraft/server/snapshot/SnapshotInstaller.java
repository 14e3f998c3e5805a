package io.arrowraft.server.snapshot;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.ApplyState;
import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.proto.store.RegionState;
import io.arrowraft.proto.store.Retention;
import io.arrowraft.proto.store.SnapshotChunk;
import io.arrowraft.proto.store.SnapshotManifest;
import io.arrowraft.server.changes.IndexedCommits;
import io.arrowraft.server.state.DataFamilies;
import io.arrowraft.server.state.Mutations;
import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.server.state.Tombstones;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.CorruptDataException;
import io.arrowraft.storage.engine.Engine;
import io.arrowraft.storage.engine.WriteBatch;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Installs staged snapshot chunks as a region's data. An interrupted installation can always be
 * restarted from the beginning.
 */
public final class SnapshotInstaller {
  private final Engine engine;

  public SnapshotInstaller(Engine engine) {
    this.engine = engine;
  }

  /**
   * Durably sets the region's phase to {@code APPLYING} and removes the replica's old data. After
   * this call, the snapshot installation cannot be abandoned.
   *
   * @param staged the fully staged snapshot
   * @param replaced the range that the replica held; empty for a replica without data
   * @param covered stopped replicas of regions that were merged into this one without this store
   *     applying the merge. They become tombstones in the same batch, because this replica may need
   *     them until then
   */
  RegionState begin(
      SnapshotStaging staged, long peerId, Optional<Region> replaced, List<RegionState> covered) {
    SnapshotManifest manifest = staged.manifest();
    RegionState applying =
        RegionState.newBuilder()
            .setPhase(RegionPhase.APPLYING)
            .setRegion(manifest.getRegion())
            .setPeerId(peerId)
            .setSnapshot(manifest)
            .setStagedChunks(staged.chunks())
            .addAllMerged(manifest.getMergedList())
            .setFollowedFrom(manifest.getRegion().getRegionEpoch().getVersion())
            .setRetention(
                manifest.hasRetention()
                    ? manifest.getRetention()
                    : Retention.newBuilder().setCollected(manifest.getSafePoint()).build())
            .build();
    WriteBatch batch = new WriteBatch();
    replaced.ifPresent(region -> DataFamilies.deleteRange(batch, region));
    for (RegionState end : covered) {
      Tombstones.write(batch, end.getRegion(), end.getRegion(), end.getPeerId());
    }
    RegionRecords.deleteApplyState(batch, manifest.getRegion().getId());
    RegionRecords.putRegionState(batch, applying);
    engine.write(batch, true);
    return applying;
  }

  /**
   * Removes the staged chunks of installations that never began. Called at startup.
   *
   * @param states the states of all regions, by region id
   */
  public void discardUndeclared(Map<Long, RegionState> states) {
    WriteBatch stale = new WriteBatch();
    for (long regionId :
        RegionRecords.regionsWithChunks(engine, id -> isApplying(states.get(id)))) {
      RegionRecords.deleteChunks(stale, regionId);
    }
    if (!stale.isEmpty()) {
      engine.write(stale, false);
    }
  }

  private static boolean isApplying(RegionState state) {
    return state != null && state.getPhase() == RegionPhase.APPLYING;
  }

  /** Returns the region state that replaces {@code applying} once the installation is complete. */
  public static RegionState installed(RegionState applying) {
    return applying.toBuilder()
        .setPhase(RegionPhase.NORMAL)
        .clearSnapshot()
        .clearStagedChunks()
        .build();
  }

  /**
   * Durably installs the staged snapshot.
   *
   * @param applying the state written by {@link #begin}, possibly before a restart
   */
  public ApplyState finish(RegionState applying) {
    Installation installation = install(applying);
    while (installation.step()) {
      // No need to yield to other work during startup.
      continue;
    }
    return installation.complete();
  }

  /**
   * Starts an incremental installation, so that other regions can run between its steps.
   *
   * @param applying the state written by {@link #begin}, possibly before a restart
   */
  Installation install(RegionState applying) {
    return new Installation(applying);
  }

  /** An installation in progress. If interrupted, it restarts from the beginning. */
  final class Installation {
    private final RegionState applying;
    private final SnapshotManifest manifest;
    private final long regionId;
    private final ApplyState applied;
    private int next = -1;

    private Installation(RegionState applying) {
      this.applying = applying;
      this.manifest = applying.getSnapshot();
      this.regionId = manifest.getRegion().getId();
      ApplyState.Builder state =
          ApplyState.newBuilder()
              .setAppliedIndex(manifest.getIndex())
              .setAppliedTerm(manifest.getTerm())
              .setCounts(manifest.getCounts());
      if (manifest.hasNewestCommit()) {
        state.setCommits(IndexedCommits.none(manifest.getNewestCommit()).toProto());
      }
      this.applied = state.build();
    }

    /** Performs one step. Returns false when only {@link #complete} remains. */
    boolean step() {
      if (next < 0) {
        WriteBatch clear = new WriteBatch();
        DataFamilies.deleteRange(clear, manifest.getRegion());
        engine.write(clear, false);
        next = 0;
        return true;
      }
      Optional<SnapshotChunk> chunk = RegionRecords.chunk(engine, regionId, next);
      if (chunk.isEmpty()) {
        return false;
      }
      put(chunk.get());
      next++;
      return true;
    }

    /** Returns the replica's apply state after the installation. */
    ApplyState applied() {
      return applied;
    }

    /**
     * Makes the installation durable and deletes the staged chunks in the same batch.
     *
     * @throws CorruptDataException if any staged chunk is missing
     */
    ApplyState complete() {
      if (applying.hasStagedChunks() && next != applying.getStagedChunks()) {
        throw RegionRecords.missingChunk(regionId, next, applying.getStagedChunks());
      }
      WriteBatch done = new WriteBatch();
      RegionRecords.putRegionState(done, installed(applying));
      RegionRecords.putApplyState(done, regionId, applied);
      RegionRecords.deleteChunks(done, regionId);
      engine.write(done, true);
      return applied;
    }
  }

  private void put(SnapshotChunk chunk) {
    ColumnFamily family = Mutations.familyOf(chunk.getFamily());
    WriteBatch batch = new WriteBatch();
    for (int i = 0; i < chunk.getKeysCount(); i++) {
      batch.put(family, chunk.getKeys(i).toByteArray(), chunk.getValues(i).toByteArray());
    }
    engine.write(batch, false);
  }
}

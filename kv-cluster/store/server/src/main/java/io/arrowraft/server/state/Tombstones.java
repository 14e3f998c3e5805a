package io.arrowraft.server.state;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.proto.store.RegionState;
import io.arrowraft.raft.core.Entry;
import io.arrowraft.storage.engine.Engine;
import io.arrowraft.storage.engine.WriteBatch;

/** Writes the tombstones of destroyed replicas. */
public final class Tombstones {
  private Tombstones() {}

  /**
   * Removes a replica's data and records, and leaves a tombstone with its epoch and peer id, which
   * is used to detect stale messages (correctness rule 18).
   *
   * @param owned the range whose data is on this store
   * @param last the latest known region metadata
   */
  public static void write(WriteBatch batch, Region owned, Region last, long peerId) {
    DataFamilies.deleteRange(batch, owned);
    write(batch, last, peerId);
  }

  /** Removes a replica's data and writes its tombstone, when an entry in its own log removes it. */
  public static void write(WriteBatch batch, RegionState last, Entry removal) {
    DataFamilies.deleteRange(batch, last.getRegion());
    write(
        batch,
        last.toBuilder()
            .clearMerge()
            .setRemovedIndex(removal.index())
            .setRemovedTerm(removal.term()));
  }

  /**
   * Durably writes the tombstone of an uninitialized replica. The replica may still have data from
   * a snapshot that was being installed when it closed; that data is removed.
   *
   * @return whether the replica had data
   */
  public static boolean put(Engine engine, Region last, long peerId) {
    WriteBatch batch = new WriteBatch();
    RegionRecords.regionState(engine, last.getId())
        .filter(state -> state.getPhase() != RegionPhase.TOMBSTONE && state.getPeerId() == peerId)
        .ifPresent(state -> DataFamilies.deleteRange(batch, state.getRegion()));
    boolean hadData = !batch.isEmpty();
    write(batch, last, peerId);
    engine.write(batch, true);
    return hadData;
  }

  /** Writes the tombstone of a replica without data. */
  public static void write(WriteBatch batch, Region last, long peerId) {
    write(batch, RegionState.newBuilder().setRegion(last).setPeerId(peerId));
  }

  private static void write(WriteBatch batch, RegionState.Builder end) {
    RegionRecords.deleteChunks(batch, end.getRegion().getId());
    RegionRecords.deleteApplyState(batch, end.getRegion().getId());
    RegionRecords.putRegionState(batch, end.setPhase(RegionPhase.TOMBSTONE).build());
  }
}

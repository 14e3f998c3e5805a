package io.arrowraft.server.main;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.ApplyState;
import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.proto.store.RegionState;
import io.arrowraft.proto.store.StoreIdent;
import io.arrowraft.runtime.threads.OpenResources;
import io.arrowraft.server.state.KeyRanges;
import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.server.state.Tombstones;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.CorruptDataException;
import io.arrowraft.storage.engine.Engine;
import io.arrowraft.storage.engine.WriteBatch;
import io.arrowraft.storage.rocks.DataDirectory;
import io.arrowraft.storage.rocks.RocksMemory;
import io.arrowraft.storage.rocks.RocksOptions;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The data directory of a stopped store, opened for inspection or repair. The store cannot start
 * while it is open. Not thread-safe.
 */
public final class OfflineStore implements AutoCloseable {
  private static final String DATA = "data";
  private static final long MEMORY_BYTES = 64L << 20;

  private final OpenResources opened = new OpenResources();
  private final Engine data;

  /**
   * A replica, or the tombstone of one.
   *
   * @param corruption why the replica is marked as corrupt
   */
  public record StoredReplica(RegionState state, ApplyState applied, Optional<String> corruption) {}

  private OfflineStore(Path root, boolean writable) {
    try {
      DataDirectory directory = opened.add(DataDirectory.openExisting(root, "store"));
      RocksMemory memory = opened.add(new RocksMemory(MEMORY_BYTES, MEMORY_BYTES));
      List<ColumnFamily> families = ColumnFamily.dataFamilies();
      data =
          opened.add(
              writable
                  ? directory.openEngine(
                      DATA, families, RocksOptions.dataDefaults().withReplicas(), memory)
                  : directory.openReadOnly(DATA, families, memory));
    } catch (RuntimeException failure) {
      opened.close();
      throw failure;
    }
  }

  /** Opens a directory without changing its data. */
  public static OfflineStore readOnly(Path root) {
    return new OfflineStore(root, false);
  }

  /** Opens a directory for {@link #tombstone}. */
  public static OfflineStore writable(Path root) {
    return new OfflineStore(root, true);
  }

  /** Returns the cluster id and the store id. */
  public StoreIdent ident() {
    return RegionRecords.ident(data).orElseThrow();
  }

  /** Returns all replicas and tombstones, ordered by start key. */
  public List<StoredReplica> replicas() {
    return RegionRecords.allRegionStates(data).stream()
        .sorted(Comparator.comparing(state -> state.getRegion().getStartKey(), KeyRanges::compare))
        .map(this::describe)
        .toList();
  }

  /**
   * Returns the state of this store's replica of a region.
   *
   * @throws IllegalStateException if there is no such replica
   */
  public RegionState replica(long regionId) {
    return RegionRecords.regionState(data, regionId)
        .filter(state -> state.getPhase() != RegionPhase.TOMBSTONE)
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "Store %d has no replica of region %d. List its replicas with `arrowraft recover regions`."
                        .formatted(ident().getStoreId(), regionId)));
  }

  /** Returns the ids of the local replicas that are being merged into a region. */
  public List<Long> mergingInto(long regionId) {
    return RegionRecords.allRegionStates(data).stream()
        .filter(state -> state.getPhase() == RegionPhase.MERGING)
        .filter(state -> state.getMerge().getTarget().getId() == regionId)
        .map(state -> state.getRegion().getId())
        .toList();
  }

  /**
   * Durably deletes a replica and leaves a tombstone, so that its peer id never votes again
   * (correctness rule 18). The store deletes the Raft log at its next start.
   */
  public void tombstone(long regionId) {
    RegionState replica = replica(regionId);
    Region region = replica.getRegion();
    // A snapshot of another region can have taken over the range of a corrupt replica.
    boolean shared =
        RegionRecords.allRegionStates(data).stream()
            .filter(other -> other.getPhase() != RegionPhase.TOMBSTONE)
            .map(RegionState::getRegion)
            .anyMatch(other -> other.getId() != regionId && KeyRanges.overlap(other, region));
    WriteBatch batch = new WriteBatch();
    if (shared) {
      Tombstones.write(batch, region, replica.getPeerId());
    } else {
      Tombstones.write(batch, region, region, replica.getPeerId());
    }
    RegionRecords.clearCorruptionMarker(batch, regionId);
    data.write(batch, true);
  }

  private StoredReplica describe(RegionState state) {
    long regionId = state.getRegion().getId();
    try {
      return new StoredReplica(
          state,
          RegionRecords.applyState(data, regionId).orElseGet(ApplyState::getDefaultInstance),
          RegionRecords.corruptionMarker(data, regionId, state.getPeerId()));
    } catch (CorruptDataException unreadable) {
      return new StoredReplica(
          state, ApplyState.getDefaultInstance(), Optional.of(unreadable.getMessage()));
    }
  }

  @Override
  public void close() {
    opened.close();
  }
}

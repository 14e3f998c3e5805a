package io.arrowraft.server.replica;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.ApplyState;
import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.proto.store.RegionState;
import io.arrowraft.runtime.InvariantViolation;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.region.RegionErrors;
import io.arrowraft.server.region.RegionLoad;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.server.state.RecentRegionState;
import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.storage.engine.CorruptDataException;
import io.arrowraft.storage.engine.EngineSnapshot;
import java.util.Optional;

/**
 * Opens engine snapshots for reads. The region's range and epoch are read from the snapshot itself,
 * so that a read just after a split never covers a range that now belongs to another region.
 */
final class RegionReads {
  private final ReplicaHost<?> host;
  private final long regionId;
  private final RegionLoad load;
  private final RecentRegionState recent;

  RegionReads(ReplicaHost<?> host, long regionId, RegionLoad load) {
    this.host = host;
    this.regionId = regionId;
    this.load = load;
    this.recent = new RecentRegionState(regionId);
  }

  /** Opens a snapshot and checks it against the request's epoch. */
  RegionSnapshot open(RegionContext request, long term) {
    EngineSnapshot data = host.engine().snapshot();
    try {
      Optional<RegionState> state = recent.in(data);
      if (state.isPresent() && state.get().getPhase() == RegionPhase.MERGING) {
        throw RegionErrors.merging(regionId);
      }
      if (state.isEmpty() || state.get().getPhase() != RegionPhase.NORMAL) {
        throw RegionErrors.regionNotFound(regionId);
      }
      Region region = state.get().getRegion();
      RequestChecks.version(request, region, host.directory());
      // Read the safe point after taking the snapshot, because GC raises it before removing
      // versions.
      long safePoint = host.safePoint().timestamp();
      return new RegionSnapshot(region, term, () -> appliedIn(data), data, load, safePoint);
    } catch (CorruptDataException unreadable) {
      data.close();
      host.corruptReplicas()
          .reportHere(regionId, "its state cannot be read: " + unreadable.getMessage());
      throw RegionErrors.regionNotFound(regionId);
    } catch (RuntimeException failure) {
      data.close();
      throw failure;
    }
  }

  private long appliedIn(EngineSnapshot data) {
    ApplyState applied =
        RegionRecords.applyState(data, regionId)
            .orElseThrow(
                () -> new InvariantViolation("a region has no apply state", "region", regionId));
    return applied.getAppliedIndex();
  }
}

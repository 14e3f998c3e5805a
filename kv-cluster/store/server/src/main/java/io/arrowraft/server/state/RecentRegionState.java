package io.arrowraft.server.state;

import io.arrowraft.proto.store.RegionState;
import io.arrowraft.storage.engine.EngineSnapshot;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Reads one region's state from successive engine snapshots, caching the decoded value until it
 * changes. Thread-safe.
 */
public final class RecentRegionState {
  private final long regionId;
  private volatile Decoded last = new Decoded(new byte[0], null, OptionalLong.empty());

  /**
   * @param sequence identifies the last snapshot that had this state
   */
  private record Decoded(byte[] stored, RegionState state, OptionalLong sequence) {}

  public RecentRegionState(long regionId) {
    this.regionId = regionId;
  }

  /** Returns the same result as {@link RegionRecords#regionState}. */
  public Optional<RegionState> in(EngineSnapshot snapshot) {
    Decoded known = last;
    OptionalLong sequence = snapshot.sequence();
    if (sequence.isPresent() && sequence.equals(known.sequence())) {
      return Optional.of(known.state());
    }
    byte[] stored = RegionRecords.storedRegionState(snapshot, regionId);
    if (stored == null) {
      return Optional.empty();
    }
    RegionState state =
        Arrays.equals(stored, known.stored())
            ? known.state()
            : VersionedProto.decode(stored, RegionState.parser());
    last = new Decoded(stored, state, sequence);
    return Optional.of(state);
  }
}

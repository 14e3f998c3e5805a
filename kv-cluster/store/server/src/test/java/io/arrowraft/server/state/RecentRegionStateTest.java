package io.arrowraft.server.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.proto.store.RegionState;
import io.arrowraft.storage.engine.EngineSnapshot;
import io.arrowraft.storage.engine.WriteBatch;
import io.arrowraft.storage.memory.MemoryEngine;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RecentRegionStateTest {
  private final MemoryEngine engine = new MemoryEngine();
  private final RecentRegionState recent = new RecentRegionState(7);

  @Test
  void returnsStateOfGivenEngineSnapshot() {
    assertThat(latest()).isEmpty();
    RegionState normal = write(RegionPhase.NORMAL);
    try (EngineSnapshot before = engine.snapshot()) {
      assertThat(recent.in(before)).contains(normal);
      RegionState merging = write(RegionPhase.MERGING);
      assertThat(latest()).contains(merging);
      assertThat(recent.in(before)).contains(normal);
    }
  }

  @Test
  void decodesUnchangedStateOnlyOnce() {
    write(RegionPhase.NORMAL);
    assertThat(latest().orElseThrow()).isSameAs(latest().orElseThrow());
  }

  private Optional<RegionState> latest() {
    try (EngineSnapshot now = engine.snapshot()) {
      return recent.in(now);
    }
  }

  private RegionState write(RegionPhase phase) {
    RegionState state =
        RegionState.newBuilder().setRegion(Region.newBuilder().setId(7)).setPhase(phase).build();
    WriteBatch batch = new WriteBatch();
    RegionRecords.putRegionState(batch, state);
    engine.write(batch, false);
    return state;
  }
}

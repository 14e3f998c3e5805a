package io.arrowraft.server.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.RegionState;
import io.arrowraft.storage.engine.WriteBatch;
import io.arrowraft.storage.memory.MemoryEngine;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class RegionRecordsTest {
  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void listsRegionsWithExtremeIdsOnce() {
    List<Long> ids = List.of(1L, Long.MAX_VALUE, Long.MIN_VALUE, -1L);
    try (MemoryEngine engine = new MemoryEngine()) {
      WriteBatch batch = new WriteBatch();
      for (long id : ids) {
        RegionRecords.putRegionState(
            batch, RegionState.newBuilder().setRegion(Region.newBuilder().setId(id)).build());
      }
      engine.write(batch, false);

      assertThat(RegionRecords.allRegionStates(engine))
          .map(state -> state.getRegion().getId())
          .isEqualTo(ids);
    }
  }
}

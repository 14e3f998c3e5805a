package io.arrowraft.pd.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.settings.PdSettings;
import io.arrowraft.pd.settings.ScheduleConfig;
import io.arrowraft.pd.state.PdState;
import io.arrowraft.pd.testing.LocalLog;
import io.arrowraft.pd.testing.ManualClockLoop;
import io.arrowraft.proto.metapb.Region;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class EventRecorderTest {
  private final ManualClockLoop loop = new ManualClockLoop();
  private final PdState state = new PdState();
  private final EventRecorder events = new EventRecorder(state, new LocalLog(state, loop), loop);

  private static RegionInfo region(long id, long confVersion, long... stores) {
    Region.Builder meta = Region.newBuilder().setId(id);
    meta.getRegionEpochBuilder().setConfVer(confVersion);
    for (long store : stores) {
      meta.addPeersBuilder().setId(store).setStoreId(store);
    }
    return RegionInfo.shape(meta.build(), Optional.of(meta.getPeers(0)));
  }

  private List<String> moves() {
    loop.advance(Duration.ofSeconds(5));
    events.round(List.of(), new ScheduleConfig(PdSettings.fixed()));
    return events.history().read(History.Kind.MOVE).stream().map(History.Entry::text).toList();
  }

  @Test
  void combinesEqualMovesAndNamesTheirReason() {
    for (long id = 1; id <= 1000; id++) {
      events.compare(region(id, 1, 1, 2), region(id, 1, 2, 1), Optional::empty);
    }
    events.compare(region(7, 1, 2, 1), region(7, 5, 2, 3), () -> Optional.of("balance-region"));
    events.compare(region(8, 1, 2, 1), region(8, 1, 2, 1), Optional::empty);

    assertThat(moves())
        .containsExactly(
            "Region 1 and 999 more: leader moved from store 1 to store 2 (election or handover).",
            "Region 7: replica added on store 3 (balance-region).",
            "Region 7: replica removed from store 1 (balance-region).");
  }

  @Test
  void onlyCountsMovesBeyondTheLimitOfAWindow() {
    for (long id = 1; id <= 100; id++) {
      events.compare(region(id, 1, id), region(id, 1, id + 1), Optional::empty);
    }
    assertThat(moves()).hasSize(17).last().isEqualTo("Region 17 and 83 more: other moves.");
  }
}

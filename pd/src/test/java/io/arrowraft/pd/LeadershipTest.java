package io.arrowraft.pd;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.pd.state.PdCommand;
import io.arrowraft.proto.metapb.Region;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeadershipTest {
  private static final int REGIONS = 2 * Leadership.REGIONS_PER_TASK + 1;

  private final PdHarness pd = new PdHarness();

  /** Elects a member with many persisted regions, and runs the first task that loads them. */
  private void elect() {
    for (int i = 1; i <= REGIONS; i++) {
      Region region =
          PdHarness.firstRegion().toBuilder()
              .setId(i)
              .setStartKey(PdHarness.key("k" + (100_000 + i)))
              .setEndKey(PdHarness.key("k" + (100_001 + i)))
              .build();
      pd.state.apply(new PdCommand.PutRegions(List.of(region), List.of()));
    }
    pd.leadership.elected();
    pd.loop.advance(Duration.ZERO);
  }

  @Test
  void loadsRegionsInSeveralTasksAndServesOnlyAfterTheLast() {
    elect();
    assertThat(pd.leader.regions().size()).isEqualTo(Leadership.REGIONS_PER_TASK);
    assertThat(pd.leader.serving()).isFalse();
    pd.loop.await(pd.leadership.firstServing());
    assertThat(pd.leader.regions().size()).isEqualTo(REGIONS);
  }

  @Test
  void stopsLoadingRegionsAfterSteppingDown() {
    elect();
    pd.leadership.steppedDown();
    pd.loop.advance(Duration.ofSeconds(1));
    assertThat(pd.leadership.firstServing()).isNotDone();
    assertThat(pd.lead().leader.regions().size()).isEqualTo(REGIONS);
  }
}

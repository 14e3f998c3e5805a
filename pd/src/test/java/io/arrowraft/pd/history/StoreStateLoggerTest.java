package io.arrowraft.pd.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.pd.settings.PdSettings;
import io.arrowraft.pd.settings.ScheduleConfig;
import io.arrowraft.pd.store.StoreStatus;
import io.arrowraft.proto.metapb.Store;
import io.arrowraft.proto.metapb.StoreState;
import io.arrowraft.proto.pdpb.StoreStats;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the detection of store state changes for logging. */
class StoreStateLoggerTest {
  private final ScheduleConfig config = new ScheduleConfig(PdSettings.fixed());
  private final StoreStateLogger watch = new StoreStateLogger();

  @Test
  void reportsEachStateChangeOnceWhenHeartbeatsStop() {
    assertThat(watch.update(List.of(store(Duration.ZERO)), config))
        .containsExactly(new StoreStateLogger.Change(1, "", "Up"));
    assertThat(watch.update(List.of(store(Duration.ofSeconds(10))), config)).isEmpty();
    assertThat(watch.update(List.of(store(Duration.ofSeconds(21))), config))
        .containsExactly(new StoreStateLogger.Change(1, "Up", "Disconnected"));
    assertThat(watch.update(List.of(store(Duration.ofSeconds(22))), config)).isEmpty();
    assertThat(watch.update(List.of(store(Duration.ofMinutes(31))), config))
        .containsExactly(new StoreStateLogger.Change(1, "Disconnected", "Down"));
    assertThat(watch.update(List.of(store(Duration.ZERO)), config))
        .containsExactly(new StoreStateLogger.Change(1, "Down", "Up"));
  }

  @Test
  void reportsTombstoneAndForgetsRemovedStore() {
    watch.update(List.of(store(Duration.ZERO)), config);
    assertThat(watch.update(List.of(store(StoreState.Tombstone, Duration.ZERO)), config))
        .containsExactly(new StoreStateLogger.Change(1, "Up", "Tombstone"));
    assertThat(watch.update(List.of(), config)).isEmpty();
    assertThat(watch.update(List.of(store(Duration.ZERO)), config))
        .containsExactly(new StoreStateLogger.Change(1, "", "Up"));
  }

  private static StoreStatus store(Duration silence) {
    return store(StoreState.Up, silence);
  }

  private static StoreStatus store(StoreState state, Duration silence) {
    return new StoreStatus(
        Store.newBuilder().setId(1).setState(state).build(),
        StoreStats.getDefaultInstance(),
        silence,
        Duration.ofHours(1));
  }
}

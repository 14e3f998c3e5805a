package io.arrowraft.pd.rebuild;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.pd.state.PdCommand;
import io.arrowraft.pd.state.PdResult;
import io.arrowraft.pd.state.PdState;
import io.arrowraft.pd.state.StateCopies;
import io.arrowraft.pd.testing.LocalLog;
import io.arrowraft.pd.testing.ManualClockLoop;
import io.arrowraft.proto.metapb.Store;
import io.arrowraft.proto.pd.StateCopy;
import io.arrowraft.proto.pd.SyncRecoveryRecordRequest;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AllocationGateTest {
  private final ManualClockLoop loop = new ManualClockLoop();
  private final PdState state = new PdState();
  private final AllocationGate gate =
      new AllocationGate(state, new LocalLog(state, loop), loop, new Random(1));

  @BeforeEach
  void loadFirstGenerationWithThreeStores() {
    StateCopy.Builder copy = StateCopy.newBuilder();
    for (long id = 1; id <= 3; id++) {
      copy.addStores(Store.newBuilder().setId(id));
    }
    StateCopies.restore(copy.build(), 1, loop.wallMillis(), List.of(), List.of())
        .forEach(record -> state.load(record.key(), record.value()));
  }

  @Test
  void holdsTimestampLimitUntilMajorityOfStoresHasPersistedCeiling() {
    CompletableFuture<PdResult> extended = extend();
    long offered = sync(1, 1, 0, gate.token());
    sync(1, 1, offered, gate.token());
    assertThat(extended).isNotDone();
    sync(2, 1, offered, gate.token());
    assertThat(extended).isCompleted();
    assertThat(state.timestampLimit()).isLessThanOrEqualTo(offered);
  }

  @Test
  void acceptsOneStoreAfterWaitingForMajority() {
    CompletableFuture<PdResult> extended = extend();
    long offered = sync(1, 1, 0, gate.token());
    loop.advance(Duration.ofSeconds(4));
    sync(1, 1, offered, gate.token());
    assertThat(extended).isCompleted();
  }

  @Test
  void onlyRecentRequestOfKnownStoreInSameGenerationConfirmsLeader() {
    long outdated = gate.token();
    loop.advance(Duration.ofSeconds(11));
    sync(1, 1, 0, outdated);
    sync(1, 0, 0, gate.token());
    sync(9, 1, 0, gate.token());
    assertThat(gate.leads()).isFalse();
    sync(1, 1, 0, gate.token());
    assertThat(gate.leads()).isTrue();
  }

  @Test
  void failsHeldLimitWhenNoStoreResponds() {
    CompletableFuture<PdResult> extended = extend();
    loop.advance(Duration.ofSeconds(11));
    gate.tick();
    assertThat(extended).isCompletedExceptionally();
  }

  private CompletableFuture<PdResult> extend() {
    return gate.propose(new PdCommand.ExtendTimestampWindow(loop.wallMillis() + 3_000));
  }

  private long sync(long store, long generation, long ceiling, long token) {
    long offered =
        gate.onSync(
                SyncRecoveryRecordRequest.newBuilder()
                    .setStoreId(store)
                    .setGeneration(generation)
                    .setTimestampCeiling(ceiling)
                    .setToken(token)
                    .build())
            .orElseThrow();
    loop.advance(Duration.ofMillis(100));
    return offered;
  }
}

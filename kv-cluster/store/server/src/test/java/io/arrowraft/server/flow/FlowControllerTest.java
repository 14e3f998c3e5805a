package io.arrowraft.server.flow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.keys.Bytes;
import io.arrowraft.proto.errorpb.ServerIsBusy;
import io.arrowraft.runtime.Priority;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.storage.engine.EnginePressure;
import io.arrowraft.storage.txn.PessimisticGuard;
import io.arrowraft.storage.txn.Prewrite;
import io.arrowraft.storage.txn.PrewriteMutation;
import io.arrowraft.storage.txn.PrewriteMutation.Operation;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class FlowControllerTest {
  private static final EnginePressure SOME = new EnginePressure(28, 0, 0, false);
  private static final EnginePressure TOO_MUCH = new EnginePressure(0, 5, 0, false);

  private final Clock clock = new Clock();
  private final FlowController flow =
      new FlowController(FlowLimits.defaults(), clock, new SimpleMeterRegistry());

  @Test
  void admitsAllWritesWhenEngineIsIdle() {
    observe(EnginePressure.NONE);

    assertThat(flow.admit(100 << 20, true, 1, Priority.NORMAL)).isEqualTo(Admission.NOW);
    assertThat(flow.severity()).isZero();
  }

  @Test
  void rejectsOnlyWritesThatAddDataAboveHardLimit() {
    observe(TOO_MUCH);

    assertThat(flow.admit(100, true, 1, Priority.NORMAL))
        .isInstanceOfSatisfying(
            Admission.Busy.class,
            busy -> {
              ServerIsBusy reported = busy.error().error().getServerIsBusy();
              assertThat(reported.getReason())
                  .contains("the storage engine is overloaded", "full write buffers: 5");
              assertThat(reported.getBackoffMs()).isPositive();
            });
    assertThat(flow.admit(100, false, 1, Priority.NORMAL)).isEqualTo(Admission.NOW);

    observe(EnginePressure.NONE);
    assertThat(flow.admit(100, true, 1, Priority.NORMAL)).isEqualTo(Admission.NOW);
  }

  @Test
  void highPriorityWriteSkipsQueueButNotHardLimitOrFullDisk() {
    for (int i = 0; i < 40; i++) {
      finish(1_000, Duration.ofMillis(300));
      observe(SOME);
    }
    assertThat(flow.admit(1 << 20, true, 1, Priority.NORMAL)).isEqualTo(Admission.NOW);
    assertThat(flow.admit(1 << 20, true, 2_500, Priority.NORMAL))
        .isInstanceOf(Admission.Busy.class);
    assertThat(flow.admit(1 << 20, true, 1, Priority.LOW)).isInstanceOf(Admission.Busy.class);
    assertThat(flow.admit(1 << 20, true, 2_500, Priority.HIGH)).isEqualTo(Admission.NOW);

    observe(TOO_MUCH);
    assertThat(flow.admit(1, true, 1, Priority.HIGH)).isInstanceOf(Admission.Busy.class);
  }

  @Test
  void rateLimitDelaysAndThenRejectsOnlyLowPriorityData() {
    flow.reconfigure(FlowLimits.defaults().withLowPriorityBytesPerSecondMax(1_000_000));

    assertThat(flow.admit(80_000, true, 1, Priority.LOW)).isEqualTo(Admission.NOW);
    assertThat(flow.admit(80_000, true, 1, Priority.LOW))
        .isEqualTo(new Admission.Later(Duration.ofMillis(80)));
    assertThat(flow.admit(80_000, true, 1, Priority.LOW)).isInstanceOf(Admission.Busy.class);
    assertThat(flow.admit(80_000, false, 1, Priority.LOW)).isEqualTo(Admission.NOW);
    assertThat(flow.admit(80_000, true, 1, Priority.NORMAL)).isEqualTo(Admission.NOW);

    flow.reconfigure(FlowLimits.defaults());
    assertThat(flow.admit(80_000, true, 1, Priority.LOW)).isEqualTo(Admission.NOW);
  }

  @Test
  void rejectsLowPriorityWritesFirstWhenQueueOrEngineIsBehind() {
    finish(1_000, Duration.ofMillis(300));
    observe(SOME);

    assertThat(flow.admit(1, false, flow.queuedMax(), Priority.LOW))
        .isInstanceOf(Admission.Busy.class);
    assertThat(flow.admit(80_000, true, flow.queuedMax(), Priority.NORMAL))
        .isEqualTo(Admission.NOW);
    assertThat(flow.admit(1, true, 1, Priority.LOW)).isInstanceOf(Admission.Busy.class);
    assertThat(flow.admit(1, true, 1, Priority.NORMAL)).isInstanceOf(Admission.Later.class);
  }

  @Test
  void rejectsWritesWhenEngineIsStalled() {
    observe(new EnginePressure(0, 0, 0, true));

    assertThat(flow.admit(1, true, 1, Priority.NORMAL)).isInstanceOf(Admission.Busy.class);
  }

  @Test
  void throttlesWritesUnderRaftLogPressure() {
    clock.advance(Duration.ofMillis(250));
    flow.observe(EnginePressure.NONE, 0.8);
    assertThat(flow.severity()).isBetween(0.4, 0.6);
    clock.advance(Duration.ofMillis(250));
    flow.observe(EnginePressure.NONE, 1);
    assertThat(flow.admit(1, true, 1, Priority.NORMAL)).isInstanceOf(Admission.Busy.class);
  }

  @Test
  void reducesWriteRateBetweenSoftAndHardLimits() {
    // Establish a baseline throughput of 40 MB/s.
    for (int i = 0; i < 40; i++) {
      flow.admit(10_000_000, true, 1, Priority.NORMAL);
      observe(EnginePressure.NONE);
    }
    observe(SOME); // 28 level-0 files: halfway between the soft (20) and hard (36) limits.
    long half = admittedIn(Duration.ofSeconds(2));
    observe(new EnginePressure(34, 0, 0, false));
    long less = admittedIn(Duration.ofSeconds(2));

    assertThat(half).as("bytes in two seconds").isBetween(30_000_000L, 50_000_000L);
    assertThat(less).isLessThan(half / 2).isGreaterThan(0);
  }

  @Test
  void delaysThrottledWriteAndRejectsItIfDelayIsTooLong() {
    observe(SOME);
    // At the minimum rate of 1 MiB/s, each of these writes takes 50 ms.
    int piece = (1 << 20) / 20;
    assertThat(flow.admit(piece, true, 1, Priority.NORMAL)).isEqualTo(Admission.NOW);
    assertThat(flow.admit(piece, true, 2, Priority.NORMAL))
        .isEqualTo(new Admission.Later(Duration.ofNanos(49_999_237)));
    assertThat(flow.admit(piece, true, 3, Priority.NORMAL)).isInstanceOf(Admission.Later.class);
    assertThat(flow.admit(piece, true, 4, Priority.NORMAL))
        .isInstanceOfSatisfying(
            Admission.Busy.class,
            busy ->
                assertThat(busy.error().error().getServerIsBusy().getBackoffMs())
                    .isBetween(140L, 159L));
  }

  @Test
  void limitsQueueToWritesThatCanCompleteWithinMaxDelay() {
    assertThat(flow.admit(1, true, 9_999, Priority.NORMAL)).as("a burst").isEqualTo(Admission.NOW);

    for (int i = 0; i < 40; i++) {
      finish(1_000, Duration.ofMillis(300)); // 4,000 writes per second, all slow
      observe(EnginePressure.NONE);
    }
    assertThat(flow.queuedMax()).isBetween(720L, 800L);
    assertThat(flow.admit(1, true, 700, Priority.NORMAL)).isEqualTo(Admission.NOW);
    assertThat(flow.admit(1, true, 2_500, Priority.NORMAL))
        .isInstanceOfSatisfying(
            Admission.Busy.class,
            busy ->
                assertThat(busy.error())
                    .hasMessageContaining("more writes are queued than can complete within"));
    assertThat(flow.admit(1, false, 2_500, Priority.NORMAL)).isInstanceOf(Admission.Busy.class);

    finish(1, Duration.ofMillis(3)); // One fast write shows that the queue has drained.
    observe(EnginePressure.NONE);
    assertThat(flow.admit(1, true, 9_999, Priority.NORMAL)).isEqualTo(Admission.NOW);
  }

  /**
   * Guards against a feedback loop in which a lower queue limit reduces throughput, which lowers
   * the limit further.
   */
  @Test
  void doesNotKeepShrinkingQueueLimitWhenLatencyIsIndependentOfQueueLength() {
    for (int i = 0; i < 40; i++) {
      finish(1_000, Duration.ofMillis(300));
      observe(EnginePressure.NONE);
    }
    for (int i = 0; i < 16; i++) {
      long waiting = flow.queuedMax();
      assertThat(flow.admit(1, true, waiting + 1, Priority.NORMAL))
          .isInstanceOf(Admission.Busy.class);
      finish((int) (waiting / 2), Duration.ofMillis(500));
      observe(EnginePressure.NONE);
    }

    assertThat(flow.queuedMax()).isGreaterThan(600);
  }

  @Test
  void keepsMinimumQueueLimitOnSlowStore() {
    finish(1, Duration.ofSeconds(3));
    observe(EnginePressure.NONE);

    assertThat(flow.queuedMax()).isEqualTo(256);
    observe(EnginePressure.NONE);
    assertThat(flow.queuedMax()).as("queue limit when no write completes").isEqualTo(256);
  }

  @Test
  void limitsQueueWhenAllWritesMissTheirDeadlines() {
    flow.timedOut(Duration.ofSeconds(2).toNanos());
    observe(EnginePressure.NONE);

    assertThat(flow.admit(1, true, 200, Priority.NORMAL)).isEqualTo(Admission.NOW);
    assertThat(flow.admit(1, true, 300, Priority.NORMAL)).isInstanceOf(Admission.Busy.class);

    finish(1, Duration.ofMillis(3));
    observe(EnginePressure.NONE);
    assertThat(flow.admit(1, true, 300, Priority.NORMAL)).isEqualTo(Admission.NOW);
  }

  @Test
  void keepsQueueLimitWhenWriteWithTwoMillisecondTimeoutExpires() {
    finish(1, Duration.ofSeconds(3));
    flow.timedOut(Duration.ofMillis(2).toNanos());
    observe(EnginePressure.NONE);

    assertThat(flow.queuedMax()).isEqualTo(256);
  }

  @Test
  void rejectsDataBeforeDeletionsAndNeverTheCatalogAsTheDiskFills() {
    flow.observeSpace("low", SpaceClass.DATA);
    assertThat(space(Operation.DELETE, "t1", Operation.INSERT, "t2")).isEqualTo("low");
    assertThat(space(Operation.PUT, "m/arrowraft/job/1", Operation.PUT, "m/other"))
        .isEqualTo("low");
    assertThat(space(Operation.DELETE, "t1", Operation.LOCK, "t2")).isEmpty();
    assertThat(space(Operation.PUT, "m/arrowraft/binlog/1", Operation.DELETE, "t1")).isEmpty();

    flow.observeSpace("critical", SpaceClass.DELETION);
    assertThat(space(Operation.DELETE, "t1", Operation.LOCK, "t2")).isEqualTo("critical");
    assertThat(space(Operation.PUT, "m/arrowraft/job/1", Operation.DELETE, "m/arrowraft/table/a"))
        .isEmpty();

    flow.observeSpace("", SpaceClass.DATA);
    assertThat(space(Operation.PUT, "t1", Operation.PUT, "t2")).isEmpty();
  }

  private String space(Operation first, String firstKey, Operation second, String secondKey) {
    return flow.checkSpace(
        () -> SpaceClass.of(List.of(mutation(first, firstKey), mutation(second, secondKey))));
  }

  private static PrewriteMutation mutation(Operation operation, String key) {
    return new PrewriteMutation(
        operation,
        Bytes.ofUtf8(key),
        operation.hasValue() ? Bytes.EMPTY : null,
        Prewrite.Assertion.NONE,
        PessimisticGuard.NONE);
  }

  @Test
  void rejectsInvalidFlowLimits() {
    FlowLimits defaults = FlowLimits.defaults();

    assertThatThrownBy(() -> defaults.withLevel0Files(new FlowLimits.Bounds(20, 40)))
        .hasMessageContaining("must be below the engine's write stall thresholds");
    assertThatThrownBy(() -> new FlowLimits.Bounds(20, 20))
        .hasMessage("Thresholds must satisfy 0 <= soft < hard, but are 20, 20");
    assertThatThrownBy(() -> defaults.withQueue(Duration.ofMillis(100), 10))
        .hasMessageContaining("requires 0 <= delayMax < queueDelayMax");
  }

  private long admittedIn(Duration span) {
    long bytes = 0;
    for (long left = span.toMillis(); left > 0; left -= 10) {
      while (!(flow.admit(10_000, true, 1, Priority.NORMAL) instanceof Admission.Busy)) {
        bytes += 10_000;
      }
      clock.advance(Duration.ofMillis(10));
    }
    return bytes;
  }

  private void finish(int writes, Duration latency) {
    for (int i = 0; i < writes; i++) {
      flow.finished(latency.toNanos());
    }
  }

  private void observe(EnginePressure pressure) {
    clock.advance(Duration.ofMillis(250));
    flow.observe(pressure, 0);
  }

  private static final class Clock implements TimeSource {
    private long nanos = 1;

    void advance(Duration time) {
      nanos += time.toNanos();
    }

    @Override
    public long nanos() {
      return nanos;
    }

    @Override
    public long wallMillis() {
      return nanos / 1_000_000;
    }
  }
}

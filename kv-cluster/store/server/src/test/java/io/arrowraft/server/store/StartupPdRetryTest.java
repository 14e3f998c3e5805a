package io.arrowraft.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.pd.client.PdException;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.Timer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StartupPdRetryTest {
  private final FastForwardLoop time = new FastForwardLoop();

  @Test
  void restartedStoreRetriesLongerThanNewStore() {
    assertThat(waited(true)).isGreaterThanOrEqualTo(StartupPdRetry.TIMEOUT);
    assertThat(waited(false))
        .isBetween(StartupPdRetry.NEW_STORE_TIMEOUT, StartupPdRetry.TIMEOUT.dividedBy(2));
  }

  @Test
  void newStoreRetriesUntilPdResponds() {
    int[] attempts = {0};
    CompletableFuture<String> result =
        new StartupPdRetry(time, time, () -> false)
            .call(
                () ->
                    ++attempts[0] < 10 ? unreachable() : CompletableFuture.completedFuture("here"));
    assertThat(result).isCompletedWithValue("here");
  }

  @Test
  void doesNotRetryPermanentRejection() {
    CompletableFuture<String> result =
        new StartupPdRetry(time, time, () -> true)
            .call(
                () ->
                    CompletableFuture.failedFuture(
                        new PdException(PdException.Code.STORE_REMOVED, "store removed")));
    assertThat(result).isCompletedExceptionally();
    assertThat(time.nanos()).isZero();
  }

  private Duration waited(boolean hasRun) {
    long before = time.nanos();
    assertThat(new StartupPdRetry(time, time, () -> hasRun).call(StartupPdRetryTest::unreachable))
        .isCompletedExceptionally();
    return Duration.ofNanos(time.nanos() - before);
  }

  private static CompletableFuture<String> unreachable() {
    return CompletableFuture.failedFuture(
        new PdException(PdException.Code.UNREACHABLE, "simulated outage"));
  }

  /**
   * An event loop and clock that runs scheduled tasks immediately and advances the time by their
   * delay.
   */
  private static final class FastForwardLoop implements EventLoop, TimeSource {
    private long nanos;

    @Override
    public long nanos() {
      return nanos;
    }

    @Override
    public long wallMillis() {
      return nanos / 1_000_000;
    }

    @Override
    public String name() {
      return "passing";
    }

    @Override
    public void execute(Runnable task) {
      task.run();
    }

    @Override
    public Timer schedule(Duration delay, Runnable task) {
      nanos += delay.toNanos();
      task.run();
      return () -> {};
    }

    @Override
    public boolean inLoop() {
      return true;
    }
  }
}

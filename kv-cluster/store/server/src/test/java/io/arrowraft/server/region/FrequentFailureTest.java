package io.arrowraft.server.region;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class FrequentFailureTest {
  /**
   * Regression test: the I/O threads of a busy store spent much of their time filling in the stack
   * traces of wrapper exceptions.
   */
  @Test
  void futuresPropagateRegionErrorUnwrappedWithoutStackTrace() {
    RegionErrorException error = RegionErrors.serverIsBusy(BusyCause.QUEUE_FULL, "too many");
    AtomicReference<Throwable> seen = new AtomicReference<>();

    CompletableFuture.<Integer>failedFuture(error)
        .thenApply(result -> result + 1)
        .whenComplete((result, failure) -> seen.set(failure));

    assertThat(seen.get()).isSameAs(error);
    assertThat(error.getStackTrace()).isEmpty();
  }
}

package io.arrowraft.server.coprocessor;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.threads.ThreadLoopFactory;
import io.arrowraft.server.fakes.InMemoryRegions;
import io.arrowraft.server.fakes.TikvFixture;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.region.RegionErrorException;
import io.arrowraft.server.region.RegionSnapshot;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class FreshnessBoundTest {
  @Test
  void rejectsReadOnLaggingReplicaAndClosesLateSnapshot() {
    InMemoryRegions regions = new InMemoryRegions();
    CompletableFuture<RegionSnapshot> caughtUp = new CompletableFuture<>();
    try (ThreadLoopFactory loops =
        new ThreadLoopFactory("test", (where, why) -> caughtUp.completeExceptionally(why))) {
      assertThat(FreshnessBound.within(5, 1, loops.newLoop("timers"), caughtUp))
          .failsWithin(Duration.ofSeconds(30))
          .withThrowableThat()
          .havingCause()
          .isInstanceOfSatisfying(
              RegionErrorException.class,
              rejected -> assertThat(rejected.error().hasDataIsNotReady()).isTrue());

      RegionContext request =
          RegionContext.of(TikvFixture.context(), new Deadline(Long.MAX_VALUE / 4));
      caughtUp.complete(regions.snapshot(request).toCompletableFuture().join());
      assertThat(regions.openSnapshots()).isZero();
    }
  }
}

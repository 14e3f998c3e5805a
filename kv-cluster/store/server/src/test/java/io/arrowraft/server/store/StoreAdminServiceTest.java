package io.arrowraft.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.server.region.RegionErrors;
import io.arrowraft.server.region.UndeterminedResultException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StoreAdminServiceTest {
  /**
   * Regression test: a leader change during a consistency check used to be reported as a store
   * failure.
   */
  @Test
  void reportsConsistencyCheckInterruptedByLeaderChangeAsRetryable() {
    assertThat(errorAfter(new UndeterminedResultException(3, "write to region 3: outcome unknown")))
        .contains("Retry it", "write to region 3");
  }

  @Test
  void reportsRegionErrorInResponse() {
    assertThat(errorAfter(RegionErrors.regionNotFound(3))).isNotEmpty();
  }

  @Test
  void propagatesUnexpectedException() {
    assertThat(
            StoreAdminService.compared(
                CompletableFuture.failedFuture(new IllegalStateException("a bug"))))
        .isCompletedExceptionally();
  }

  private static String errorAfter(RuntimeException failure) {
    return StoreAdminService.compared(CompletableFuture.failedFuture(failure)).join().getError();
  }
}

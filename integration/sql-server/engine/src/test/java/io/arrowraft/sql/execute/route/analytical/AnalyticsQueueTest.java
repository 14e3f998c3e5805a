package io.arrowraft.sql.execute.route.analytical;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.sql.error.SqlException;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class AnalyticsQueueTest {
  private final AnalyticsQueue queue = new AnalyticsQueue(1, 2, new SimpleMeterRegistry());

  @Test
  void grantsSlotsInOrderOfArrival() {
    CompletableFuture<Void> first = queue.enter(false);
    CompletableFuture<Void> second = queue.enter(false);
    CompletableFuture<Void> third = queue.enter(false);
    assertThat(first).isCompleted();
    assertThat(second).isNotDone();

    queue.leave(first);
    assertThat(second).isCompleted();
    assertThat(third).isNotDone();

    queue.leave(second);
    queue.leave(third);
    assertThat(queue.running()).isZero();
  }

  @Test
  void fullQueueRejectsNewStatementsButNotThoseThatResume() {
    queue.enter(false);
    queue.enter(false);
    queue.enter(false);

    assertThatThrownBy(() -> queue.enter(false))
        .isInstanceOf(SqlException.class)
        .hasMessageContaining("sql.analytics.max-queued");
    assertThat(queue.enter(true)).isNotDone();
  }

  @Test
  void slotGrantedToCancelledStatementIsNotLost() {
    CompletableFuture<Void> first = queue.enter(false);
    CompletableFuture<Void> cancelled = queue.enter(false);
    CompletableFuture<Void> third = queue.enter(false);
    cancelled.cancel(false);

    queue.leave(first);
    queue.leave(cancelled);

    assertThat(third).isCompleted();
    assertThat(queue.running()).isEqualTo(1);
  }
}

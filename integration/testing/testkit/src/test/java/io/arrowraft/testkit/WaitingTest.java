package io.arrowraft.testkit;

import static io.arrowraft.testkit.Waiting.await;
import static io.arrowraft.testkit.Waiting.awaitCondition;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Optional;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Test;

class WaitingTest {
  @Test
  void evaluatesConditionOnCallingThread() {
    assertThat(await("any thread").until(Thread::currentThread, thread -> true))
        .isSameAs(Thread.currentThread());
  }

  @Test
  void timeoutReportsDescriptionAndLastReason() {
    assertThatThrownBy(
            () ->
                awaitCondition(
                    "a leader", Duration.ofMillis(100), () -> Optional.of("33% of votes")))
        .isInstanceOf(ConditionTimeoutException.class)
        .hasMessageContainingAll("a leader", "33% of votes");
  }
}

package io.arrowraft.kv.retry;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.client.error.LockConflictException;
import io.arrowraft.client.error.RoutingException;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.kv.fake.FakeCluster;
import io.arrowraft.kv.fake.VirtualWorld;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class BackoffTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final VirtualWorld world = new VirtualWorld();
  private final Backoff backoff =
      new Retries(
              world.environment(),
              world.newLoop("client"),
              ClientOptions.of(FakeCluster.PD_ADDRESS))
          .within(TIMEOUT);

  private void pause(BackoffKind kind) {
    world.await(backoff.pause(kind, "reason"));
  }

  @Test
  void reportsTheLockIfTheDeadlineInterruptsTheRequestAfterALockWait() {
    pause(BackoffKind.LOCK);
    world.advance(TIMEOUT);

    assertThatThrownBy(() -> pause(BackoffKind.STORE_UNREACHABLE))
        .isInstanceOf(LockConflictException.class);
  }

  @Test
  void reportsAStoreThatFailedRepeatedlyAfterALockWait() {
    pause(BackoffKind.LOCK);
    pause(BackoffKind.STORE_UNREACHABLE);
    world.advance(TIMEOUT);

    assertThatThrownBy(() -> pause(BackoffKind.STORE_UNREACHABLE))
        .isInstanceOf(RoutingException.class);
  }
}

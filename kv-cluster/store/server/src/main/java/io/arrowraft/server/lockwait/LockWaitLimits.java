package io.arrowraft.server.lockwait;

import io.arrowraft.config.Configuration;
import io.arrowraft.runtime.Durations;
import io.arrowraft.server.settings.ServerSettings;
import io.arrowraft.server.settings.StoreSettings;
import java.time.Duration;
import java.util.Objects;

/**
 * Limits on pessimistic locks and the waits for them.
 *
 * @param waitMax maximum wait time, which is also the default if the request specifies none;
 *     clients retry after it
 * @param waitersMax maximum number of waiting requests per store
 * @param inMemoryBytesMax maximum size of the locks that are not replicated; 0 to replicate all
 */
public record LockWaitLimits(Duration waitMax, int waitersMax, long inMemoryBytesMax) {
  public LockWaitLimits {
    Objects.requireNonNull(waitMax, "waitMax");
    if (waitMax.isNegative() || waitMax.isZero() || waitersMax < 1) {
      throw new IllegalArgumentException(
          "Lock wait limits must be positive: waitMax="
              + Durations.format(waitMax)
              + ", waitersMax="
              + waitersMax);
    }
  }

  /** Returns the defaults, which do not depend on the machine. */
  public static LockWaitLimits defaults() {
    return from(StoreSettings.fixed());
  }

  public static LockWaitLimits from(Configuration settings) {
    return new LockWaitLimits(
        settings.get(ServerSettings.LOCK_WAIT_TIMEOUT),
        settings.get(ServerSettings.LOCK_WAITERS),
        settings.get(ServerSettings.IN_MEMORY_LOCKS));
  }
}

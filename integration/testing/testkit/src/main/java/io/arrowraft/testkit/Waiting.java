package io.arrowraft.testkit;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Awaitility with this project's defaults.
 *
 * <pre>{@code
 * await("the index to be built").until(() -> table.indexes().size() == 2);
 * await("the new row").untilAsserted(() -> assertThat(replica.rows()).contains("7"));
 * }</pre>
 *
 * <p>A condition is first evaluated without delay. It runs on the calling thread, so it may use
 * objects that are not thread-safe, such as an SQL session. Uncaught exceptions of other threads do
 * not fail the wait, because tests share their JVM.
 */
public final class Waiting {
  private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  /**
   * For conditions that send requests or read files, and so compete with the cluster for CPU time.
   */
  private static final Duration REMOTE_POLL_INTERVAL = Duration.ofMillis(50);

  private Waiting() {}

  /** Returns a wait of at most one minute. The description appears in the timeout's message. */
  public static ConditionFactory await(String description) {
    return await(description, DEFAULT_TIMEOUT);
  }

  /** Returns a wait that polls every 5 ms. */
  public static ConditionFactory await(String description, Duration timeout) {
    return Awaitility.await(description)
        .atMost(timeout)
        .pollDelay(Duration.ZERO)
        .pollInterval(POLL_INTERVAL)
        .pollInSameThread()
        .dontCatchUncaughtExceptions();
  }

  /**
   * Waits for a condition of a cluster or another process, polling every 50 ms. In contrast to
   * {@code untilAsserted}, a failed assertion in the condition fails the wait immediately.
   *
   * @param unmetReason returns empty if the condition holds, and otherwise the reason why it does
   *     not
   * @throws ConditionTimeoutException with the last reason, if the condition does not hold in time
   */
  public static void awaitCondition(
      String description, Duration timeout, Supplier<Optional<String>> unmetReason) {
    await(description, timeout)
        .pollInterval(REMOTE_POLL_INTERVAL)
        .until(unmetReason::get, Optional::isEmpty);
  }
}

package io.arrowraft.e2e.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.e2e.load.FaultLoad;
import io.arrowraft.testkit.DelayProxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Delays the traffic into one of three stores, but not the traffic from it. With this one-way
 * latency, a leader on that store receives its followers' responses late, and a follower responds
 * late.
 */
@Tag("nightly")
class DelayLongIT {
  /** All of 127.0.0.0/8 is loopback. */
  private static final String DELAYED_HOST = "127.0.0.2";

  private static final int MIN_DELAY_MILLIS = 5;
  private static final int MAX_DELAY_MILLIS = 200;
  private static final Duration RUN_TIME = Duration.ofSeconds(60);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /**
   * Time for operators that the placement driver created before scheduling was disabled to finish.
   */
  private static final Duration OPERATOR_DRAIN_TIME = Duration.ofSeconds(10);

  @TempDir private Path data;

  @Test
  void inboundDelayCausesNoReorderingOrElections() throws Exception {
    FaultCluster cluster =
        FaultCluster.start(data, 2, FaultCluster.Options.of(Optional.empty(), 3));
    try (DelayProxy proxy = DelayProxy.start(DELAYED_HOST, cluster.nextStorePort(), 17)) {
      cluster.addStoreAdvertising(DELAYED_HOST);
      try (FaultSession session = FaultSession.of(cluster)) {
        session.runWithFault(
            new FaultLoad.WorkerCounts("delay", 2, 2, 4),
            load -> {
              session.disableLeaderBalancing();
              FaultSession.repeatFor(OPERATOR_DRAIN_TIME, () -> {});
              double before = session.elections();
              proxy.delay(MIN_DELAY_MILLIS, MAX_DELAY_MILLIS);
              FaultSession.repeatFor(RUN_TIME, () -> {});
              FaultSession.awaitProgress(
                  load, "writes while one store's input is delayed", TIMEOUT);
              double after = session.elections();
              System.out.printf(
                  "elections in %s with one store's input delayed by %d to %d ms: %.0f%n",
                  RUN_TIME, MIN_DELAY_MILLIS, MAX_DELAY_MILLIS, after - before);
              assertThat(after - before).isZero();
              proxy.delay(0, 0);
            });
      }
    }
  }
}

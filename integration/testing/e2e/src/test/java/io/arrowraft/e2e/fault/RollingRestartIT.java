package io.arrowraft.e2e.fault;

import static io.arrowraft.testkit.Waiting.awaitCondition;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.e2e.load.NoRetryWorkload;
import io.arrowraft.e2e.load.StoreInspector;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Gracefully stops and restarts each store in turn, under load. */
class RollingRestartIT {
  private static final int CALLERS = 64;
  private static final int CLIENTS = 8;
  private static final int STORES = 3;
  private static final int REGIONS = 8;
  private static final int OPERATIONS_AROUND = 2_000;
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  @TempDir private Path data;

  @Test
  @Tag("nightly")
  void rollingRestartCausesNoClientErrors() throws Exception {
    try (FaultSession session =
        FaultSession.start(data, FaultCluster.Options.of(Optional.empty(), STORES))) {
      NoRetryWorkload.split(session.client(), "roll", CALLERS, REGIONS);
      List<AsyncClient> clients = new ArrayList<>();
      try {
        for (int i = 0; i < CLIENTS; i++) {
          clients.add(session.cluster().connect());
        }
        roll(session, clients);
      } finally {
        clients.forEach(AsyncClient::close);
      }
    }
  }

  private static void roll(FaultSession session, List<AsyncClient> clients) {
    NoRetryWorkload load = new NoRetryWorkload("roll", clients, CALLERS);
    try (load) {
      load.start();
      awaitOperations(load);
      for (ServerNode store : session.cluster().stores()) {
        assertThat(store.terminate()).as("exit code of %s", store.name()).isZero();
        store.start().awaitReady();
        awaitCaughtUp(session, store);
        awaitOperations(load);
      }
    }
    System.out.printf(
        "rolling restart under load from %d callers: %s%n", CALLERS, load.latencies().describe());
    assertThat(load.failures()).isEmpty();
  }

  /**
   * Waits until the store has caught up on all regions, as an operator would before restarting the
   * next one.
   */
  private static void awaitCaughtUp(FaultSession session, ServerNode store) {
    StoreInspector inspector = session.inspector();
    List<String> addresses = session.cluster().stores().stream().map(ServerNode::address).toList();
    Map<Long, Long> goal = inspector.newestApplied(addresses);
    awaitCondition(
        store.name() + " to catch up", TIMEOUT, () -> inspector.lagOf(store.address(), goal));
  }

  private static void awaitOperations(NoRetryWorkload load) {
    int goal = load.latencies().count() + OPERATIONS_AROUND;
    awaitCondition(
        OPERATIONS_AROUND + " operations",
        TIMEOUT,
        () ->
            load.failures().isEmpty() && load.latencies().count() < goal
                ? Optional.of(load.latencies().describe())
                : Optional.empty());
  }
}

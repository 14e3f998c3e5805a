package io.arrowraft.e2e.fault;

import static io.arrowraft.testkit.Waiting.awaitCondition;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.e2e.load.FaultLoad;
import io.arrowraft.e2e.load.TimestampLoad;
import io.arrowraft.keys.Bytes;
import io.arrowraft.pd.client.PdRegion;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills or pauses the leader of a three-member placement driver under write load. A paused leader
 * resumes while it still considers itself the leader.
 */
@Tag("nightly")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PdLongIT {
  private static final int ROUNDS = 3;

  /**
   * Longest allowed pause in timestamp allocation, which may stop only for the duration of an
   * election.
   */
  private static final Duration GAP_MAX = Duration.ofSeconds(10);

  /**
   * Maximum time for a new placement driver leader to know all regions and their leaders. It must
   * not wait for the region heartbeat interval (correctness rule 53).
   */
  private static final Duration ROUTING_MAX = Duration.ofSeconds(5);

  private static final Duration PAUSE_TIME = Duration.ofSeconds(10);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int REGIONS_MAX = 1_000;

  private FaultSession session;

  /** An action on the leading member. */
  private interface MemberAction {
    void apply(ServerNode leader);
  }

  @BeforeAll
  void start(@TempDir Path data) throws Exception {
    session =
        FaultSession.start(data, FaultCluster.Options.of(Optional.empty(), 3).withPdMembers(3));
  }

  @AfterAll
  void stop() {
    if (session != null) {
      session.close();
    }
  }

  @Test
  void timestampsAndRoutingRecoverAfterLeaderIsKilled() throws Exception {
    for (int round = 0; round < ROUNDS; round++) {
      runLeaderFault(
          "pd-leader-killed-" + round, ServerNode::kill, member -> member.start().awaitReady());
    }
  }

  @Test
  void timestampsNeverGoBackWhenAPausedLeaderReturns() throws Exception {
    for (int round = 0; round < ROUNDS; round++) {
      runLeaderFault(
          "pd-leader-paused-" + round,
          ServerNode::pause,
          member -> {
            FaultSession.repeatFor(PAUSE_TIME, () -> {});
            member.resume();
            FaultSession.repeatFor(Duration.ofSeconds(2), () -> {});
          });
    }
  }

  private void runLeaderFault(String name, MemberAction fault, MemberAction recovery)
      throws Exception {
    session.runWithFault(
        new FaultLoad.WorkerCounts(name, 2, 2, 2),
        load -> {
          List<Long> regions = regionIds(session.client());
          ServerNode leader = session.leadingPd();
          try (AsyncClient other = session.cluster().connect();
              TimestampLoad timestamps = new TimestampLoad(List.of(session.client(), other))) {
            timestamps.start();
            long struck = System.nanoTime();
            fault.apply(leader);
            try {
              awaitCondition("timestamps from the new leader", TIMEOUT, timestamps::stuck);
              Duration silent = Duration.ofNanos(System.nanoTime() - struck);
              Duration routed = awaitRouting(regions);
              FaultSession.awaitProgress(load, "writes under the new leader", TIMEOUT);
              System.out.printf(
                  "%s: timestamps again after %s, routing complete %s later%n",
                  name, silent, routed);
              assertThat(routed).isLessThan(ROUTING_MAX);
            } finally {
              recovery.apply(leader);
            }
            timestamps.close();
            System.out.printf("%s: %s%n", name, timestamps.describe());
            assertThat(timestamps.violations()).isEmpty();
            assertThat(timestamps.longestGap()).isLessThan(GAP_MAX);
          }
        });
  }

  /**
   * Measures how long a new client, with an empty cache, needs to find every region and its leader.
   */
  private Duration awaitRouting(List<Long> regions) {
    long begin = System.nanoTime();
    try (AsyncClient newClient = session.cluster().connect()) {
      awaitCondition("complete routing", TIMEOUT, () -> unrouted(newClient, regions));
    }
    return Duration.ofNanos(System.nanoTime() - begin);
  }

  private static Optional<String> unrouted(AsyncClient client, List<Long> regions) {
    List<PdRegion> found = scan(client);
    List<Long> ids = found.stream().map(PdRegion::id).toList();
    if (!ids.containsAll(regions)) {
      return Optional.of("expected regions " + regions + " but found only " + ids);
    }
    return found.stream()
        .filter(region -> region.leader().isEmpty())
        .map(region -> "region " + region.id() + " has no known leader")
        .findFirst();
  }

  private static List<Long> regionIds(AsyncClient client) {
    return scan(client).stream().map(PdRegion::id).toList();
  }

  private static List<PdRegion> scan(AsyncClient client) {
    return client.await(client.placement().scanRegions(Bytes.EMPTY, Bytes.EMPTY, REGIONS_MAX));
  }
}

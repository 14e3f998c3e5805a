package io.arrowraft.simulation.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.simulation.fault.FaultKind;
import io.arrowraft.simulation.fault.FaultOptions;
import io.arrowraft.simulation.fault.FaultSchedule;
import io.arrowraft.simulation.workload.BurstRateLimiter;
import io.arrowraft.simulation.workload.OperationLog;
import io.arrowraft.simulation.workload.Pace;
import io.arrowraft.simulation.workload.TimestampWorkload;
import io.arrowraft.simulation.workload.Workload;
import io.arrowraft.simulation.workload.admin.MemberWorkload;
import io.arrowraft.simulation.world.SimulatedWorld;
import io.arrowraft.simulation.world.WorldOptions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests placement driver membership changes under fault injection. */
class PlacementMembersIT {
  private static final List<FaultKind> KINDS =
      List.of(
          FaultKind.CRASH_PLACEMENT,
          FaultKind.CRASH_EVERYTHING,
          FaultKind.RESTART_PLACEMENT,
          FaultKind.PAUSE_PLACEMENT,
          FaultKind.SEPARATE_PLACEMENT,
          FaultKind.STALL_WORKER,
          FaultKind.SKEW_WALL,
          FaultKind.CUT_LINK);

  @Test
  void groupSurvivesReplacingMembersOneAtATime() {
    int replaced = 0;
    for (long seed = 1; seed <= 10; seed++) {
      replaced += run(seed, seed % 3 == 0 ? 5 : 3);
    }
    assertThat(replaced).isGreaterThan(20);
  }

  private static int run(long seed, int members) {
    SimulatedWorld world = new SimulatedWorld(seed, WorldOptions.rough());
    SimulatedCluster cluster =
        new SimulatedCluster(world, ClusterOptions.defaults().withStores(0).withMembers(members));
    TimestampWorkload timestamps = new TimestampWorkload();
    MemberWorkload changes = new MemberWorkload(cluster.desk(), cluster.members());
    OperationLog log = new OperationLog(world::nowNanos);
    BurstRateLimiter tides =
        new BurstRateLimiter(Pace.steady(Duration.ofMillis(100)), world::nowNanos);
    cluster.clients().forEach(client -> client.work(List.of(timestamps, changes), tides, log));
    FaultSchedule faults =
        new FaultSchedule(cluster, FaultOptions.of(KINDS), world.newGenerator("faults"));
    faults.start();
    world.runFor(Duration.ofSeconds(40));
    faults.stop();
    cluster.clients().forEach(SimulatedClientMachine::stopWork);
    for (Workload workload : List.of(changes, timestamps)) {
      assertThat(stabilizes(world, cluster, workload)).as(workload.name() + " of " + seed).isTrue();
      assertThat(workload.check()).as("seed " + seed).isEmpty();
    }
    assertThat(world.faults()).as("seed " + seed).isEmpty();
    assertThat(cluster.replication().check()).as("seed " + seed).isEmpty();
    assertThat(log.untyped()).as("seed " + seed).isEmpty();
    return changes.replaced();
  }

  /** Returns whether the workload's final verification succeeds within a minute. */
  private static boolean stabilizes(
      SimulatedWorld world, SimulatedCluster cluster, Workload workload) {
    for (int i = 0; i < 120; i++) {
      CompletableFuture<Void> reading = workload.stabilize(cluster.clients().get(0).client());
      world.runFor(Duration.ofMillis(500));
      if (reading.isDone() && !reading.isCompletedExceptionally()) {
        return true;
      }
    }
    return false;
  }
}

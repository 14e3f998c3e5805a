package io.arrowraft.simulation.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.kv.txn.ClusterTime;
import io.arrowraft.pd.rebuild.ClusterSurvey;
import io.arrowraft.pd.rebuild.RebuildPlan;
import io.arrowraft.pd.state.PdState;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.simulation.fault.FaultKind;
import io.arrowraft.simulation.fault.FaultOptions;
import io.arrowraft.simulation.fault.FaultSchedule;
import io.arrowraft.simulation.workload.BankWorkload;
import io.arrowraft.simulation.workload.BurstRateLimiter;
import io.arrowraft.simulation.workload.OperationLog;
import io.arrowraft.simulation.workload.Pace;
import io.arrowraft.simulation.workload.TimestampWorkload;
import io.arrowraft.simulation.workload.Workload;
import io.arrowraft.simulation.workload.admin.SplitWorkload;
import io.arrowraft.simulation.world.SimulatedWorld;
import io.arrowraft.simulation.world.WorldOptions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rebuilds the placement driver under load, with faults and clock jumps (correctness rule 65). */
class PdRecoveryIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(120);
  private static final List<FaultKind> FAULTS =
      List.of(FaultKind.CRASH_STORE, FaultKind.CRASH_PLACEMENT, FaultKind.CUT_LINK);

  private final List<Workload> workloads =
      List.of(new TimestampWorkload(), new BankWorkload(8), new SplitWorkload(6));
  private SimulatedWorld world;
  private SimulatedCluster cluster;
  private OperationLog log;
  private RandomGenerator random;

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void rebuildsFromStoresAboveAllIdsAndTimestamps(long seed) {
    start(seed, 1);
    recoverFromStores(seed % 2 == 0);
    verify();
  }

  @Test
  void oldMajorityIssuesNoTimestampsAfterRecoveryFromOneMember() {
    recoverFromMember(3);
  }

  @ParameterizedTest
  @Tag("nightly")
  @ValueSource(longs = {11, 12, 13, 14, 15, 16})
  void recoversWithFurtherSeedsAndRepeatedly(long seed) {
    if (seed % 3 == 0) {
      recoverFromMember(seed);
      return;
    }
    start(seed, 1);
    recoverFromStores(random.nextBoolean());
    recoverFromStores(random.nextBoolean());
    verify();
  }

  private void recoverFromStores(boolean storesRestart) {
    // The old placement driver's clock was far ahead, and its last timestamp reached no store.
    member(0).node().skewWall(Duration.ofHours(random.nextInt(1, 100)));
    world.runFor(Duration.ofMillis(random.nextInt(6_000)));
    retry(() -> workloads.get(0).readAll(client()));
    long id = retry(() -> client().placement().allocateId());
    member(0).crash(true);
    member(0).node().skewWall(Duration.ZERO);
    Set<Long> missing = new TreeSet<>();
    if (storesRestart) {
      cluster.stores().forEach(store -> store.crash(true));
      cluster.stores().forEach(SimulatedMachine::start);
    } else {
      store(2).crash(true);
      world.runFor(Duration.ofSeconds(11));
      assertThatThrownBy(() -> await(plan(Optional.empty(), missing)))
          .hasMessageContaining("No response from store " + store(2).storeId());
      missing.add(store(2).storeId());
    }
    rebuild(Optional.empty(), missing);
    assertThat(retry(() -> client().placement().allocateId())).isGreaterThan(id);
    retry(() -> workloads.get(0).readAll(client()));
    long now = world.wallMillis();
    assertThatThrownBy(() -> await(new ClusterTime(client().transactions()).timestampAt(now)))
        .hasMessageContaining("run ahead of its clock");
    if (!storesRestart) {
      store(2).start();
    }
    world.runFor(Duration.ofSeconds(5));
  }

  private void recoverFromMember(long seed) {
    start(seed, 3);
    // The survivor misses a clock jump.
    member(0).crash(true);
    member(1).node().skewWall(Duration.ofHours(5));
    member(2).node().skewWall(Duration.ofHours(5));
    world.runFor(Duration.ofSeconds(8));
    retry(() -> workloads.get(0).readAll(client()));
    member(1).crash(true);
    member(2).crash(true);
    rebuild(Optional.of(member(0).storedState()), Set.of());
    verify();

    // While the new member is down, the stores and clients find the old majority.
    member(0).crash(false);
    member(1).start();
    member(2).start();
    CompletableFuture<?> timestamp = client().timestamp();
    world.runFor(Duration.ofSeconds(30));
    assertThat(timestamp).isCompletedExceptionally();
    member(0).start();
    world.runFor(Duration.ofSeconds(15));
    verify();
    for (int old = 1; old <= 2; old++) {
      member(old).crash(false);
      member(old).start();
    }
    world.runFor(Duration.ofSeconds(1));
    assertThat(world.faults()).hasSize(2).allMatch(f -> f.contains("replaced by a recovery"));
  }

  private void start(long seed, int members) {
    world = new SimulatedWorld(seed, WorldOptions.calm());
    random = world.newGenerator("recovery");
    cluster = new SimulatedCluster(world, ClusterOptions.defaults().withMembers(members));
    log = new OperationLog(world::nowNanos);
    workloads.forEach(workload -> retry(() -> workload.prepare(client())));
    BurstRateLimiter pace =
        new BurstRateLimiter(Pace.steady(Duration.ofSeconds(1)), world::nowNanos);
    cluster.clients().forEach(client -> client.work(workloads, pace, log));
    world.runFor(Duration.ofSeconds(5));
    FaultSchedule faults =
        new FaultSchedule(cluster, FaultOptions.of(FAULTS), world.newGenerator("faults"));
    faults.start();
    world.runFor(Duration.ofSeconds(8));
    faults.stop();
    world.runFor(Duration.ofSeconds(8));
    assertThatThrownBy(() -> await(plan(Optional.empty(), Set.of())))
        .hasMessageContaining("needs no recovery");
  }

  private void rebuild(Optional<PdState> survivor, Set<Long> missing) {
    RebuildPlan plan = retry(() -> plan(survivor, missing));
    member(0).startRebuilt(plan, await(plan.fence(rpc())));
  }

  private CompletableFuture<RebuildPlan> plan(Optional<PdState> survivor, Set<Long> missing) {
    return ClusterSurvey.take(rpc(), List.of(store(0).address()), survivor)
        .thenApply(survey -> RebuildPlan.of(survey, missing, 0, Instant.EPOCH));
  }

  private void verify() {
    for (Workload workload : workloads) {
      retry(() -> workload.operate(client(), random));
      retry(() -> workload.readAll(client()));
      assertThat(workload.check()).isEmpty();
    }
    assertThat(log.untyped()).isEmpty();
    assertThat(cluster.replication().check()).isEmpty();
    assertThat(world.faults()).isEmpty();
  }

  private <T> T retry(Supplier<CompletableFuture<T>> operation) {
    long deadline = world.nowNanos() + TIMEOUT.toNanos();
    while (true) {
      CompletableFuture<T> attempt = operation.get();
      world.runUntil(attempt::isDone, TIMEOUT);
      if (!attempt.isCompletedExceptionally() || world.nowNanos() > deadline) {
        return await(attempt);
      }
      world.runFor(Duration.ofSeconds(1));
    }
  }

  private <T> T await(CompletableFuture<T> result) {
    assertThat(world.runUntil(result::isDone, TIMEOUT)).isTrue();
    return result.join();
  }

  private RpcClient rpc() {
    return world.network().client(cluster.clients().get(0).node());
  }

  private AsyncClient client() {
    return cluster.clients().get(0).client();
  }

  private SimulatedPlacement member(int index) {
    return (SimulatedPlacement) cluster.placement().get(index);
  }

  private SimulatedStore store(int index) {
    return (SimulatedStore) cluster.stores().get(index);
  }
}

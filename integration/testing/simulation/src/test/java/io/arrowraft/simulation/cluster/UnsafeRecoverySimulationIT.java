package io.arrowraft.simulation.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests unsafe recovery in the simulator (correctness rule 66). */
class UnsafeRecoverySimulationIT {
  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void servesAllRangesAndKeepsSurvivingWrites(long seed) {
    StoreLoss.runSeed(seed);
  }

  static LongStream manySeeds() {
    long first = Long.getLong("recovery.firstSeed", 3);
    return LongStream.range(first, first + Long.getLong("recovery.seeds", 200));
  }

  @Tag("nightly")
  @ParameterizedTest
  @MethodSource("manySeeds")
  void recoversWithManySeeds(long seed) {
    StoreLoss.runSeed(seed);
  }

  @Test
  void changesNothingWhileFailedStoreRunsOrAnotherStoreIsUnreachable() {
    StoreLoss run = new StoreLoss(3, 1, 3);
    SimulatedStore second = run.stores.get(1);
    SimulatedStore third = run.stores.get(2);
    List<Long> both = List.of(second.storeId(), third.storeId());
    assertThat(run.request(both, false)).contains("it sent a heartbeat");
    assertThat(run.request(List.of(999L), false)).contains("Store 999 does not exist");

    second.crash(false);
    third.crash(false);
    run.world.runFor(Duration.ofSeconds(10));
    assertThat(run.request(List.of(second.storeId()), false))
        .contains("Store " + third.storeId(), "cannot take part");
    assertThat(run.request(both, true)).contains("\"store_id\":" + run.stores.get(0).storeId());

    second.start();
    third.start();
    run.awaitReplicas();
    assertThat(List.of(second.storeId(), third.storeId())).isEqualTo(both);
    assertThat(run.lastRecovery()).isZero();
  }

  @Test
  void reportsAndRecreatesRangeWithoutSurvivingReplica() {
    StoreLoss run = new StoreLoss(6, 1, 4);
    List<SimulatedStore> holders = run.holders();
    run.lose(holders);
    assertThat(run.recover(0)).contains("\"loss\":\"all_data\"");
    assertThat(run.recover(0))
        .as("a repeated recovery")
        .contains("\"loss\":\"all_data\"")
        .doesNotContain("Rebuilding");
    run.check();
  }

  @Test
  void rebuiltPlacementDriverKnowsTheRecoveryAndRejectsTheFailedStores() {
    StoreLoss run = new StoreLoss(3, 1, 3);
    run.lose(run.stores.subList(1, 3));
    run.losePlacementDriverDuringRecovery();
    assertThat(run.lastRecovery()).isPositive();
    run.check();
  }

  @Test
  void recoversFromColumnarLearnerAlone() {
    StoreLoss run = new StoreLoss(6, 1, 4);
    List<SimulatedStore> voters = run.holders();
    long learner =
        run.stores.stream().filter(s -> !voters.contains(s)).findFirst().orElseThrow().storeId();
    run.send("POST", "/store/" + learner + "/label", "{\"engine\":\"columnar\"}");
    run.send(
        "POST",
        "/config/rule",
        """
        {"group_id":"columnar","id":"all","role":"learner","count":1,
         "label_constraints":[{"key":"engine","op":"in","values":["columnar"]}]}""");
    run.world.runFor(Duration.ofSeconds(10));
    assertThat(run.holders()).hasSize(4);
    run.startLoad();
    run.world.runFor(Duration.ofSeconds(3));
    run.lose(voters);
    assertThat(run.recover(0)).contains("\"store_id\":" + learner).doesNotContain("all_data");
    run.send("DELETE", "/config/rule/columnar/all", "");
    run.check();
    run.world.runFor(Duration.ofSeconds(10));
    assertThat(run.holders()).isEqualTo(voters);
  }
}

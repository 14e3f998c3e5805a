package io.arrowraft.server.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.server.peer.CrashScenario;
import io.arrowraft.server.state.RegionRecords;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests recovery from a power loss after each write made while a snapshot is installed. */
class SnapshotCrashTest {
  private static class Install extends CrashScenario {
    public long before;

    @Override
    public void prepare() {
      put(1, "old", 3);
      cluster.awaitReplicasEqual(1);
      victim = cluster.followersOf(1).get(0);
      cluster.isolate(victim);
      put(1, "k", 120);
      cluster.world.run(SECOND.multipliedBy(5));
      before = RegionRecords.applyState(victim.engine, 1).orElseThrow().getAppliedIndex();
    }

    @Override
    public void begin() {
      cluster.heal();
    }

    @Override
    public boolean isOver() {
      return isCaughtUp(1)
          && applied() > before
          && phase(1) == RegionPhase.NORMAL
          && (restarted || log(1).orElseThrow().lastIndex() >= applied());
    }

    public long applied() {
      return RegionRecords.applyState(victim.engine, 1)
          .map(state -> state.getAppliedIndex())
          .orElse(0L);
    }

    @Override
    public String row() {
      if (phase(1) == RegionPhase.APPLYING) {
        return "APPLYING";
      }
      if (applied() <= before) {
        return cluster.hasChunks(victim) ? "chunks, state unchanged" : "nothing yet";
      }
      return log(1).orElseThrow().lastIndex() < applied()
          ? "NORMAL, outside of the log"
          : "both agree";
    }

    @Override
    public void check() {
      assertThat(cluster.hasChunks(victim)).isFalse();
      cluster.awaitReplicasEqual(1);
      cluster.mustPut(1, "after", "v");
      cluster.awaitReplicasEqual(1);
    }
  }

  @Test
  void recoversFromCrashAtAnyPointOfInstallation() {
    assertThat(CrashScenario.crashAfterEachWrite(Install::new))
        .containsExactlyInAnyOrder(
            "nothing yet",
            "chunks, state unchanged",
            "APPLYING",
            "NORMAL, outside of the log",
            "both agree");
  }

  /** The power fails a second time while startup is completing the interrupted installation. */
  @Test
  void recoversFromSecondCrashDuringStartupInstallation() {
    int again = 0;
    boolean cut = true;
    while (cut) {
      Install scenario = new Install();
      scenario.prepare();
      scenario.begin();
      scenario.cluster.world.until(
          "the installation",
          CrashScenario.TIMEOUT,
          () -> scenario.phase(1) == RegionPhase.APPLYING);
      scenario.cluster.crash(scenario.victim, new CrashScenario.AllOrNothingRandom(true));
      scenario.restarted = true;

      scenario.cluster.startWithPowerLossAfter(scenario.victim, ++again);
      scenario.cluster.world.until(
          "completion or the second power loss",
          CrashScenario.TIMEOUT,
          () -> scenario.victim.power.isLost() || scenario.isOver());
      cut = scenario.victim.power.isLost();
      if (cut) {
        scenario.cluster.crash(
            scenario.victim, new CrashScenario.AllOrNothingRandom(again % 2 == 0));
        assertThat(scenario.row()).isIn("APPLYING", "NORMAL, outside of the log", "both agree");
        scenario.cluster.start(scenario.victim);
      } else {
        scenario.victim.power.after(Long.MAX_VALUE);
      }
      scenario.cluster.world.until("completion", CrashScenario.TIMEOUT, scenario::isOver);
      CrashScenario.verify(scenario, "write " + again + " of the second start");
    }
    assertThat(again)
        .as("crash points: clearing the range, writing chunks and the final sync")
        .isGreaterThan(3);
  }

  /**
   * The snapshot's key range covers a second local replica, whose region has been merged into the
   * snapshot's region.
   */
  @Test
  void recoversFromCrashWhileSnapshotReplacesMergedReplica() {
    Supplier<CrashScenario> covering =
        () ->
            new Install() {
              private long left;

              @Override
              public void prepare() {
                put(1, "c", 3);
                put(1, "s", 3);
                left = cluster.split(1, "m").get(0).getId();
                cluster.awaitReplicasEqual(left);
                cluster.awaitReplicasEqual(1);
                cluster.world.run(SECOND);
                victim =
                    cluster.nodes.values().stream()
                        .filter(
                            node -> node != cluster.leaderOf(1) && node != cluster.leaderOf(left))
                        .findFirst()
                        .orElseThrow();
                cluster.pd.sendMerge(left, view(1).region());
                cluster.isolate(victim);
                cluster.world.until(
                    "the merge", TIMEOUT, () -> view(1).region().getStartKey().isEmpty());
                put(1, "k", 120);
                cluster.world.run(SECOND.multipliedBy(5));
                before = applied();
              }

              @Override
              public boolean isOver() {
                return super.isOver() && log(left).isEmpty() && !isServed(left);
              }

              @Override
              public String row() {
                return super.row() + "; " + phase(left) + ", " + logOf(left);
              }

              @Override
              public void check() {
                super.check();
                assertThat(phase(left)).isEqualTo(RegionPhase.TOMBSTONE);
                assertThat(cluster.get(cluster.leaderOf(1), 1, "c1")).contains("v");
              }
            };
    assertThat(CrashScenario.crashAfterEachWrite(covering))
        .contains("chunks, state unchanged; NORMAL, a log", "APPLYING; TOMBSTONE, a log")
        .allMatch(row -> row.endsWith("; NORMAL, a log") == isBeforeApplying(row));
  }

  private static boolean isBeforeApplying(String row) {
    return row.startsWith("nothing yet") || row.startsWith("chunks");
  }
}

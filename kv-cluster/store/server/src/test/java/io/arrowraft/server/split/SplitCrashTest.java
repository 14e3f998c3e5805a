package io.arrowraft.server.split;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.server.peer.CrashScenario;
import io.arrowraft.server.peer.SplitScenario;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests recovery from a power loss after each write made during a region split. */
class SplitCrashTest {
  @Test
  void followerRecoversFromCrashDuringSplit() {
    assertThat(CrashScenario.crashAfterEachWrite(SplitScenario::new))
        .contains("old region only, no log", "both regions, no log", "both regions, a log")
        .isSubsetOf(
            "old region only, no log",
            "old region only, a vote",
            "both regions, no log",
            "both regions, a vote",
            "both regions, a log");
  }

  @Test
  void leaderRecoversFromCrashDuringSplit() {
    Supplier<CrashScenario> led =
        () ->
            new SplitScenario() {
              private long begunNanos;

              @Override
              public void prepare() {
                super.prepare();
                victim = cluster.leaderOf(1);
              }

              @Override
              public void begin() {
                begunNanos = cluster.world.nanos();
                super.begin();
              }

              @Override
              public boolean isOver() {
                // A proposal that was not replicated is lost when its leader crashes, so propose it
                // again.
                long waited = cluster.world.nanos() - begunNanos;
                if (childOf(1) == 0 && victim.isUp() && waited > SECOND.toNanos() * 10) {
                  begin();
                }
                return super.isOver();
              }
            };
    assertThat(CrashScenario.crashAfterEachWrite(led))
        .contains("old region only, no log", "both regions, no log", "both regions, a log");
  }

  @Test
  void recoversFromCrashWhenRaftMessageCreatedChildBeforeSplit() {
    assertThat(CrashScenario.crashAfterEachWrite(SplitScenario.Overtaken::new))
        .contains("old region only, a vote", "both regions, a vote", "both regions, a log")
        .isSubsetOf(
            "old region only, no log",
            "old region only, a vote",
            "both regions, no log",
            "both regions, a vote",
            "both regions, a log");
  }

  @Test
  void recoversFromCrashWhenChildWasAlreadyRemoved() {
    Supplier<CrashScenario> gone =
        () ->
            new SplitScenario.Overtaken() {
              @Override
              public void prepare() {
                super.prepare();
                cluster.world.until("a new region", TIMEOUT, () -> childOf(1) != 0);
                child = childOf(1);
                cluster.leaderOf(child);
                removeVictimFrom(child);
                cluster.world.until(
                    "its tombstone", TIMEOUT, () -> phase(child) == RegionPhase.TOMBSTONE);
              }

              @Override
              public boolean isOver() {
                return isCaughtUp(1) && !hasData("a", "m") && log(child).isEmpty();
              }

              @Override
              public String row() {
                return phase(child) + ", " + (hasData("a", "m") ? "data" : "no data");
              }

              @Override
              public void check() {
                cluster.awaitReplicasEqual(1);
                assertThat(phase(child)).isEqualTo(RegionPhase.TOMBSTONE);
                assertThat(isServed(child)).isFalse();
                assertThat(hasData("a", "m")).isFalse();
              }
            };
    assertThat(CrashScenario.crashAfterEachWrite(gone))
        .containsExactlyInAnyOrder("TOMBSTONE, data", "TOMBSTONE, no data");
  }
}

package io.arrowraft.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.proto.eraftpb.ConfChangeType;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.server.state.RegionRecords;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests recovery from a power loss after each write made while a replica is destroyed. */
class DestroyCrashTest {
  private static class Removal extends CrashScenario {
    @Override
    public void prepare() {
      put(1, "k", 5);
      cluster.awaitReplicasEqual(1);
      victim = cluster.followersOf(1).get(0);
      victim.engine.sync();
    }

    @Override
    public void begin() {
      changePeer(1, ConfChangeType.RemoveNode, 10 + victim.id, victim.id);
    }

    @Override
    public boolean isOver() {
      return phase(1) == RegionPhase.TOMBSTONE && log(1).isEmpty() && !isServed(1);
    }

    @Override
    public String row() {
      return phase(1) + ", " + (hasData("a", "z") ? "data" : "no data") + ", " + logOf(1);
    }

    @Override
    public void check() {
      assertThat(hasData("a", "z")).isFalse();
      assertThat(cluster.hasChunks(victim)).isFalse();
      assertThat(RegionRecords.applyState(victim.engine, 1)).isEmpty();
      Region now = view(1).region();
      assertThat(now.getPeersList()).noneMatch(peer -> peer.getStoreId() == victim.id);
      // Check that a new replica can be created on the store afterwards.
      changePeer(1, ConfChangeType.AddNode, 900, victim.id);
      cluster.world.until("a new replica", TIMEOUT, () -> isCaughtUp(1));
      cluster.awaitReplicasEqual(1);
    }
  }

  @Test
  void recoversFromCrashWhileApplyingOwnRemoval() {
    assertThat(CrashScenario.crashAfterEachWrite(Removal::new))
        .containsExactlyInAnyOrder(
            "NORMAL, data, a log", "TOMBSTONE, no data, a log", "TOMBSTONE, no data, no log");
  }

  @Test
  void recoversFromCrashDuringRemovalDetectedThroughPd() {
    Supplier<CrashScenario> stale =
        () ->
            new Removal() {
              @Override
              public void prepare() {
                super.prepare();
                cluster.isolate(victim);
                removeVictimFrom(1);
              }

              @Override
              public void begin() {}

              @Override
              public void check() {
                cluster.heal();
                super.check();
              }
            };
    assertThat(CrashScenario.crashAfterEachWrite(stale))
        .contains("TOMBSTONE, no data, a log", "TOMBSTONE, no data, no log")
        .isSubsetOf(
            "NORMAL, data, a log", "TOMBSTONE, no data, a log", "TOMBSTONE, no data, no log");
  }

  @Test
  void recoversFromCrashWhileRemovingUninitializedReplica() {
    Supplier<CrashScenario> empty =
        () ->
            new SplitScenario.Overtaken() {
              @Override
              public void begin() {
                cluster.world.until("a new region", TIMEOUT, () -> childOf(1) != 0);
                child = childOf(1);
                cluster.leaderOf(child);
                removeVictimFrom(child);
              }

              @Override
              public boolean isOver() {
                // An uninitialized replica is re-created after a restart only if it receives a
                // message. Otherwise its vote remains on disk.
                boolean forgotten = restarted && phase(child) == RegionPhase.UNSPECIFIED;
                return forgotten || (phase(child) == RegionPhase.TOMBSTONE && log(child).isEmpty());
              }

              @Override
              public String row() {
                return phase(child) + ", " + logOf(child);
              }

              @Override
              public void check() {
                cluster.unblock();
                cluster.world.until("the parent region caught up", TIMEOUT, () -> isCaughtUp(1));
                cluster.awaitReplicasEqual(1);
                // Applying the split may have re-created the removed child replica. The next check
                // with the placement driver destroys it again.
                cluster.world.until(
                    "the child replica destroyed",
                    TIMEOUT,
                    () -> phase(child) == RegionPhase.TOMBSTONE);
                assertThat(hasData("a", "m")).isFalse();
              }
            };
    assertThat(CrashScenario.crashAfterEachWrite(empty))
        .contains("UNSPECIFIED, a vote", "TOMBSTONE, a vote", "TOMBSTONE, no log");
  }

  @Test
  void recoversFromCrashWhileNewerReplicaReplacesOlder() {
    Supplier<CrashScenario> replaced =
        () ->
            new Removal() {
              @Override
              public void prepare() {
                super.prepare();
                cluster.isolate(victim);
                removeVictimFrom(1);
                changePeer(1, ConfChangeType.AddNode, 900, victim.id);
                cluster.world.run(SECOND.multipliedBy(2));
              }

              @Override
              public void begin() {
                cluster.heal();
              }

              @Override
              public boolean isOver() {
                return isCaughtUp(1)
                    && state(1).map(state -> state.getPeerId() == 900).orElse(false)
                    && (restarted || logOf(1).equals("a log"));
              }

              @Override
              public String row() {
                String whose =
                    state(1).map(s -> s.getPeerId() == 900).orElse(false) ? "new" : "old";
                return whose + " " + phase(1) + ", " + logOf(1);
              }

              @Override
              public void check() {
                cluster.awaitReplicasEqual(1);
              }
            };
    assertThat(CrashScenario.crashAfterEachWrite(replaced))
        .contains("old TOMBSTONE, a log", "old TOMBSTONE, no log", "new APPLYING, a vote")
        .contains("new NORMAL, a log")
        .isSubsetOf(
            "old NORMAL, a log",
            "old TOMBSTONE, a log",
            "old TOMBSTONE, no log",
            "old TOMBSTONE, a vote",
            "new APPLYING, a vote",
            "new APPLYING, no log",
            "new NORMAL, a vote",
            "new NORMAL, no log",
            "new NORMAL, a log");
  }
}

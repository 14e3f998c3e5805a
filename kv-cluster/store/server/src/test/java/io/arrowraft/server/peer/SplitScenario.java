package io.arrowraft.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.server.apply.RegionFixture;
import java.util.List;

/** Crash scenario for a region split. */
public class SplitScenario extends CrashScenario {
  public long child;

  @Override
  public void prepare() {
    put(1, "c", 3);
    put(1, "s", 3);
    cluster.awaitReplicasEqual(1);
    victim = cluster.followersOf(1).get(0);
  }

  @Override
  public void begin() {
    RegionTestCluster.Node leader = cluster.leaderOf(1);
    var unused =
        leader.regions().split(cluster.request(leader, 1), List.of(RegionFixture.bytes("m")));
  }

  @Override
  public boolean isOver() {
    child = childOf(1);
    return child != 0
        && isCaughtUp(1)
        && isCaughtUp(child)
        && (restarted || logOf(child).equals("a log"));
  }

  @Override
  public String row() {
    child = childOf(1);
    String data = phase(child) == RegionPhase.NORMAL ? "both regions" : "old region only";
    return data + ", " + logOf(child);
  }

  @Override
  public void check() {
    cluster.awaitReplicasEqual(1);
    cluster.awaitReplicasEqual(child);
    assertThat(cluster.get(cluster.leaderOf(child), child, "c1")).contains("v");
    assertThat(cluster.get(cluster.leaderOf(1), 1, "s1")).contains("v");
  }

  /**
   * Variant in which the store that loses power receives messages for the new region before it
   * applies the split.
   */
  public static class Overtaken extends SplitScenario {
    @Override
    public void prepare() {
      super.prepare();
      cluster.block(victim, 1);
      super.begin();
    }

    @Override
    public void begin() {
      cluster.world.after(SECOND.multipliedBy(2), cluster::unblock);
    }
  }
}

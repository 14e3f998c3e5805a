package io.arrowraft.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.proto.eraftpb.ConfChangeType;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.pdpb.ChangePeer;
import io.arrowraft.proto.pdpb.RegionHeartbeatResponse;
import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.proto.store.RegionState;
import io.arrowraft.raft.log.GroupLogState;
import io.arrowraft.server.apply.RegionFixture;
import io.arrowraft.server.region.RegionView;
import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.EngineIterator;
import io.arrowraft.storage.engine.IterateOptions;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Base class for power-loss scenarios. Each scenario verifies a crash table: the list of states
 * that a crash may leave on disk, documented in the {@code package-info.java} of {@code split},
 * {@code snapshot} and {@code apply} (correctness rules 16 to 20).
 *
 * <p>Each scenario runs repeatedly with the same seed. One store, the victim, loses power after its
 * first write, then after its second, and so on. Each crash point is tested twice: once keeping all
 * unsynced writes and once keeping none. The state after the crash must match a row of the table,
 * every row must occur, and the store must reach the same final state as without the crash.
 */
public abstract class CrashScenario {
  public static final Duration SECOND = Duration.ofSeconds(1);
  public static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final int WRITES_MAX = 500;

  public final RegionTestCluster cluster =
      RegionTestCluster.started(
          7, RegionConfig.defaults().withLog(SECOND, 10, 50, Duration.ofSeconds(5)));
  public RegionTestCluster.Node victim;

  /**
   * Whether the store under test has restarted after a power loss. After a restart, its Raft log is
   * not written again unless new entries arrive.
   */
  public boolean restarted;

  /** Sets up the scenario. Writes made here do not count as crash points. */
  public abstract void prepare();

  public abstract void begin();

  public abstract boolean isOver();

  /**
   * Describes the persistent state of the store under test, in the form of a row of the documented
   * table of post-crash states.
   */
  public abstract String row();

  public abstract void check();

  public Optional<RegionState> state(long regionId) {
    return RegionRecords.regionState(victim.engine, regionId);
  }

  public RegionPhase phase(long regionId) {
    return state(regionId).map(RegionState::getPhase).orElse(RegionPhase.UNSPECIFIED);
  }

  public Optional<GroupLogState> log(long regionId) {
    return victim.logs.load(regionId);
  }

  public RegionView view(long regionId) {
    return cluster.leaderOf(regionId).regions().region(regionId).orElseThrow();
  }

  public boolean isServed(long regionId) {
    return victim.regions().region(regionId).isPresent();
  }

  /**
   * Returns whether the store under test has the same applied index and region metadata as the
   * leader.
   */
  public boolean isCaughtUp(long regionId) {
    Optional<RegionView> mine = victim.regions().region(regionId);
    return mine.isPresent()
        && cluster.nodes.values().stream()
            .filter(RegionTestCluster.Node::isUp)
            .map(node -> node.regions().region(regionId))
            .flatMap(Optional::stream)
            .filter(RegionView::isLeader)
            .anyMatch(
                leader ->
                    leader.appliedIndex() == mine.get().appliedIndex()
                        && leader.region().equals(mine.get().region()));
  }

  public void changePeer(long regionId, ConfChangeType type, long peerId, long storeId) {
    cluster.pd.sendCommand(
        RegionHeartbeatResponse.newBuilder()
            .setRegionId(regionId)
            .setRegionEpoch(view(regionId).region().getRegionEpoch())
            .setChangePeer(
                ChangePeer.newBuilder()
                    .setPeer(Peer.newBuilder().setId(peerId).setStoreId(storeId))
                    .setChangeType(type))
            .build());
  }

  /**
   * Removes the store under test from the region, retrying until the region's leader no longer
   * lists a peer on that store.
   */
  public void removeVictimFrom(long regionId) {
    for (int attempt = 0; attempt < 30 && hasVictim(regionId); attempt++) {
      view(regionId).region().getPeersList().stream()
          .filter(peer -> peer.getStoreId() == victim.id)
          .findFirst()
          .ifPresent(
              peer -> changePeer(regionId, ConfChangeType.RemoveNode, peer.getId(), victim.id));
      cluster.world.run(SECOND);
    }
    assertThat(hasVictim(regionId)).isFalse();
  }

  private boolean hasVictim(long regionId) {
    return view(regionId).region().getPeersList().stream()
        .anyMatch(peer -> peer.getStoreId() == victim.id);
  }

  public void put(long regionId, String prefix, int count) {
    for (int i = 0; i < count; i++) {
      cluster.mustPut(regionId, prefix + i, "v");
    }
  }

  public boolean hasData(String from, String to) {
    try (EngineIterator pairs =
        victim.engine.iterator(
            ColumnFamily.RAW,
            IterateOptions.range(RegionFixture.bytes(from), RegionFixture.bytes(to)))) {
      return pairs.seekToFirst();
    }
  }

  /**
   * Returns the id of the region split off from {@code regionId}, or 0 if no store has a record of
   * the new region.
   */
  public long childOf(long regionId) {
    for (RegionTestCluster.Node node : cluster.nodes.values()) {
      for (RegionState state : RegionRecords.allRegionStates(node.engine)) {
        if (state.getRegion().getId() != regionId) {
          return state.getRegion().getId();
        }
      }
    }
    return 0;
  }

  public String logOf(long regionId) {
    Optional<GroupLogState> found = log(regionId);
    return found.isEmpty() ? "no log" : found.get().lastIndex() == 0 ? "a vote" : "a log";
  }

  /** A {@code Random} that makes a simulated power loss keep either all unsynced writes or none. */
  public static final class AllOrNothingRandom extends Random {
    private static final long serialVersionUID = 1L;
    private final boolean everything;

    public AllOrNothingRandom(boolean everything) {
      this.everything = everything;
    }

    @Override
    public int nextInt(int bound) {
      return everything ? bound - 1 : 0;
    }
  }

  /**
   * Runs the scenario once per write, with a power loss after that write, and returns the distinct
   * post-crash states observed.
   */
  public static Set<String> crashAfterEachWrite(Supplier<CrashScenario> scenarios) {
    Set<String> rows = new TreeSet<>();
    for (boolean keepsEverything : new boolean[] {true, false}) {
      boolean cut = true;
      for (int writes = 1; cut; writes++) {
        assertThat(writes).as("writes of one scenario").isLessThan(WRITES_MAX);
        CrashScenario scenario = scenarios.get();
        cut = runWithCrashAfter(scenario, writes, keepsEverything, rows);
        verify(scenario, "write " + writes + ", keeping everything: " + keepsEverything);
      }
    }
    return rows;
  }

  /**
   * Runs the scenario with a power loss after the given number of writes. Returns false if the
   * scenario completed before that write.
   */
  private static boolean runWithCrashAfter(
      CrashScenario scenario, int writes, boolean keepsEverything, Set<String> rows) {
    RegionTestCluster cluster = scenario.cluster;
    scenario.prepare();
    scenario.victim.power.after(writes);
    scenario.begin();
    cluster.world.until(
        "completion or power loss after write " + writes,
        TIMEOUT,
        () -> scenario.victim.power.isLost() || scenario.isOver());
    if (!scenario.victim.power.isLost()) {
      scenario.victim.power.after(Long.MAX_VALUE);
      return false;
    }
    cluster.crash(scenario.victim, new AllOrNothingRandom(keepsEverything));
    rows.add(scenario.row());
    cluster.start(scenario.victim);
    scenario.restarted = true;
    cluster.world.until(
        "completion after power loss at write " + writes + ", " + scenario.row(),
        TIMEOUT,
        scenario::isOver);
    return true;
  }

  public static void verify(CrashScenario scenario, String when) {
    try {
      scenario.check();
    } catch (AssertionError broken) {
      throw new AssertionError("Check failed for power loss at " + when, broken);
    }
  }
}

package io.arrowraft.simulation.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.Bytes;
import io.arrowraft.pd.client.PdRegion;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.store.ApplyState;
import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.simulation.world.SimulatedWorld;
import io.arrowraft.simulation.world.WorldOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests address reuse between two new clusters whose stores, regions and peers have the same ids. A
 * store of one cluster crashes, and a store of the other starts listening at its address.
 */
class ReusedAddressIT {
  /**
   * Number of seeds to test. Only seeds in which both clusters have the same ids and terms count,
   * which is about one seed in eight.
   */
  private static final int MATCHING_SEEDS = 2;

  private static final int SEEDS_MAX = 100;

  @Test
  void storeKeepsDataWhenReusingAddressFromAnotherCluster() {
    assertThat(violations(Release.THIS)).isEmpty();
  }

  /**
   * Control case: the previous release, which sends no cluster ids, loses the region when an
   * address is reused.
   */
  @Test
  void addressReuseCausesViolationsWithoutClusterIds() {
    assertThat(violations(Release.LAST)).isNotEmpty();
  }

  /** Returns the violations of the first seed that has any. */
  private static List<String> violations(Release release) {
    int met = 0;
    for (long seed = 1; met < MATCHING_SEEDS; seed++) {
      assertThat(seed).as("seeds tried to find clusters with matching ids").isLessThan(SEEDS_MAX);
      Run run = new Run(seed, release);
      Optional<Peer> twin = run.twin();
      if (twin.isPresent()) {
        met++;
        List<String> violations = run.violations(twin.get());
        if (!violations.isEmpty()) {
          return violations;
        }
      }
    }
    return List.of();
  }

  private static final class Run {
    private static final int KEYS = 40;

    private final SimulatedWorld world;
    private final SimulatedCluster dying;
    private final SimulatedCluster living;

    Run(long seed, Release release) {
      world = new SimulatedWorld(seed, WorldOptions.calm());
      dying = new SimulatedCluster(world, ClusterOptions.defaults(), "", release);
      living = new SimulatedCluster(world, ClusterOptions.defaults(), "other-", release);
      world.runFor(Duration.ofSeconds(30));
    }

    /**
     * Returns a peer that is a follower of the first region in both clusters. Empty unless the
     * region id, peers, stores and term all match.
     */
    Optional<Peer> twin() {
      PdRegion one = firstRegion(dying);
      PdRegion other = firstRegion(living);
      if (one.id() != other.id() || !Set.copyOf(one.peers()).equals(Set.copyOf(other.peers()))) {
        return Optional.empty();
      }
      return one.peers().stream()
          .filter(peer -> !one.leader().equals(Optional.of(peer)))
          .filter(peer -> !other.leader().equals(Optional.of(peer)))
          .filter(peer -> term(store(dying, peer), one.id()) == term(store(living, peer), one.id()))
          .findFirst();
    }

    private PdRegion firstRegion(SimulatedCluster cluster) {
      return await(client(cluster).placement().region(Bytes.EMPTY)).orElseThrow();
    }

    private static AsyncClient client(SimulatedCluster cluster) {
      return cluster.clients().get(0).client();
    }

    private <T> T await(CompletableFuture<T> answer) {
      assertThat(world.runUntil(answer::isDone, Duration.ofSeconds(30))).isTrue();
      return answer.join();
    }

    /**
     * Runs the scenario and returns the violations in the cluster whose store reused the address.
     */
    List<String> violations(Peer twin) {
      SimulatedStore victim = store(dying, twin);
      SimulatedStore successor = store(living, twin);
      long region = firstRegion(living).id();
      write(living, 0, KEYS / 2);
      makeLogsEquallyLong(region, victim, successor);
      dying.stores().forEach(store -> store.crash(true));
      successor.crash(false);
      write(living, KEYS / 2, KEYS);

      // The store that reuses the address receives messages from the other cluster before its own
      // cluster can reach it.
      List<SimulatedMachine> others = new ArrayList<>(living.stores());
      others.remove(successor);
      others.forEach(store -> partition(store, successor));
      world.network().reuse(victim.address(), successor.address());
      successor.start();
      world.runFor(Duration.ofSeconds(3));
      List<SimulatedMachine> last = new ArrayList<>(dying.stores());
      last.remove(victim);
      last.forEach(SimulatedMachine::start);
      world.runFor(Duration.ofSeconds(8));
      last.forEach(store -> store.crash(false));

      // With the leader down, the store that reused the address and one other replica form the
      // quorum that determines the log.
      SimulatedStore leader = store(living, firstRegion(living).leader().orElseThrow());
      leader.crash(false);
      world.network().heal();
      world.runUntil(this::isBroken, Duration.ofSeconds(10));
      leader.start();
      world.runUntil(this::isBroken, Duration.ofSeconds(10));
      return isBroken() ? broken() : lost();
    }

    /** Equalizes the log lengths, so that new entries of one log could be appended to the other. */
    private void makeLogsEquallyLong(long region, SimulatedStore victim, SimulatedStore successor) {
      world.runFor(Duration.ofSeconds(2));
      for (int i = 0; i < 200 && index(victim, region) != index(successor, region); i++) {
        write(index(victim, region) < index(successor, region) ? dying : living, 0, 1);
        world.runFor(Duration.ofMillis(500));
      }
      assertThat(index(victim, region)).isEqualTo(index(successor, region));
    }

    private void partition(SimulatedMachine one, SimulatedMachine other) {
      world.network().cut(one.node(), other.node());
      world.network().cut(other.node(), one.node());
    }

    private void write(SimulatedCluster cluster, int from, int to) {
      for (int i = from; i < to; i++) {
        await(client(cluster).raw().put(key(i), Bytes.ofUtf8("value")));
      }
    }

    private static long index(SimulatedStore store, long region) {
      return applied(store, region).getAppliedIndex();
    }

    private static long term(SimulatedStore store, long region) {
      return applied(store, region).getAppliedTerm();
    }

    private static ApplyState applied(SimulatedStore store, long region) {
      return RegionRecords.applyState(store.data(), region).orElseThrow();
    }

    private static SimulatedStore store(SimulatedCluster cluster, Peer peer) {
      return cluster.stores().stream()
          .map(SimulatedStore.class::cast)
          .filter(store -> store.storeId() == peer.getStoreId())
          .findFirst()
          .orElseThrow();
    }

    private boolean isBroken() {
      return world.hasFaults() || living.replication().hasViolations();
    }

    private List<String> broken() {
      List<String> violations = new ArrayList<>();
      world.faults().forEach(fault -> violations.add("fault: " + fault));
      living.replication().check().forEach(violation -> violations.add(violation.toString()));
      return violations;
    }

    /** Returns the first written key that cannot be read, if any. */
    private List<String> lost() {
      return IntStream.range(0, KEYS)
          .mapToObj(Run::key)
          .filter(key -> await(read(key)).isEmpty())
          .map(key -> "lost " + key)
          .limit(1)
          .toList();
    }

    private CompletableFuture<Optional<Bytes>> read(Bytes key) {
      return client(living).raw().get(key).exceptionally(unavailable -> Optional.empty());
    }

    private static Bytes key(int i) {
      return Bytes.ofUtf8("key-" + i);
    }
  }
}

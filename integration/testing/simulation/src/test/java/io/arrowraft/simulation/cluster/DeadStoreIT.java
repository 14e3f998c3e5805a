package io.arrowraft.simulation.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.simulation.world.SimulatedWorld;
import io.arrowraft.simulation.world.WorldOptions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** Tests client latency with the default timeouts while a store is down. */
class DeadStoreIT {
  private static final ClientOptions DEFAULTS = ClientOptions.of("pd:2379");
  private static final Duration REQUEST = DEFAULTS.timeouts().request();

  /**
   * Maximum allowed write latency: one request timeout for the unresponsive store, plus time for an
   * election.
   */
  private static final Duration WAIT_MAX = REQUEST.plusSeconds(3);

  private static final Duration DOWN = Duration.ofSeconds(16);

  /** Time for a slow store to catch up before the next store is stopped. */
  private static final Duration CATCH_UP_TIME = Duration.ofSeconds(4);

  private static final int WRITERS = 4;

  @Test
  void writesDoNotWaitForCrashedStoreToRestart() {
    for (long seed = 1; seed <= 6; seed++) {
      Run run = new Run(seed);
      run.begin();
      run.killEachStoreInTurn();
      run.check();
    }
  }

  /**
   * With these seeds, writes used to take 8, 12 and 14 s because they kept retrying the slow store.
   */
  @Test
  void writesDoNotWaitForStoreThatIsSlowAfterRestart() {
    for (long seed : List.of(16L, 29L, 38L)) {
      Run run = new Run(seed);
      run.begin();
      for (int round = 0; round < 4; round++) {
        run.restartEachStoreInTurn();
      }
      run.check();
    }
  }

  private static final class Run {
    private final long seed;
    private final RandomGenerator random;
    private final SimulatedWorld world;
    private final SimulatedCluster cluster;
    private final AsyncClient client;
    private long longestNanos;
    private String longest = "nothing";
    private int writes;

    Run(long seed) {
      this.seed = seed;
      random = SimulatedWorld.generator(seed, "dead-store");
      world = new SimulatedWorld(seed, slowMachines());
      cluster = new SimulatedCluster(world, defaultTimeouts());
      client = cluster.clients().get(0).client();
      world.runFor(Duration.ofSeconds(20));
    }

    /** Returns options that simulate CPU-starved machines. */
    private WorldOptions slowMachines() {
      return new WorldOptions(
          Duration.ofMillis(random.nextInt(40)),
          Duration.ofNanos(50_000),
          Duration.ofMillis(1 + random.nextInt(20)),
          0,
          0,
          0,
          Duration.ofMillis(random.nextInt(60)),
          Duration.ZERO);
    }

    private static ClusterOptions defaultTimeouts() {
      return new ClusterOptions(
          1,
          3,
          StoreTuning.defaults(),
          1,
          REQUEST,
          DEFAULTS.timeouts().operation(),
          DEFAULTS.locks().ttl(),
          SimulatedClientModes.uniform(false),
          UnaryOperator.identity());
    }

    void begin() {
      CompletableFuture<?> split =
          client.split(KeySpace.RAW, List.of(key(1, 0), key(2, 0), key(3, 0)));
      assertThat(world.runUntil(split::isDone, Duration.ofSeconds(60))).isTrue();
      for (int writer = 0; writer < WRITERS; writer++) {
        write(writer, 0);
      }
    }

    void check() {
      assertThat(longestNanos / 1e9)
          .as("seconds that %s took, with seed %d", longest, seed)
          .isLessThan(WAIT_MAX.toMillis() / 1e3);
      assertThat(writes).as("writes with seed " + seed).isGreaterThan(300);
      assertThat(world.faults()).isEmpty();
    }

    void killEachStoreInTurn() {
      for (SimulatedMachine store : cluster.stores()) {
        world.runFor(Duration.ofMillis(random.nextInt(4_000)));
        store.crash(false);
        world.runFor(DOWN);
        store.start();
      }
    }

    void restartEachStoreInTurn() {
      for (SimulatedMachine store : cluster.stores()) {
        world.runFor(Duration.ofMillis(random.nextInt(2_000)));
        store.crash(false);
        world.runFor(Duration.ofMillis(random.nextInt(2_000, 8_000)));
        store.start();
        slowDown(store);
        world.runFor(CATCH_UP_TIME);
      }
    }

    /** Pauses the store repeatedly to simulate class loading and JIT warm-up on a busy machine. */
    private void slowDown(SimulatedMachine store) {
      long end = world.nowNanos() + Duration.ofMillis(random.nextInt(2_000, 10_000)).toNanos();
      while (world.nowNanos() < end) {
        world.runFor(Duration.ofMillis(random.nextInt(500)));
        store.node().pause(Duration.ofMillis(random.nextInt(2_000)));
      }
    }

    private void write(int writer, int number) {
      long begunNanos = world.nowNanos();
      client
          .raw()
          .put(key(writer, number), Bytes.ofUtf8("value"))
          .whenComplete(
              (done, failure) -> {
                writes++;
                long took = world.nowNanos() - begunNanos;
                if (took > longestNanos) {
                  longestNanos = took;
                  longest =
                      "write %d of writer %d at %.3f s".formatted(number, writer, begunNanos / 1e9);
                }
                world.at(Duration.ofMillis(random.nextInt(5, 40)), () -> write(writer, number + 1));
              });
    }

    private static Bytes key(int writer, int number) {
      return Bytes.ofUtf8("writer-%d/%06d".formatted(writer, number));
    }
  }
}

package io.arrowraft.bench.olap.scale;

import com.google.protobuf.InvalidProtocolBufferException;
import io.arrowraft.pd.operator.Operator;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.service.LeaderState;
import io.arrowraft.pd.settings.ClusterSettings;
import io.arrowraft.pd.settings.EffectiveSettings;
import io.arrowraft.pd.settings.PdConfig;
import io.arrowraft.pd.state.IdPool;
import io.arrowraft.pd.state.PdCommand;
import io.arrowraft.pd.state.PdResult;
import io.arrowraft.pd.state.PdState;
import io.arrowraft.pd.state.StateLog;
import io.arrowraft.pd.state.StateWrite;
import io.arrowraft.pd.tso.TimestampMeters;
import io.arrowraft.pd.tso.TimestampService;
import io.arrowraft.proto.pdpb.RegionHeartbeatRequest;
import io.arrowraft.proto.pdpb.StoreStats;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Measures a placement driver leader with one store per 1,000 regions, in three zones. The leader's
 * classes run on the calling thread with a simulated clock, without Raft and the network. Options:
 * {@code --regions=10000,100000,1000000 --plot=FILE}.
 */
public final class PlacementBench {
  private static final int ROUNDS = 25;

  /** Heartbeats are encoded in batches, outside the measurement. */
  private static final int BATCH = 1_000;

  private final SimulatedTable table;
  private final InlineLeader ports = new InlineLeader();
  private final PdState state = new PdState();
  private final LeaderState leader;
  private int copied;

  private PlacementBench(int regions) {
    table = SimulatedTable.of(1, regions, 1_000);
    PdConfig config = PdConfig.defaults("127.0.0.1", 0);
    leader =
        LeaderState.of(
            state,
            ports,
            new TimestampService(
                config.timestamps(),
                state,
                ports,
                ports,
                ports,
                config.waitersMax(),
                new TimestampMeters(new SimpleMeterRegistry())),
            new IdPool(ports, config.waitersMax()),
            new EffectiveSettings(
                state, config.settings().with(ClusterSettings.LOCATION_LABELS, List.of("zone"))),
            ports,
            new SplittableRandom(1));
  }

  /** Runs the benchmark, prints a table and writes a plot. */
  public static void main(String[] args) throws IOException {
    CostTable costs = new CostTable("scale-pd", "regions", "10000,100000,1000000", args);
    new PlacementBench(50_000).measure(costs);
    costs.clear();
    for (int regions : costs.sizes()) {
      new PlacementBench(regions).measure(costs);
    }
    costs.publish();
  }

  private void measure(CostTable costs) {
    long heapBefore = liveHeap();
    for (int i = 0; i < table.stores(); i++) {
      state.apply(new PdCommand.PutStore(table.store(i)));
    }
    for (int i = 0; i < table.regions(); i++) {
      state.apply(new PdCommand.PutRegions(List.of(table.region(scattered(i))), List.of()));
    }
    costs.add(
        "Takeover: load regions (CPU ms)",
        CpuTimes.ofTask(() -> leader.regions().reset(state.regions())));
    costs.add("Takeover: first heartbeats (CPU ms)", heartbeats());
    costs.add("Heartbeats per CPU second", table.regions() * 1e3 / heartbeats());
    if (leader.regions().size() != table.regions()
        || leader.regions().all().stream().anyMatch(region -> region.leader().isEmpty())) {
      throw new IllegalStateException("The placement driver did not accept every heartbeat.");
    }
    costs.add("Live heap (MiB)", (liveHeap() - heapBefore) / (double) (1 << 20));
    leader.ids().prepare();
    costs.add("Mean scheduling round (CPU ms)", rounds(false).getAverage());
    ports.nanos += Duration.ofHours(1).toNanos();
    costs.add("Longest round, zone down (CPU ms)", rounds(true).getMax());
    if (leader.controller().count(Operator.Kind.REPLICA) == 0) {
      throw new IllegalStateException(
          "The placement driver started no repair for the failed zone.");
    }
    costs.add(
        "Copy regions for metrics (CPU ms)",
        CpuTimes.ofTask(() -> copied = new ArrayList<>(leader.regions().all()).size()));
    List<StateWrite> records = state.records();
    PdState restarted = new PdState();
    costs.add(
        "Start of a member (CPU ms)",
        CpuTimes.ofTask(() -> records.forEach(each -> restarted.load(each.key(), each.value()))));
    if (copied != table.regions() || restarted.regions().size() != table.regions()) {
      throw new IllegalStateException("A copy of the regions is incomplete.");
    }
  }

  /** Decodes and applies one heartbeat of each region, in scattered order, as stores send them. */
  private double heartbeats() {
    double millis = 0;
    for (int from = 0; from < table.regions(); from += BATCH) {
      List<byte[]> batch =
          IntStream.range(from, Math.min(table.regions(), from + BATCH))
              .mapToObj(i -> table.heartbeat(scattered(i)).build().toByteArray())
              .toList();
      millis += CpuTimes.ofTask(() -> batch.forEach(this::heartbeat));
    }
    return millis;
  }

  private int scattered(int index) {
    return (int) (index * 1_000_000_007L % table.regions());
  }

  private void heartbeat(byte[] encoded) {
    try {
      leader.onHeartbeat(RegionInfo.of(RegionHeartbeatRequest.parseFrom(encoded)));
    } catch (InvalidProtocolBufferException invalid) {
      throw new UncheckedIOException(invalid);
    }
  }

  /** Returns the CPU times of the rounds. Operators start, but no store executes them. */
  private DoubleSummaryStatistics rounds(boolean zoneDown) {
    DoubleSummaryStatistics millis = new DoubleSummaryStatistics();
    for (int round = 0; round < ROUNDS; round++) {
      ports.nanos += leader.config().interval().toNanos();
      for (int i = 0; i < table.stores(); i++) {
        if (!zoneDown || i % 3 != 0) {
          StoreStats stats = StoreStats.newBuilder().setStoreId(table.store(i).getId()).build();
          leader.stores().heartbeat(stats);
          leader.scheduling().onHeartbeat(stats);
        }
      }
      millis.accept(CpuTimes.ofTask(leader.scheduling()::round));
    }
    return millis;
  }

  private static long liveHeap() {
    ManagementFactory.getMemoryMXBean().gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }

  /** The clock, event loop and log of the leader. Tasks and commands take effect immediately. */
  private final class InlineLeader implements TimeSource, EventLoop, StateLog {
    private long nanos;

    @Override
    public long nanos() {
      return nanos;
    }

    @Override
    public long wallMillis() {
      return nanos / 1_000_000;
    }

    @Override
    public String name() {
      return "pd";
    }

    @Override
    public void execute(Runnable task) {
      task.run();
    }

    @Override
    public Timer schedule(Duration delay, Runnable task) {
      throw new UnsupportedOperationException("The benchmark runs no timers.");
    }

    @Override
    public boolean inLoop() {
      return true;
    }

    @Override
    public boolean leads() {
      return true;
    }

    @Override
    public CompletableFuture<PdResult> propose(PdCommand command) {
      return CompletableFuture.completedFuture(state.apply(command).result());
    }
  }
}

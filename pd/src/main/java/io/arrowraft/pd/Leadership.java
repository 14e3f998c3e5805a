package io.arrowraft.pd;

import io.arrowraft.keys.Timestamp;
import io.arrowraft.pd.service.LeaderState;
import io.arrowraft.pd.settings.PdConfig;
import io.arrowraft.pd.state.PdCommand;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.Timer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles leadership changes: initialises the leader state after an election, runs periodic
 * scheduling rounds, and stops both when this member steps down.
 */
final class Leadership {
  private static final Logger LOG = LoggerFactory.getLogger(Leadership.class);
  private static final Duration RETRY = Duration.ofMillis(100);
  private static final Duration LOAD_PAUSE = Duration.ofMillis(1);

  static final int REGIONS_PER_TASK = 5_000;

  private final LeaderState leader;
  private final PdConfig config;
  private final EventLoop loop;
  private final RandomGenerator random;
  private final CompletableFuture<Long> firstServing = new CompletableFuture<>();
  private Timer timer = () -> {};
  private long generation;

  Leadership(LeaderState leader, PdConfig config, EventLoop loop, RandomGenerator random) {
    this.leader = leader;
    this.config = config;
    this.loop = loop;
    this.random = random;
  }

  /**
   * Returns a future that completes with the cluster id when this member first serves as leader.
   */
  CompletableFuture<Long> firstServing() {
    return firstServing;
  }

  /** Called when this member is elected leader. */
  void elected() {
    loop.requireInLoop();
    generation++;
    leader.ids().reset();
    leader.recorder().reset();
    takeOver(generation);
  }

  /** Called when this member loses leadership or shuts down. */
  void steppedDown() {
    loop.requireInLoop();
    generation++;
    timer.cancel();
    leader.timestamps().resign();
    leader.ids().reset();
    leader.heartbeatStreams().closeAll();
  }

  /**
   * Proposes the cluster id through the log. Completion also proves that an entry of this term has
   * been applied, so the state contains everything that earlier leaders acknowledged.
   */
  private void takeOver(long expected) {
    long known = leader.state().clusterId();
    long candidate = known != 0 ? known : random.nextLong(1, Long.MAX_VALUE);
    leader
        .log()
        .propose(new PdCommand.InitialiseCluster(candidate))
        .whenComplete(
            // Run as a separate task, because an exception in a future's callback would be
            // swallowed.
            (result, failure) -> loop.execute(() -> tookOver(expected, failure)));
  }

  private void tookOver(long expected, Throwable failure) {
    if (expected != generation) {
      return;
    }
    if (failure != null) {
      LOG.atInfo()
          .addKeyValue("reason", failure.getMessage())
          .log("Failed to initialise the leader state, retrying");
      timer = loop.schedule(RETRY, () -> takeOver(expected));
    } else {
      leader.regions().reset(List.of());
      loadRegions(expected, List.copyOf(leader.state().regions()));
    }
  }

  /**
   * Builds the region tree in several tasks. Raft runs on the same event loop, so one task that
   * took longer than the election timeout would cost every new leader its leadership.
   */
  private void loadRegions(long expected, List<Region> regions) {
    if (expected != generation) {
      return;
    }
    int count = Math.min(REGIONS_PER_TASK, regions.size());
    leader.regions().load(regions.subList(0, count));
    if (count == regions.size()) {
      serve();
    } else {
      timer =
          loop.schedule(
              LOAD_PAUSE, () -> loadRegions(expected, regions.subList(count, regions.size())));
    }
  }

  private void serve() {
    leader.stores().reset();
    leader.scheduling().reset();
    leader.gc().reset();
    leader.events().elected(config.name(), config.zone());
    leader.schemaLeases().reset(Timestamp.of(leader.state().timestampLimit(), 0).value());
    leader.timestamps().lead(leader.state().timestampLimit());
    LOG.atInfo()
        .addKeyValue("name", config.name())
        .addKeyValue("cluster", Long.toUnsignedString(leader.state().clusterId()))
        .addKeyValue("stores", leader.state().stores().size())
        .addKeyValue("regions", leader.regions().size())
        .log("Became the placement driver leader");
    // Prefetch ids so that the first operator does not have to wait for one.
    leader.ids().prepare();
    firstServing.complete(leader.state().clusterId());
    scheduleRound();
  }

  private void scheduleRound() {
    timer =
        loop.schedule(
            leader.scheduling().settings().config().interval(),
            () -> {
              scheduleRound();
              if (leader.serving() && leader.state().bootstrapped()) {
                leader.scheduleOnce();
              }
            });
  }
}

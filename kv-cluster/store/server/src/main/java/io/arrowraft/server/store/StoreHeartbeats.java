package io.arrowraft.server.store;

import io.arrowraft.pd.client.PdClient;
import io.arrowraft.pd.client.PdException;
import io.arrowraft.proto.pdpb.StoreStats;
import io.arrowraft.proto.pdpb.TimeInterval;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.Timer;
import io.arrowraft.runtime.rpc.ProtocolVersion;
import io.arrowraft.server.flow.FlowController;
import io.arrowraft.server.heartbeat.StoreStatistics;
import io.arrowraft.server.peer.StoreRegions;
import io.arrowraft.server.region.LoadCounts;
import io.arrowraft.server.region.RegionView;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends periodic heartbeats to the placement driver for the store and for the regions it leads.
 * Confined to its event loop.
 */
final class StoreHeartbeats {
  private static final int LEADERLESS_REGIONS_MAX = 4096;
  private static final Duration ANNOUNCEMENT_TIMEOUT = Duration.ofSeconds(1);
  private static final Logger LOG = LoggerFactory.getLogger(StoreHeartbeats.class);

  private final StoreConfig config;
  private final long storeId;
  private final StoreRegions regions;
  private final PdClient pd;
  private final EventLoop loop;
  private final TimeSource time;
  private final Optional<DiskSpace> disk;
  private final FlowController flow;
  private final LongSupplier dataVersion;
  private final Executor worker;
  private final Callbacks callbacks;
  private final long startSeconds;
  private Set<Long> leaderless = Set.of();
  private long lastSeconds;
  private final CompletableFuture<PdException> removed = new CompletableFuture<>();

  /**
   * Number of groups into which regions are divided, to spread their heartbeats over the interval.
   */
  private final int parts;

  private int nextPart;
  private Timer storeTimer;
  private Timer regionTimer;
  private Optional<DiskSpace.Usage> lastUsage = Optional.empty();
  private boolean stopping;
  private boolean stopped;
  private volatile Optional<String> lastFailure = Optional.empty();

  /**
   * The store that the heartbeats describe.
   *
   * @param startSeconds the process start time, as registered with the placement driver
   * @param disk empty if the store has no disk, in which case only the configured capacity is used
   * @param dataVersion returns the version of the data directory to report, without blocking
   */
  record Subject(
      long storeId,
      long startSeconds,
      StoreRegions regions,
      Optional<DiskSpace> disk,
      FlowController flow,
      LongSupplier dataVersion) {}

  /**
   * Callbacks for heartbeat responses. They may be called on any thread.
   *
   * @param clusterVersion receives the lowest protocol version among the cluster's nodes
   * @param replaced called when another process has taken over as this store
   */
  record Callbacks(Consumer<ProtocolVersion> clusterVersion, Consumer<PdException> replaced) {}

  /**
   * Creates the heartbeat sender.
   *
   * @param worker runs the disk space measurements
   */
  StoreHeartbeats(
      StoreConfig config,
      Subject subject,
      PdClient pd,
      EventLoop loop,
      TimeSource time,
      Executor worker,
      Callbacks callbacks) {
    this.config = config;
    this.storeId = subject.storeId();
    this.regions = subject.regions();
    this.disk = subject.disk();
    this.flow = subject.flow();
    this.dataVersion = subject.dataVersion();
    this.worker = worker;
    this.callbacks = callbacks;
    this.pd = pd;
    this.loop = loop;
    this.time = time;
    this.startSeconds = subject.startSeconds();
    this.lastSeconds = startSeconds;
    this.parts = (int) Math.max(1, Math.min(3600, config.regionHeartbeat().toSeconds()));
  }

  void start() {
    loop.execute(
        () -> {
          reportStore();
          regionTimer = loop.schedule(partInterval(), this::reportRegions);
        });
  }

  /**
   * Returns a future that completes, on any thread, when the placement driver reports that this
   * store has been removed from the cluster (tombstone state).
   */
  CompletableFuture<PdException> removed() {
    return removed;
  }

  /**
   * Reports that the store is shutting down, so that the placement driver moves no more leaders to
   * it. Any thread may call it.
   *
   * @return completes when the placement driver has responded, or after a short time
   */
  CompletableFuture<Void> announceStop() {
    CompletableFuture<Void> announced = new CompletableFuture<>();
    loop.execute(
        () -> {
          stopping = true;
          loop.schedule(ANNOUNCEMENT_TIMEOUT, () -> announced.complete(null));
          send(lastUsage).whenComplete((done, failure) -> announced.complete(null));
        });
    return announced;
  }

  /** Returns why the latest store heartbeat failed. Any thread may call it. */
  Optional<String> lastFailure() {
    return lastFailure;
  }

  private Duration partInterval() {
    return config.regionHeartbeat().dividedBy(parts);
  }

  private void reportStore() {
    if (stopped) {
      return;
    }
    storeTimer = loop.schedule(config.storeHeartbeat(), this::reportStore);
    if (disk.isEmpty()) {
      send(Optional.empty());
    } else {
      worker.execute(
          () -> {
            Optional<DiskSpace.Usage> usage = measure(disk.get());
            loop.execute(() -> send(usage));
          });
    }
  }

  private Optional<DiskSpace.Usage> measure(DiskSpace space) {
    try {
      return Optional.of(space.measure());
    } catch (UncheckedIOException failure) {
      LOG.atWarn()
          .addKeyValue("store", storeId)
          .setCause(failure)
          .log("Failed to measure free disk space");
      return Optional.empty();
    }
  }

  private CompletionStage<?> send(Optional<DiskSpace.Usage> usage) {
    if (stopped) {
      return CompletableFuture.completedFuture(null);
    }
    lastUsage = usage;
    return pd.storeHeartbeat(stats(usage))
        .whenComplete(
            (response, failure) -> {
              lastFailure =
                  Optional.ofNullable(failure).map(each -> Async.cause(each).getMessage());
              if (failure != null) {
                onFailure(Async.cause(failure));
              } else {
                callbacks
                    .clusterVersion()
                    .accept(ProtocolVersion.parse(response.getClusterVersion()));
              }
            });
  }

  private void onFailure(Throwable reason) {
    if (reason instanceof PdException rejection
        && rejection.code() == PdException.Code.STORE_REMOVED
        && removed.complete(rejection)) {
      LOG.atInfo()
          .addKeyValue("store", storeId)
          .addKeyValue("reason", rejection.getMessage())
          .log("The placement driver reports this store as a tombstone");
      return;
    }
    if (reason instanceof PdException rejection
        && rejection.code() == PdException.Code.STORE_REPLACED) {
      callbacks.replaced().accept(rejection);
      return;
    }
    LOG.atWarn()
        .addKeyValue("store", storeId)
        .addKeyValue("reason", reason.getMessage())
        .log("Store heartbeat failed");
  }

  private StoreStats stats(Optional<DiskSpace.Usage> usage) {
    List<RegionView> views = regions.regions().regions();
    long used = 0;
    for (RegionView view : views) {
      used += view.approximateBytes();
    }
    long capacity =
        Math.min(
            config.capacityBytes(),
            usage.map(DiskSpace.Usage::capacityBytes).orElse(Long.MAX_VALUE));
    long available =
        Math.min(
            Math.max(0, capacity - used),
            usage.map(DiskSpace.Usage::availableBytes).orElse(Long.MAX_VALUE));
    long now = time.wallMillis() / 1000;
    StoreStatistics activity = regions.takeStatistics();
    LoadCounts load = activity.load();
    int slowScore =
        flow.slowness()
            .update(
                activity.logWrites(),
                activity.slowLogWrites(),
                Duration.ofSeconds(Math.max(0, now - lastSeconds)));
    StoreStats.Builder stats =
        StoreStats.newBuilder()
            .setStoreId(storeId)
            .setCapacity(capacity)
            .setAvailable(available)
            .setUsedSize(used)
            .setRegionCount(views.size())
            .setStartTime((int) startSeconds)
            .setSendingSnapCount(activity.sendingSnapshots())
            .setIsBusy(activity.rejections() > 0 || activity.logStalled() || activity.full())
            .setIsStopping(stopping)
            .setBytesWritten(load.bytesWritten())
            .setKeysWritten(load.keysWritten())
            .setBytesRead(load.bytesRead())
            .setKeysRead(load.keysRead())
            .setQueryStats(load.toProto())
            .addAllPeerStats(activity.hot())
            .addAllDamagedRegionsId(activity.corruptRegions())
            .addAllLeaderlessRegionIds(stillLeaderless(views))
            .setSlowScore(slowScore)
            .setIsDiskFull(!flow.noSpace().isEmpty())
            .setDataVersion(dataVersion.getAsLong())
            .setInterval(
                TimeInterval.newBuilder().setStartTimestamp(lastSeconds).setEndTimestamp(now));
    lastSeconds = now;
    return stats.build();
  }

  /**
   * Returns the regions that had no leader at two consecutive heartbeats, so that an ordinary
   * election is not reported.
   */
  private List<Long> stillLeaderless(List<RegionView> views) {
    List<Long> current =
        views.stream()
            .filter(view -> view.leader().isEmpty())
            .map(view -> view.region().getId())
            .toList();
    List<Long> both =
        current.stream().filter(leaderless::contains).limit(LEADERLESS_REGIONS_MAX).toList();
    leaderless = Set.copyOf(current);
    return both;
  }

  private void reportRegions() {
    if (stopped) {
      return;
    }
    regionTimer = loop.schedule(partInterval(), this::reportRegions);
    int part = nextPart;
    nextPart = (nextPart + 1) % parts;
    regions.reportPart(part, parts);
  }

  void stop() {
    loop.execute(
        () -> {
          stopped = true;
          if (storeTimer != null) {
            storeTimer.cancel();
          }
          if (regionTimer != null) {
            regionTimer.cancel();
          }
        });
  }
}

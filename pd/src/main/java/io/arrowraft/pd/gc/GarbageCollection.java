package io.arrowraft.pd.gc;

import com.google.protobuf.ByteString;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.pd.region.RegionKeyOrder;
import io.arrowraft.pd.settings.ClusterSettings;
import io.arrowraft.pd.settings.EffectiveSettings;
import io.arrowraft.pd.settings.ScheduleConfig;
import io.arrowraft.pd.state.PdCommand;
import io.arrowraft.pd.state.PdResult;
import io.arrowraft.pd.state.PdState;
import io.arrowraft.pd.state.ServiceSafePointRecord;
import io.arrowraft.pd.state.StateLog;
import io.arrowraft.proto.pd.ResolvedRange;
import io.arrowraft.runtime.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses GC targets, processes the stores' lock resolution reports, and advances the safe point.
 * Confined to the event loop.
 */
public final class GarbageCollection {
  private static final Logger LOG = LoggerFactory.getLogger(GarbageCollection.class);

  private final PdState state;
  private final StateLog log;
  private final EffectiveSettings settings;
  private final TimeSource time;
  private final Supplier<CompletableFuture<Long>> timestamps;
  private final ResolvedLockRanges coverage;

  /**
   * Incremented each time this member becomes leader, so that callbacks from an earlier term can be
   * ignored.
   */
  private long generation;

  private boolean choosing;
  private boolean advancing;
  private boolean chosen;
  private long chosenAtNanos;

  /**
   * The current progress of garbage collection.
   *
   * @param target timestamp up to which locks must be resolved
   * @param safePoint timestamp below which reads are rejected
   * @param collectable timestamp up to which old versions may be removed
   * @param endBefore transactions that started before this timestamp are aborted, so that none
   *     blocks the safe point indefinitely
   */
  public record Progress(long target, long safePoint, long collectable, long endBefore) {}

  /**
   * A key range whose locks are not yet resolved up to the target.
   *
   * @param end exclusive; empty for the end of the key space
   * @param resolved timestamp up to which the locks are resolved, or 0 if not reported
   */
  public record Lag(ByteString start, ByteString end, long resolved) {}

  /**
   * Creates the coordinator.
   *
   * @param timestamps allocates a current timestamp
   * @param regions returns the number of regions in the cluster
   */
  public GarbageCollection(
      PdState state,
      StateLog log,
      EffectiveSettings settings,
      TimeSource time,
      Supplier<CompletableFuture<Long>> timestamps,
      IntSupplier regions) {
    this.coverage = new ResolvedLockRanges(ResolvedLockRanges.SPARE_SPANS, regions);
    this.state = state;
    this.log = log;
    this.settings = settings;
    this.time = time;
    this.timestamps = timestamps;
  }

  /**
   * Resets the in-memory state when this member becomes leader. Stores then resend their reports.
   */
  public void reset() {
    generation++;
    coverage.reset();
    choosing = false;
    advancing = false;
    chosen = false;
  }

  /**
   * Chooses a new GC target (the timestamp up to which stores must resolve locks) if the GC run
   * interval has elapsed.
   */
  public void round() {
    ScheduleConfig config = settings.config();
    if (choosing || !config.get(ClusterSettings.GC_ENABLE)) {
      return;
    }
    Duration interval = config.get(ClusterSettings.GC_RUN_INTERVAL);
    if (chosen && time.nanos() - chosenAtNanos < interval.toNanos()) {
      return;
    }
    choosing = true;
    long startedGeneration = generation;
    long life = config.get(ClusterSettings.GC_LIFE_TIME).toMillis();
    timestamps
        .get()
        .thenCompose(now -> choose(now, life))
        .whenComplete((result, failure) -> onTargetChosen(startedGeneration, failure));
  }

  /**
   * Computes the GC target as {@code now} minus the GC life time, and proposes it as the garbage
   * collector's service safe point. Other services then cannot register a lower service safe point.
   */
  private CompletableFuture<PdResult> choose(long now, long lifeMillis) {
    long desired = Timestamps.of(Math.max(0, Timestamps.physicalMillis(now) - lifeMillis), 0);
    return log.propose(
        new PdCommand.UpdateServiceSafePoint(
            ServiceSafePointRecord.GC_WORKER, desired, Long.MAX_VALUE, time.wallMillis() / 1000));
  }

  /**
   * Advances the GC safe point at a client's request, but not past an unexpired service safe point.
   * The requested value first becomes the garbage collector's own service safe point, so that no
   * service can concurrently register a lower value.
   */
  public CompletableFuture<PdResult> advanceTo(long safePoint) {
    return log.propose(
            new PdCommand.UpdateServiceSafePoint(
                ServiceSafePointRecord.GC_WORKER,
                safePoint,
                Long.MAX_VALUE,
                time.wallMillis() / 1000))
        .thenCompose(
            result -> {
              if (!(result instanceof PdResult.LowestServiceSafePoint lowest)) {
                throw new IllegalStateException("unexpected result " + result);
              }
              return log.propose(
                  new PdCommand.AdvanceSafePoint(
                      min(safePoint, lowest.serviceSafePoint().safePoint())));
            });
  }

  private void onTargetChosen(long startedGeneration, Throwable failure) {
    if (startedGeneration != generation) {
      return;
    }
    choosing = false;
    if (failure != null) {
      LOG.info("Failed to choose a garbage collection target: reason={}", failure.getMessage());
      return;
    }
    chosen = true;
    chosenAtNanos = time.nanos();
    LOG.debug("Chose a garbage collection target: target={}", Long.toUnsignedString(target()));
    advance();
  }

  /**
   * Records the key ranges in which a store has resolved locks. The ranges may belong to regions
   * that have since been merged. Where ranges in the same report overlap, the overlapping part is
   * processed only once.
   */
  public void report(List<ResolvedRange> resolved) {
    List<ResolvedRange> inOrder = new ArrayList<>(resolved);
    inOrder.sort(Comparator.comparing(ResolvedRange::getStartKey, RegionKeyOrder.ORDER));
    ByteString reached = ByteString.EMPTY;
    for (ResolvedRange range : inOrder) {
      ByteString start =
          RegionKeyOrder.compare(range.getStartKey(), reached) < 0 ? reached : range.getStartKey();
      coverage.add(start, range.getEndKey(), range.getResolved());
      if (range.getEndKey().isEmpty()) {
        break;
      }
      reached =
          RegionKeyOrder.compare(reached, range.getEndKey()) < 0 ? range.getEndKey() : reached;
    }
    if (!resolved.isEmpty()) {
      advance();
    }
  }

  private void advance() {
    long reached = min(coverage.lowest(), target());
    if (advancing
        || Long.compareUnsigned(reached, state.safePoint()) <= 0
        || !settings.config().get(ClusterSettings.GC_ENABLE)) {
      return;
    }
    advancing = true;
    long startedGeneration = generation;
    log.propose(new PdCommand.AdvanceSafePoint(reached))
        .whenComplete(
            (result, failure) -> {
              if (startedGeneration != generation) {
                return;
              }
              advancing = false;
              if (failure != null) {
                LOG.info("Failed to advance the GC safe point: reason={}", failure.getMessage());
              } else {
                LOG.info(
                    "Advanced the GC safe point: timestamp={}", Long.toUnsignedString(reached));
              }
            });
  }

  /** Returns the current progress of garbage collection. */
  public Progress progress() {
    long safePoint = state.safePoint();
    return new Progress(
        target(), safePoint, min(safePoint, coverage.lowest()), endBefore(settings.config()));
  }

  /**
   * Returns the start timestamp below which transactions are aborted. It never exceeds the target,
   * so transactions younger than the GC life time are never aborted.
   */
  private long endBefore(ScheduleConfig config) {
    Duration extraWait =
        config
            .get(ClusterSettings.GC_MAX_WAIT_TIME)
            .minus(config.get(ClusterSettings.GC_LIFE_TIME));
    long millis = Math.max(0, extraWait.toMillis());
    return Timestamps.of(Math.max(0, Timestamps.physicalMillis(target()) - millis), 0);
  }

  /** Returns the ranges that keep the safe point from reaching the target, in key order. */
  public List<Lag> lagging(int limit) {
    return coverage.behind(target(), limit).stream()
        .map(span -> new Lag(span.start(), span.end(), span.resolved()))
        .toList();
  }

  /**
   * Returns the GC target, which is the greater of the lowest service safe point and the GC safe
   * point.
   */
  private long target() {
    long lowestService =
        state.lowestServiceSafePoint().map(ServiceSafePointRecord::safePoint).orElse(0L);
    return Long.compareUnsigned(lowestService, state.safePoint()) >= 0
        ? lowestService
        : state.safePoint();
  }

  private static long min(long a, long b) {
    return Long.compareUnsigned(a, b) <= 0 ? a : b;
  }
}

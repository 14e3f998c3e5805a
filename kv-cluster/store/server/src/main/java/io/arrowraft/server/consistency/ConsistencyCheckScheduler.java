package io.arrowraft.server.consistency;

import io.arrowraft.runtime.EventLoop;
import io.arrowraft.server.region.RegionView;
import io.arrowraft.server.replica.Replica;
import io.arrowraft.server.replica.ReplicaHost;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules background consistency checks of the regions led by this store, one at a time, least
 * recently checked first. The pause after each check is long enough to hash all of the region's
 * replicas at the configured rate. Because every store does the same, each store hashes about as
 * many bytes for other stores as they hash for it. Confined to the control loop.
 */
final class ConsistencyCheckScheduler {
  private static final Logger LOG = LoggerFactory.getLogger(ConsistencyCheckScheduler.class);

  /** Maximum delay before the first check, which avoids adding load during startup. */
  private static final Duration START_PAUSE = Duration.ofMinutes(5);

  private final ReplicaHost<?> host;
  private final EventLoop loop;
  private final ConsistencyChecks checks;
  private final ConsistencyCheckRate pace;
  private final Counter compared;

  /** Check times of the regions led by this store. The gauge reads this from any thread. */
  private final Map<Long, CheckTimes> checkTimes = new ConcurrentHashMap<>();

  private boolean inProgress;
  private long dueNanos;

  /**
   * Consistency check times of a region. Both are initialized to the time when the scheduler first
   * saw the region.
   *
   * @param turnNanos when the last check started
   * @param comparedNanos when the replicas were last successfully compared
   */
  private record CheckTimes(long turnNanos, long comparedNanos) {}

  /**
   * Creates the scheduler.
   *
   * @param loop the control loop
   */
  ConsistencyCheckScheduler(
      ReplicaHost<?> host, EventLoop loop, ConsistencyCheckRate pace, ConsistencyChecks checks) {
    this.host = host;
    this.loop = loop;
    this.checks = checks;
    this.pace = pace;
    this.dueNanos = now() + Math.min(START_PAUSE.toNanos(), pace.round().toNanos() / 10);
    this.compared =
        Counter.builder("arrowraft_store_consistency_checks_total")
            .description(
                "Background consistency checks completed for regions that this store leads")
            .register(host.environment().meters());
    Gauge.builder(
            "arrowraft_store_consistency_oldest_check_seconds", this, rounds -> rounds.oldest())
        .description(
            "Longest time since the last successful consistency check of any region that this store"
                + " leads")
        .register(host.environment().meters());
  }

  private double oldest() {
    long now = now();
    long oldest = 0;
    for (CheckTimes each : checkTimes.values()) {
      oldest = Math.max(oldest, now - each.comparedNanos());
    }
    return oldest / (double) TimeUnit.SECONDS.toNanos(1);
  }

  /** Starts the next check if it is due. */
  void visit() {
    long now = now();
    if (inProgress || now - dueNanos < 0) {
      return;
    }
    refreshLedRegions(now);
    checkTimes.entrySet().stream()
        .min(
            Comparator.<Map.Entry<Long, CheckTimes>>comparingLong(
                    each -> each.getValue().turnNanos())
                .thenComparing(Map.Entry.comparingByKey()))
        .flatMap(next -> host.directory().find(next.getKey()))
        .ifPresent(peer -> begin(peer, now));
  }

  private void refreshLedRegions(long now) {
    checkTimes.keySet().removeIf(regionId -> !isLed(regionId));
    for (Replica each : host.directory().all()) {
      if (isLed(each.regionId())) {
        checkTimes.putIfAbsent(each.regionId(), new CheckTimes(now, now));
      }
    }
  }

  private boolean isLed(long regionId) {
    return host.directory()
        .find(regionId)
        .flatMap(Replica::view)
        .filter(RegionView::isLeader)
        .isPresent();
  }

  private void begin(Replica peer, long now) {
    RegionView view = peer.view().orElse(null);
    if (view == null) {
      return;
    }
    Duration cost = pace.timeFor(view.approximateBytes() * view.region().getPeersCount());
    Duration share = pace.round().dividedBy(Math.max(1, checkTimes.size()));
    dueNanos = now + Math.max(cost.toNanos(), share.toNanos());
    inProgress = true;
    checkTimes.computeIfPresent(
        peer.regionId(), (regionId, before) -> new CheckTimes(now, before.comparedNanos()));
    checks
        .checkInBackground(peer, view.approximateBytes())
        .whenComplete(
            (report, failure) -> loop.execute(() -> ended(peer.regionId(), report, failure)));
  }

  private void ended(long regionId, ConsistencyReport report, Throwable failure) {
    inProgress = false;
    if (failure != null) {
      LOG.debug("Consistency check failed: region={}", regionId, failure);
    } else if (report.verdict() != ConsistencyReport.Verdict.UNDECIDED
        && report.verdict() != ConsistencyReport.Verdict.INCOMPLETE) {
      compared.increment();
      checkTimes.computeIfPresent(
          regionId, (id, before) -> new CheckTimes(before.turnNanos(), now()));
    }
  }

  private long now() {
    return host.environment().time().nanos();
  }
}

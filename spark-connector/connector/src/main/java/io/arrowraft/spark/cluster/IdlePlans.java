package io.arrowraft.spark.cluster;

import io.arrowraft.spark.planner.cluster.ReadableCluster;
import io.arrowraft.spark.planner.options.HoldTimes;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Retains old versions for plans that have finished but may run again. A Dataset that is collected
 * twice, or a cache that lost a partition, reads at the timestamp of its first run. Its versions
 * are retained while the application references the plan, but for at most {@link HoldTimes#idle}
 * after its last run, because old versions slow down all reads.
 *
 * <p>A service safe point at the oldest timestamp also protects all later ones, so there is one per
 * cluster regardless of the number of plans. Not thread-safe; guarded by the lock of {@link
 * RunningQueries}.
 */
final class IdlePlans {
  private static final Logger LOG = LoggerFactory.getLogger(IdlePlans.class);

  private final SafePointRegistrar registrar;
  private final Map<String, Cluster> clusters = new HashMap<>();

  /** Registers service safe points. */
  @FunctionalInterface
  interface SafePointRegistrar {
    CompletableFuture<ReadableCluster.Hold> registration(
        ReadableCluster cluster, long timestamp, HoldTimes times);
  }

  /**
   * The plans that may run again at one timestamp.
   *
   * @param plans weakly referenced plans; an entry disappears when the JVM garbage collects it
   */
  record Plans(ReadableCluster cluster, long timestamp, HoldTimes times, Set<?> plans) {}

  private record Idle(Plans plans, long sinceNanos) {
    boolean isExpired(long nowNanos) {
      return plans.plans().isEmpty() || nowNanos - sinceNanos >= plans.times().idle().toNanos();
    }
  }

  private static final class Cluster {
    private final TreeMap<Long, Idle> byTimestamp = new TreeMap<>();
    private long safePointTimestamp;
    private CompletableFuture<ReadableCluster.Hold> registration;

    /**
     * Adopts a new service safe point and releases the previous one once the registration
     * completes.
     */
    void replaceSafePoint(long timestamp, CompletableFuture<ReadableCluster.Hold> taken) {
      CompletableFuture<ReadableCluster.Hold> before = registration;
      safePointTimestamp = timestamp;
      registration = taken;
      if (before != null) {
        taken.whenComplete((hold, failure) -> release(before));
      }
    }
  }

  IdlePlans(SafePointRegistrar registrar) {
    this.registrar = registrar;
  }

  private static void release(CompletableFuture<ReadableCluster.Hold> registration) {
    registration.thenAccept(ReadableCluster.Hold::close);
  }

  /**
   * Records the plans of a finished query.
   *
   * @param registration the query's service safe point; this object takes ownership of it
   */
  void add(Plans plans, CompletableFuture<ReadableCluster.Hold> registration, long nowNanos) {
    if (plans.times().idle().isZero() || plans.plans().isEmpty()) {
      release(registration);
      return;
    }
    Cluster cluster = clusters.computeIfAbsent(plans.cluster().address(), address -> new Cluster());
    cluster.byTimestamp.put(plans.timestamp(), new Idle(plans, nowNanos));
    if (cluster.registration == null || plans.timestamp() < cluster.safePointTimestamp) {
      cluster.replaceSafePoint(plans.timestamp(), registration);
    } else {
      release(registration);
    }
  }

  /**
   * Releases the versions of plans that are unreachable or have been idle too long. Must be called
   * periodically.
   */
  void releaseExpired(long nowNanos) {
    for (Iterator<Cluster> each = clusters.values().iterator(); each.hasNext(); ) {
      Cluster cluster = each.next();
      cluster.byTimestamp.values().removeIf(idle -> idle.isExpired(nowNanos));
      if (cluster.byTimestamp.isEmpty()) {
        release(cluster.registration);
        each.remove();
      } else if (cluster.byTimestamp.firstKey() > cluster.safePointTimestamp) {
        advance(cluster, cluster.byTimestamp.firstEntry().getValue().plans());
      }
    }
  }

  private void advance(Cluster cluster, Plans oldest) {
    try {
      cluster.replaceSafePoint(
          oldest.timestamp(),
          registrar.registration(oldest.cluster(), oldest.timestamp(), oldest.times()));
    } catch (RuntimeException failure) {
      LOG.warn(
          "Failed to advance the service safe point of idle plans, so old versions are retained"
              + " longer: cluster={}",
          oldest.cluster().address(),
          failure);
    }
  }

  /** Releases all service safe points. */
  void close() {
    clusters.values().forEach(cluster -> release(cluster.registration));
    clusters.clear();
  }
}

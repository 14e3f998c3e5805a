package io.arrowraft.pd.http;

import io.arrowraft.pd.flow.HotRegion;
import io.arrowraft.pd.flow.Rates;
import io.arrowraft.pd.gc.GarbageCollection;
import io.arrowraft.pd.job.JobRegistry;
import io.arrowraft.pd.member.MemberCalls;
import io.arrowraft.pd.operator.OperatorProgress;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.settings.ScheduleConfig;
import io.arrowraft.pd.state.ServiceSafePointRecord;
import io.arrowraft.pd.store.StoreStatus;
import io.arrowraft.proto.pdpb.StoreStats;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * An immutable snapshot of the leader's view of the cluster.
 *
 * @param stores all stores except tombstones, ordered by id
 * @param regions in key order, with the peers on disconnected stores marked as down
 * @param running the running operators
 * @param finished the operators that finished in the last hour, newest first
 */
public record ClusterStatus(
    List<StoreEntry> stores,
    List<RegionInfo> regions,
    List<HotRegion> hotReads,
    List<HotRegion> hotWrites,
    List<OperatorProgress> running,
    List<OperatorProgress> finished,
    Gc gc,
    List<JobRegistry.Entry> jobs,
    ScheduleConfig config) {

  /** Reads the state of a member. Thread-safe. */
  public interface Reader {
    /**
     * Returns the whole state, or fails with {@code NotLeaderException}.
     *
     * @param executor does the work that grows with the number of regions
     */
    CompletableFuture<ClusterStatus> status(Executor executor);

    /** Returns only the stores, or fails with {@code NotLeaderException}. */
    CompletableFuture<List<StoreEntry>> stores();

    /** Checks the health of all members. */
    CompletableFuture<List<MemberCalls.Health>> members();
  }

  /**
   * A store and the replicas on it.
   *
   * @param state Up, Disconnected, Down or Offline
   * @param connected whether the store has sent a heartbeat recently
   */
  public record StoreEntry(
      StoreStatus status,
      String state,
      boolean connected,
      boolean lowOnSpace,
      int regions,
      int leaders,
      int learners,
      Rates reads,
      Rates writes) {
    public long id() {
      return status.id();
    }

    public String address() {
      return status.meta().getAddress();
    }

    public StoreStats stats() {
      return status.stats();
    }
  }

  /**
   * The state of garbage collection.
   *
   * @param lagging the first ranges whose locks are not yet resolved
   */
  public record Gc(
      GarbageCollection.Progress progress,
      List<ServiceSafePointRecord> services,
      List<GarbageCollection.Lag> lagging) {
    /** Returns the service safe point that keeps the target below the GC life time, if any. */
    public Optional<ServiceSafePointRecord> holder() {
      return services.stream()
          .min(Comparator.comparing(ServiceSafePointRecord::safePoint, Long::compareUnsigned))
          .filter(lowest -> !lowest.service().equals(ServiceSafePointRecord.GC_WORKER));
    }
  }
}

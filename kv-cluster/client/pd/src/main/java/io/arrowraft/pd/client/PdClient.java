package io.arrowraft.pd.client;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.keys.WallClock;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.metapb.Store;
import io.arrowraft.proto.pd.GcProgress;
import io.arrowraft.proto.pd.JobReport;
import io.arrowraft.proto.pd.ResolvedRange;
import io.arrowraft.proto.pd.SqlCollectRequest;
import io.arrowraft.proto.pd.SqlCollectResponse;
import io.arrowraft.proto.pd.SqlPollRequest;
import io.arrowraft.proto.pd.SqlPollResponse;
import io.arrowraft.proto.pd.SyncRecoveryRecordRequest;
import io.arrowraft.proto.pd.SyncRecoveryRecordResponse;
import io.arrowraft.proto.pdpb.StoreHeartbeatResponse;
import io.arrowraft.proto.pdpb.StoreStats;
import io.arrowraft.rpc.route.ClusterNodes;
import io.arrowraft.runtime.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Client API of the placement driver. Futures complete within the configured timeout and fail only
 * with {@link PdException}.
 */
public interface PdClient extends AutoCloseable {

  // Timestamps and ids.

  /** Returns the cluster id, which is learned on first contact. */
  CompletableFuture<Long> clusterId();

  /** Returns a timestamp greater than all timestamps allocated before this call. */
  CompletableFuture<Timestamp> timestamp();

  /** Allocates a cluster-wide unique id, which is never reused. */
  CompletableFuture<Long> allocateId();

  // Routing. Keys use the same encoding as region boundaries.

  /**
   * Returns the region that contains {@code key}, or empty if the placement driver has no such
   * region yet.
   */
  CompletableFuture<Optional<PdRegion>> region(Bytes key);

  /** Returns the region that precedes the one containing {@code key}. */
  CompletableFuture<Optional<PdRegion>> previousRegion(Bytes key);

  /** Returns the region with the given id. */
  CompletableFuture<Optional<PdRegion>> regionById(long regionId);

  /**
   * Returns up to {@code limit} regions that overlap [start, end), in key order. An empty {@code
   * end} means the end of the key space. A result shorter than {@code limit} means that there are
   * no more regions.
   */
  CompletableFuture<List<PdRegion>> scanRegions(Bytes start, Bytes end, int limit);

  /** Returns size statistics for the regions that overlap [start, end). */
  CompletableFuture<RangeStatistics> rangeStatistics(Bytes start, Bytes end);

  /**
   * Returns a timestamp before which unsafe recovery may have lost writes to [start, end), or zero.
   * It is recorded before a rebuilt region serves, so call this after the reads that it validates.
   */
  CompletableFuture<Timestamp> lastRecovery(Bytes start, Bytes end);

  /** Returns the relation between the clock and the timestamps since the GC safe point. */
  CompletableFuture<WallClock> wallClock();

  /** Records that an import or a range deletion is about to change a range, or just has. */
  CompletableFuture<Void> recordRewrite(KeyRange range);

  /** Returns ranges that contain all those recorded after a timestamp that GC has not passed. */
  CompletableFuture<List<KeyRange>> rewritesSince(Timestamp after);

  /**
   * Registers a lease on the schema of a table.
   *
   * @param holder identifies this client
   * @param start the timestamp at which the client read the schema
   * @return false if the schema may have changed since then. A placement driver that does not track
   *     leases grants every lease
   */
  CompletableFuture<Boolean> acquireSchemaLease(long tableId, long holder, Timestamp start);

  /**
   * Prevents further leases on the schemas of a table that were read before a timestamp, and waits
   * until the other clients have released them or they have expired.
   *
   * @return an upper bound on the start of any such lease that another client holds; {@code before}
   *     itself if the placement driver does not track leases
   */
  CompletableFuture<Timestamp> revokeSchemaLeases(long tableId, long holder, Timestamp before);

  /**
   * Waits, at most for the length of a lease, until leases of a holder are revoked.
   *
   * @return for each table id, the timestamp before which its leases were revoked
   */
  CompletableFuture<Map<Long, Long>> watchSchemaLeases(long holder);

  /**
   * Reports that a holder no longer uses the schemas of a table that it read before a timestamp.
   */
  CompletableFuture<Void> releaseSchemaLeases(long tableId, long holder, Timestamp before);

  /** Reports the progress of a job. A placement driver of an older release ignores the report. */
  CompletableFuture<Void> reportJob(JobReport job);

  /** Registers an SQL server, and waits briefly for a request to it. */
  CompletableFuture<SqlPollResponse> pollSqlRequest(SqlPollRequest poll);

  /** Requests a report from every SQL server. */
  CompletableFuture<SqlCollectResponse> collectSqlReports(SqlCollectRequest request);

  /** Returns the store with the given id, even if it is a tombstone. */
  CompletableFuture<Optional<StoreInfo>> store(long storeId);

  /** Returns all stores except tombstones, ordered by id. */
  CompletableFuture<List<StoreInfo>> stores();

  /** Returns a cache of the addresses of {@link #stores}, through which calls can be forwarded. */
  default ClusterNodes storeAddresses(TimeSource time) {
    return ClusterNodes.stores(
        () -> stores().thenApply(all -> all.stream().map(StoreInfo::address).toList()), time);
  }

  // Calls made by stores.

  /** Returns whether the cluster has been bootstrapped with its first store and region. */
  CompletableFuture<Boolean> isBootstrapped();

  /**
   * Bootstraps the cluster by registering its first store and region.
   *
   * @return false if the cluster was already bootstrapped, by this or another store; the caller
   *     must then look up the existing state
   */
  CompletableFuture<Boolean> bootstrap(Store store, Region region);

  /** Registers a store or updates its metadata. */
  CompletableFuture<Void> putStore(Store store);

  /** Sends a store heartbeat with the store's statistics. */
  CompletableFuture<StoreHeartbeatResponse> storeHeartbeat(StoreStats stats);

  /**
   * Acknowledges a store's durable recovery record, and returns the current one.
   *
   * @param request the request without its header
   */
  CompletableFuture<SyncRecoveryRecordResponse> syncRecoveryRecord(
      SyncRecoveryRecordRequest request);

  /** Opens the stream that carries region heartbeats and scheduling commands. */
  RegionHeartbeats openRegionHeartbeats(RegionHeartbeats.Listener listener);

  /** Allocates ids for {@code count} new regions to be split from {@code region}. */
  CompletableFuture<List<SplitIds>> askBatchSplit(Region region, int count);

  /**
   * Reports the regions that result from a split, so that routing is correct before their first
   * heartbeats.
   */
  CompletableFuture<Void> reportBatchSplit(List<Region> regions);

  // Administrative operations.

  /** Requests that regions be scattered across the stores. */
  CompletableFuture<Void> scatter(List<Long> regionIds, String group);

  /**
   * Requests region splits at {@code keys}.
   *
   * @return the ids of the regions that start at these keys
   */
  CompletableFuture<List<Long>> splitRegions(List<Bytes> keys);

  // Garbage collection.

  /**
   * Reports, for the regions that a store leads, the timestamps up to which locks have been
   * resolved.
   *
   * @return the current progress of garbage collection
   */
  CompletableFuture<GcProgress> reportGarbageCollection(long storeId, List<ResolvedRange> resolved);

  /**
   * Returns the GC safe point. No version needed by a read at or after this timestamp has been
   * collected.
   */
  CompletableFuture<Timestamp> gcSafePoint();

  /**
   * Advances the GC safe point, which never moves backward, and returns the safe point now in
   * effect.
   */
  CompletableFuture<Timestamp> advanceGcSafePoint(Timestamp safePoint);

  /**
   * Sets a service safe point, which keeps garbage collection from passing {@code safePoint} for
   * {@code timeToLive}. A zero TTL removes it. Returns the lowest service safe point.
   */
  CompletableFuture<MinServiceSafePoint> updateServiceSafePoint(
      String service, Duration timeToLive, Timestamp safePoint);

  /**
   * Fails pending calls and rejects new ones. The caller remains responsible for closing the RPC
   * client and the event loop.
   */
  @Override
  void close();
}

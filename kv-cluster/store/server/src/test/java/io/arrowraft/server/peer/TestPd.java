package io.arrowraft.server.peer;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.keys.WallClock;
import io.arrowraft.pd.client.MinServiceSafePoint;
import io.arrowraft.pd.client.PdClient;
import io.arrowraft.pd.client.PdException;
import io.arrowraft.pd.client.PdRegion;
import io.arrowraft.pd.client.RangeStatistics;
import io.arrowraft.pd.client.RegionHeartbeats;
import io.arrowraft.pd.client.SplitIds;
import io.arrowraft.pd.client.StoreInfo;
import io.arrowraft.proto.metapb.Peer;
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
import io.arrowraft.proto.pdpb.Merge;
import io.arrowraft.proto.pdpb.RegionHeartbeatRequest;
import io.arrowraft.proto.pdpb.RegionHeartbeatResponse;
import io.arrowraft.proto.pdpb.StoreHeartbeatResponse;
import io.arrowraft.proto.pdpb.StoreStats;
import io.arrowraft.proto.pdpb.TransferLeader;
import io.arrowraft.runtime.rpc.ProtocolVersion;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.server.state.KeyRanges;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * In-memory placement driver that records the reports it receives and sends commands on behalf of a
 * test.
 */
public final class TestPd {
  public static final long CLUSTER = 77;
  public static final int SPLIT_KEYS_MAX = 10_000;

  private final TreeMap<Long, RegionHeartbeatRequest> reports = new TreeMap<>();
  private final TreeSet<Long> lost = new TreeSet<>();
  private final TreeMap<Long, Store> stores = new TreeMap<>();
  private final List<RegionHeartbeats.Listener> streams = new ArrayList<>();
  private final List<StoreStats> storeReports = new ArrayList<>();
  private final long clusterId;
  private long nextId = 1000;

  /** Makes id allocation continue after the given id. */
  synchronized void allocateIdsAfter(long id) {
    nextId = id;
  }

  private Region first;
  private int reportCount;
  private boolean tombstones;
  private int failuresLeft;

  private long lastMillis;
  private final List<ResolvedRange> resolvedRanges = new ArrayList<>();
  private GcProgress gcProgress = GcProgress.getDefaultInstance();
  private long unannouncedSafePoint;

  public TestPd() {
    this(CLUSTER);
  }

  public TestPd(long clusterId) {
    this.clusterId = clusterId;
  }

  /** Creates a client for one store. */
  public PdClient client() {
    return new Client();
  }

  /** Returns the latest heartbeat of a region. */
  public synchronized Optional<RegionHeartbeatRequest> report(long regionId) {
    return Optional.ofNullable(reports.get(regionId));
  }

  public synchronized List<RegionHeartbeatRequest> reports() {
    return new ArrayList<>(reports.values());
  }

  public synchronized int reportCount() {
    return reportCount;
  }

  /** Fails the next {@code requests} cluster id requests, which a store sends first at startup. */
  public synchronized void failClusterIdRequests(int requests) {
    failuresLeft = requests;
  }

  private synchronized boolean consumeFailure() {
    return failuresLeft > 0 && failuresLeft-- > 0;
  }

  private static <T> CompletableFuture<T> unreachable() {
    return CompletableFuture.failedFuture(
        new PdException(PdException.Code.UNREACHABLE, "simulated placement driver outage"));
  }

  /** Rejects all further store heartbeats as if every store had been removed. */
  public synchronized void removeStores() {
    tombstones = true;
  }

  public synchronized List<StoreStats> storeReports() {
    return new ArrayList<>(storeReports);
  }

  /** Sets the physical time from which timestamps are allocated. */
  public synchronized void setTime(long millis) {
    lastMillis = millis;
  }

  /** Sets the garbage collection progress that is returned to stores. */
  public synchronized void setGcProgress(GcProgress progress) {
    gcProgress = progress;
  }

  /**
   * Sets a GC safe point that is returned only by {@code gcSafePoint()} and is omitted from
   * responses to the stores' GC reports.
   */
  public synchronized void setUnannouncedSafePoint(long timestamp) {
    unannouncedSafePoint = timestamp;
  }

  /** Returns the ranges for which stores have reported resolved locks, in order of arrival. */
  public synchronized List<ResolvedRange> resolvedRanges() {
    return List.copyOf(resolvedRanges);
  }

  public synchronized Optional<Region> firstRegion() {
    return Optional.ofNullable(first);
  }

  public synchronized Optional<Store> store(long storeId) {
    return Optional.ofNullable(stores.get(storeId));
  }

  /** Sends a command to merge {@code source} into {@code target}. */
  public void sendMerge(long source, Region target) {
    sendCommand(
        RegionHeartbeatResponse.newBuilder()
            .setRegionId(source)
            .setMerge(Merge.newBuilder().setTarget(target))
            .build());
  }

  /** Sends a command to transfer the region's leadership to {@code successor}. */
  public void sendTransferLeader(long regionId, Peer successor) {
    sendCommand(
        RegionHeartbeatResponse.newBuilder()
            .setRegionId(regionId)
            .setTransferLeader(TransferLeader.newBuilder().setPeer(successor))
            .build());
  }

  /** Sends a command on all heartbeat streams. Stores that do not lead the region ignore it. */
  public void sendCommand(RegionHeartbeatResponse command) {
    List<RegionHeartbeats.Listener> listeners;
    synchronized (this) {
      listeners = new ArrayList<>(streams);
    }
    listeners.forEach(stream -> stream.onCommand(command));
  }

  /** Discards all region reports and simulates a reconnect of every heartbeat stream. */
  public void reconnect() {
    List<RegionHeartbeats.Listener> listeners;
    synchronized (this) {
      reports.clear();
      listeners = new ArrayList<>(streams);
    }
    listeners.forEach(RegionHeartbeats.Listener::onConnected);
  }

  private static PdRegion infoOf(RegionHeartbeatRequest report) {
    return new PdRegion(report.getRegion(), Optional.of(report.getLeader()));
  }

  /** Drops all further heartbeats of the region. */
  public synchronized void dropReportsOf(long regionId) {
    lost.add(regionId);
  }

  public synchronized void stopDroppingReports() {
    lost.clear();
  }

  private synchronized void onReport(RegionHeartbeatRequest report) {
    if (lost.contains(report.getRegion().getId())) {
      return;
    }
    reportCount++;
    RegionHeartbeatRequest known = reports.get(report.getRegion().getId());
    boolean outdated =
        reports.values().stream()
            .anyMatch(
                other ->
                    other.getRegion().getId() != report.getRegion().getId()
                        && KeyRanges.overlap(other.getRegion(), report.getRegion())
                        && other.getRegion().getRegionEpoch().getVersion()
                            > report.getRegion().getRegionEpoch().getVersion());
    if (outdated) {
      return;
    }
    if (known == null
        || known.getRegion().getRegionEpoch().getVersion()
            <= report.getRegion().getRegionEpoch().getVersion()) {
      reports
          .values()
          .removeIf(
              other ->
                  KeyRanges.overlap(other.getRegion(), report.getRegion())
                      && other.getRegion().getRegionEpoch().getVersion()
                          < report.getRegion().getRegionEpoch().getVersion());
      reports.put(report.getRegion().getId(), report);
    }
  }

  private static <T> CompletableFuture<T> done(T value) {
    return CompletableFuture.completedFuture(value);
  }

  private final class Client implements PdClient {
    @Override
    public CompletableFuture<Long> clusterId() {
      return consumeFailure() ? unreachable() : done(clusterId);
    }

    @Override
    public CompletableFuture<Timestamp> timestamp() {
      synchronized (TestPd.this) {
        return done(Timestamp.of(++lastMillis, 0));
      }
    }

    @Override
    public CompletableFuture<Long> allocateId() {
      synchronized (TestPd.this) {
        return done(++nextId);
      }
    }

    @Override
    public CompletableFuture<Optional<PdRegion>> region(Bytes key) {
      synchronized (TestPd.this) {
        return done(
            reports.values().stream()
                .filter(report -> KeyRanges.contains(report.getRegion(), key.toByteArray()))
                .map(TestPd::infoOf)
                .findFirst());
      }
    }

    @Override
    public CompletableFuture<Optional<PdRegion>> previousRegion(Bytes key) {
      return unused();
    }

    @Override
    public CompletableFuture<Optional<PdRegion>> regionById(long regionId) {
      synchronized (TestPd.this) {
        if (reports.containsKey(regionId)) {
          return done(Optional.of(infoOf(reports.get(regionId))));
        }
        return done(
            first != null && first.getId() == regionId
                ? Optional.of(new PdRegion(first, Optional.empty()))
                : Optional.empty());
      }
    }

    @Override
    public CompletableFuture<List<PdRegion>> scanRegions(Bytes start, Bytes end, int limit) {
      synchronized (TestPd.this) {
        return done(
            reports.values().stream()
                .filter(
                    report ->
                        KeyRanges.overlap(
                            report.getRegion(), start.toByteArray(), end.toByteArray()))
                .sorted(
                    (one, other) ->
                        KeyRanges.compare(
                            one.getRegion().getStartKey(), other.getRegion().getStartKey()))
                .map(TestPd::infoOf)
                .limit(limit)
                .toList());
      }
    }

    @Override
    public CompletableFuture<Boolean> acquireSchemaLease(long table, long holder, Timestamp start) {
      return unused();
    }

    @Override
    public CompletableFuture<Timestamp> revokeSchemaLeases(
        long table, long holder, Timestamp before) {
      return unused();
    }

    @Override
    public CompletableFuture<Map<Long, Long>> watchSchemaLeases(long holder) {
      return unused();
    }

    @Override
    public CompletableFuture<Void> releaseSchemaLeases(long table, long holder, Timestamp before) {
      return unused();
    }

    @Override
    public CompletableFuture<Void> recordRewrite(KeyRange range) {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<List<KeyRange>> rewritesSince(Timestamp after) {
      return unused();
    }

    @Override
    public CompletableFuture<WallClock> wallClock() {
      return unused();
    }

    @Override
    public CompletableFuture<Timestamp> lastRecovery(Bytes start, Bytes end) {
      return unused();
    }

    @Override
    public CompletableFuture<SqlPollResponse> pollSqlRequest(SqlPollRequest poll) {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<SqlCollectResponse> collectSqlReports(SqlCollectRequest request) {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Void> reportJob(JobReport job) {
      return unused();
    }

    @Override
    public CompletableFuture<RangeStatistics> rangeStatistics(Bytes start, Bytes end) {
      return unused();
    }

    @Override
    public CompletableFuture<Optional<StoreInfo>> store(long storeId) {
      synchronized (TestPd.this) {
        return done(Optional.ofNullable(stores.get(storeId)).map(StoreInfo::new));
      }
    }

    @Override
    public CompletableFuture<List<StoreInfo>> stores() {
      return unused();
    }

    @Override
    public CompletableFuture<Boolean> isBootstrapped() {
      synchronized (TestPd.this) {
        return done(first != null);
      }
    }

    @Override
    public CompletableFuture<Boolean> bootstrap(Store store, Region region) {
      synchronized (TestPd.this) {
        if (first != null) {
          return done(false);
        }
        first = region;
        stores.put(store.getId(), store);
        return done(true);
      }
    }

    @Override
    public CompletableFuture<Void> putStore(Store store) {
      synchronized (TestPd.this) {
        stores.put(store.getId(), store);
        return done(null);
      }
    }

    @Override
    public CompletableFuture<StoreHeartbeatResponse> storeHeartbeat(StoreStats stats) {
      synchronized (TestPd.this) {
        storeReports.add(stats);
        if (tombstones) {
          return CompletableFuture.failedFuture(
              new PdException(PdException.Code.STORE_REMOVED, "the store has been removed"));
        }
        return done(
            StoreHeartbeatResponse.newBuilder()
                .setClusterVersion(ProtocolVersion.CURRENT.toString())
                .build());
      }
    }

    @Override
    public RegionHeartbeats openRegionHeartbeats(RegionHeartbeats.Listener listener) {
      synchronized (TestPd.this) {
        streams.add(listener);
      }
      listener.onConnected();
      return new RegionHeartbeats() {
        @Override
        public void report(RegionHeartbeatRequest report) {
          onReport(report);
        }

        @Override
        public void close() {
          synchronized (TestPd.this) {
            streams.remove(listener);
          }
        }
      };
    }

    @Override
    public CompletableFuture<List<SplitIds>> askBatchSplit(Region region, int count) {
      if (count > SPLIT_KEYS_MAX) {
        RpcException status = new RpcException(RpcStatus.INVALID_ARGUMENT, "too many ids");
        return CompletableFuture.failedFuture(
            new PdException(PdException.Code.REJECTED, status.getMessage(), status));
      }
      synchronized (TestPd.this) {
        List<SplitIds> ids = new ArrayList<>();
        for (int i = 0; i < count; i++) {
          long regionId = ++nextId;
          List<Long> peers = new ArrayList<>();
          for (int p = 0; p < region.getPeersCount(); p++) {
            peers.add(++nextId);
          }
          ids.add(new SplitIds(regionId, peers));
        }
        return done(ids);
      }
    }

    @Override
    public CompletableFuture<Void> reportBatchSplit(List<Region> regions) {
      return done(null);
    }

    @Override
    public CompletableFuture<Void> scatter(List<Long> regionIds, String group) {
      return unused();
    }

    @Override
    public CompletableFuture<List<Long>> splitRegions(List<Bytes> keys) {
      return unused();
    }

    @Override
    public CompletableFuture<SyncRecoveryRecordResponse> syncRecoveryRecord(
        SyncRecoveryRecordRequest request) {
      return CompletableFuture.completedFuture(SyncRecoveryRecordResponse.getDefaultInstance());
    }

    @Override
    public CompletableFuture<GcProgress> reportGarbageCollection(
        long storeId, List<ResolvedRange> resolved) {
      synchronized (TestPd.this) {
        resolvedRanges.addAll(resolved);
        return done(gcProgress);
      }
    }

    @Override
    public CompletableFuture<Timestamp> gcSafePoint() {
      synchronized (TestPd.this) {
        return CompletableFuture.completedFuture(
            new Timestamp(Math.max(unannouncedSafePoint, gcProgress.getSafePoint())));
      }
    }

    @Override
    public CompletableFuture<Timestamp> advanceGcSafePoint(Timestamp safePoint) {
      return unused();
    }

    @Override
    public CompletableFuture<MinServiceSafePoint> updateServiceSafePoint(
        String service, Duration timeToLive, Timestamp safePoint) {
      return unused();
    }

    @Override
    public void close() {}

    private static <T> CompletableFuture<T> unused() {
      return CompletableFuture.failedFuture(
          new UnsupportedOperationException("stores do not use this call"));
    }
  }
}

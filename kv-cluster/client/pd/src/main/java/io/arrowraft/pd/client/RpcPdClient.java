package io.arrowraft.pd.client;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.keys.WallClock;
import io.arrowraft.proto.limits.ItemsLimit;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.metapb.Store;
import io.arrowraft.proto.metapb.StoreState;
import io.arrowraft.proto.pd.ClockLeadsRequest;
import io.arrowraft.proto.pd.GcProgress;
import io.arrowraft.proto.pd.GcReport;
import io.arrowraft.proto.pd.JobReport;
import io.arrowraft.proto.pd.LastRecoveryRequest;
import io.arrowraft.proto.pd.ListRewritesRequest;
import io.arrowraft.proto.pd.RangeStatisticsRequest;
import io.arrowraft.proto.pd.RecordRewriteRequest;
import io.arrowraft.proto.pd.ReportJobRequest;
import io.arrowraft.proto.pd.ResolvedRange;
import io.arrowraft.proto.pd.SchemaLeaseRequest;
import io.arrowraft.proto.pd.SqlCollectRequest;
import io.arrowraft.proto.pd.SqlCollectResponse;
import io.arrowraft.proto.pd.SqlPollRequest;
import io.arrowraft.proto.pd.SqlPollResponse;
import io.arrowraft.proto.pd.SyncRecoveryRecordRequest;
import io.arrowraft.proto.pd.SyncRecoveryRecordResponse;
import io.arrowraft.proto.pd.WatchSchemaLeasesRequest;
import io.arrowraft.proto.pdpb.AllocIDRequest;
import io.arrowraft.proto.pdpb.AskBatchSplitRequest;
import io.arrowraft.proto.pdpb.BootstrapRequest;
import io.arrowraft.proto.pdpb.ErrorType;
import io.arrowraft.proto.pdpb.GetAllStoresRequest;
import io.arrowraft.proto.pdpb.GetGCSafePointRequest;
import io.arrowraft.proto.pdpb.GetRegionByIDRequest;
import io.arrowraft.proto.pdpb.GetRegionRequest;
import io.arrowraft.proto.pdpb.GetRegionResponse;
import io.arrowraft.proto.pdpb.GetStoreRequest;
import io.arrowraft.proto.pdpb.IsBootstrappedRequest;
import io.arrowraft.proto.pdpb.PutStoreRequest;
import io.arrowraft.proto.pdpb.ReportBatchSplitRequest;
import io.arrowraft.proto.pdpb.RequestHeader;
import io.arrowraft.proto.pdpb.ScanRegionsRequest;
import io.arrowraft.proto.pdpb.ScatterRegionRequest;
import io.arrowraft.proto.pdpb.SplitRegionsRequest;
import io.arrowraft.proto.pdpb.StoreHeartbeatRequest;
import io.arrowraft.proto.pdpb.StoreHeartbeatResponse;
import io.arrowraft.proto.pdpb.StoreStats;
import io.arrowraft.proto.pdpb.UpdateGCSafePointRequest;
import io.arrowraft.proto.pdpb.UpdateServiceGCSafePointRequest;
import io.arrowraft.rpc.limits.Limit;
import io.arrowraft.rpc.route.ClusterNodes;
import io.arrowraft.rpc.route.RoutedRpcClient;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.Environment;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.micrometer.core.instrument.Counter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Implements {@link PdClient} on an {@link RpcClient}. */
public final class RpcPdClient implements PdClient {
  private final RpcClient rpc;
  private final EventLoop loop;
  private final LeaderFinder finder;
  private final PdCalls calls;
  private final TimestampStream timestamps;
  // Open heartbeat streams. A store opens one and keeps it for its lifetime.
  private final List<RegionHeartbeats> heartbeatStreams = new ArrayList<>();

  /**
   * Creates a client that connects to the placement driver on the first call.
   *
   * @param loop the event loop that owns the client's state; it may be shared
   */
  public RpcPdClient(
      PdClientConfig config, RpcClient transport, Environment environment, EventLoop loop) {
    this.loop = loop;
    this.finder = new LeaderFinder(config, transport, loop);
    this.rpc =
        new RoutedRpcClient(
            transport,
            ClusterNodes.members(
                () -> CompletableFuture.completedFuture(finder.members()), environment.time()),
            method -> true,
            loop,
            environment.random().generator("pd-routes"));
    this.calls =
        new PdCalls(
            config,
            rpc,
            loop,
            environment.time(),
            environment.random().generator("pd-client"),
            finder,
            Counter.builder("arrowraft_pdclient_retries_total")
                .description("Number of retries of calls to the placement driver")
                .register(environment.meters()));
    this.timestamps = new TimestampStream(config, rpc, loop, environment.time(), finder, calls);
  }

  @Override
  public CompletableFuture<Long> clusterId() {
    return calls.leader().thenApply(LeaderFinder.Leader::clusterId);
  }

  @Override
  public CompletableFuture<Timestamp> timestamp() {
    return timestamps.next();
  }

  @Override
  public CompletableFuture<Long> allocateId() {
    return calls
        .call(
            PdMethods.ALLOC_ID,
            header -> AllocIDRequest.newBuilder().setHeader(header).setCount(1).build())
        .thenApply(response -> response.getId());
  }

  @Override
  public CompletableFuture<Optional<PdRegion>> region(Bytes key) {
    return calls
        .call(
            PdMethods.GET_REGION,
            header ->
                GetRegionRequest.newBuilder()
                    .setHeader(header)
                    .setRegionKey(PdRegion.wire(key))
                    .build())
        .thenApply(RpcPdClient::regionOf);
  }

  @Override
  public CompletableFuture<Optional<PdRegion>> previousRegion(Bytes key) {
    return calls
        .call(
            PdMethods.GET_PREV_REGION,
            header ->
                GetRegionRequest.newBuilder()
                    .setHeader(header)
                    .setRegionKey(PdRegion.wire(key))
                    .build())
        .thenApply(RpcPdClient::regionOf);
  }

  @Override
  public CompletableFuture<Optional<PdRegion>> regionById(long regionId) {
    return calls
        .call(
            PdMethods.GET_REGION_BY_ID,
            header ->
                GetRegionByIDRequest.newBuilder().setHeader(header).setRegionId(regionId).build())
        .thenApply(RpcPdClient::regionOf);
  }

  private static Optional<PdRegion> regionOf(GetRegionResponse response) {
    return response.hasRegion() && response.getRegion().getId() != 0
        ? Optional.of(PdRegion.of(response.getRegion(), response.getLeader()))
        : Optional.empty();
  }

  @Override
  public CompletableFuture<List<PdRegion>> scanRegions(Bytes start, Bytes end, int limit) {
    return calls
        .call(
            PdMethods.SCAN_REGIONS,
            header ->
                ScanRegionsRequest.newBuilder()
                    .setHeader(header)
                    .setStartKey(PdRegion.wire(start))
                    .setEndKey(PdRegion.wire(end))
                    .setLimit(limit)
                    .build())
        .thenApply(
            response ->
                response.getRegionsList().stream()
                    .map(region -> PdRegion.of(region.getRegion(), region.getLeader()))
                    .toList());
  }

  @Override
  public CompletableFuture<RangeStatistics> rangeStatistics(Bytes start, Bytes end) {
    return calls
        .call(
            PdMethods.RANGE_STATISTICS,
            header ->
                RangeStatisticsRequest.newBuilder()
                    .setHeader(header)
                    .setStartKey(PdRegion.wire(start))
                    .setEndKey(PdRegion.wire(end))
                    .build())
        .thenApply(
            sum ->
                new RangeStatistics(
                    sum.getRegions(),
                    sum.getApproximateBytes(),
                    sum.getApproximateKeys(),
                    sum.getStoresList().stream()
                        .map(
                            load ->
                                new RangeStatistics.StoreLoad(
                                    load.getStoreId(), load.getLeaders(), load.getPeers()))
                        .toList()));
  }

  @Override
  public CompletableFuture<WallClock> wallClock() {
    return calls
        .call(
            PdMethods.CLOCK_LEADS,
            header -> ClockLeadsRequest.newBuilder().setHeader(header).build())
        .thenApply(
            response ->
                new WallClock(
                    response.getLeadsList().stream()
                        .map(lead -> new WallClock.Lead(lead.getFromMillis(), lead.getToMillis()))
                        .toList()))
        .exceptionallyCompose(failure -> ifUnimplemented(failure, WallClock.EXACT));
  }

  @Override
  public CompletableFuture<Void> recordRewrite(KeyRange range) {
    return calls
        .call(
            PdMethods.RECORD_REWRITE,
            header ->
                RecordRewriteRequest.newBuilder()
                    .setHeader(header)
                    .setStartKey(PdRegion.wire(range.start()))
                    .setEndKey(PdRegion.wire(range.end()))
                    .build())
        .thenAccept(response -> {})
        .exceptionallyCompose(failure -> ifUnimplemented(failure, null));
  }

  @Override
  public CompletableFuture<List<KeyRange>> rewritesSince(Timestamp after) {
    return calls
        .call(
            PdMethods.LIST_REWRITES,
            header ->
                ListRewritesRequest.newBuilder().setHeader(header).setAfter(after.value()).build())
        .thenApply(
            response ->
                response.getRangesList().stream()
                    .map(
                        range ->
                            KeyRange.of(
                                range.getStartKey().toByteArray(), range.getEndKey().toByteArray()))
                    .toList())
        .exceptionallyCompose(failure -> ifUnimplemented(failure, List.of()));
  }

  @Override
  public CompletableFuture<Timestamp> lastRecovery(Bytes start, Bytes end) {
    return calls
        .call(
            PdMethods.LAST_RECOVERY,
            header ->
                LastRecoveryRequest.newBuilder()
                    .setHeader(header)
                    .setStartKey(PdRegion.wire(start))
                    .setEndKey(PdRegion.wire(end))
                    .build())
        .thenApply(response -> new Timestamp(response.getTimestamp()))
        .exceptionallyCompose(failure -> ifUnimplemented(failure, Timestamp.ZERO));
  }

  @Override
  public CompletableFuture<Boolean> acquireSchemaLease(long tableId, long holder, Timestamp start) {
    return calls
        .call(PdMethods.ACQUIRE_SCHEMA_LEASE, header -> lease(header, tableId, holder, start))
        .thenApply(response -> response.getGranted())
        .exceptionallyCompose(failure -> ifUnimplemented(failure, true));
  }

  @Override
  public CompletableFuture<Timestamp> revokeSchemaLeases(
      long tableId, long holder, Timestamp before) {
    return calls
        .call(PdMethods.REVOKE_SCHEMA_LEASES, header -> lease(header, tableId, holder, before))
        .thenApply(response -> new Timestamp(response.getLatestStart()))
        .exceptionallyCompose(failure -> ifUnimplemented(failure, before));
  }

  @Override
  public CompletableFuture<Map<Long, Long>> watchSchemaLeases(long holder) {
    return calls
        .call(
            PdMethods.WATCH_SCHEMA_LEASES,
            header ->
                WatchSchemaLeasesRequest.newBuilder().setHeader(header).setHolder(holder).build())
        .thenApply(response -> response.getRevokedBeforeMap());
  }

  @Override
  public CompletableFuture<Void> releaseSchemaLeases(long tableId, long holder, Timestamp before) {
    return calls
        .call(PdMethods.RELEASE_SCHEMA_LEASES, header -> lease(header, tableId, holder, before))
        .thenAccept(response -> {});
  }

  @Override
  public CompletableFuture<Void> reportJob(JobReport job) {
    return calls
        .call(
            PdMethods.REPORT_JOB,
            header -> ReportJobRequest.newBuilder().setHeader(header).setJob(job).build())
        .thenAccept(response -> {})
        .exceptionallyCompose(failure -> ifUnimplemented(failure, null));
  }

  @Override
  public CompletableFuture<SqlPollResponse> pollSqlRequest(SqlPollRequest poll) {
    return calls.call(
        PdMethods.POLL_SQL_REQUEST, header -> poll.toBuilder().setHeader(header).build());
  }

  @Override
  public CompletableFuture<SqlCollectResponse> collectSqlReports(SqlCollectRequest request) {
    return calls.call(
        PdMethods.COLLECT_SQL_REPORTS, header -> request.toBuilder().setHeader(header).build());
  }

  private static SchemaLeaseRequest lease(
      RequestHeader header, long tableId, long holder, Timestamp timestamp) {
    return SchemaLeaseRequest.newBuilder()
        .setHeader(header)
        .setTableId(tableId)
        .setHolder(holder)
        .setTimestamp(timestamp.value())
        .build();
  }

  private static <T> CompletableFuture<T> ifUnimplemented(Throwable failure, T result) {
    return Async.cause(failure).getCause() instanceof RpcException rpc
            && rpc.status() == RpcStatus.UNIMPLEMENTED
        ? CompletableFuture.completedFuture(result)
        : CompletableFuture.failedFuture(Async.cause(failure));
  }

  @Override
  public CompletableFuture<Optional<StoreInfo>> store(long storeId) {
    CompletableFuture<Optional<StoreInfo>> result = new CompletableFuture<>();
    calls
        .call(
            PdMethods.GET_STORE,
            header -> GetStoreRequest.newBuilder().setHeader(header).setStoreId(storeId).build())
        .whenComplete(
            (response, failure) -> {
              if (failure == null) {
                result.complete(Optional.of(new StoreInfo(response.getStore())));
              } else if (isUnknownStore(failure)) {
                result.complete(Optional.empty());
              } else {
                Async.complete(result, null, failure);
              }
            });
    return result;
  }

  /**
   * Returns whether a failure indicates an unknown store. The protocol has no error code for this;
   * GetStore returns the gRPC status UNKNOWN.
   */
  private static boolean isUnknownStore(Throwable failure) {
    return Async.cause(failure).getCause() instanceof RpcException rpcFailure
        && rpcFailure.status() == RpcStatus.UNKNOWN;
  }

  @Override
  public CompletableFuture<List<StoreInfo>> stores() {
    return calls
        .call(
            PdMethods.GET_ALL_STORES,
            header ->
                GetAllStoresRequest.newBuilder()
                    .setHeader(header)
                    .setExcludeTombstoneStores(true)
                    .build())
        .thenApply(
            response ->
                response.getStoresList().stream()
                    .filter(store -> store.getState() != StoreState.Tombstone)
                    .map(StoreInfo::new)
                    .sorted(Comparator.comparing(StoreInfo::id))
                    .toList());
  }

  @Override
  public CompletableFuture<Boolean> isBootstrapped() {
    return calls
        .call(
            PdMethods.IS_BOOTSTRAPPED,
            header -> IsBootstrappedRequest.newBuilder().setHeader(header).build())
        .thenApply(response -> response.getBootstrapped());
  }

  @Override
  public CompletableFuture<Boolean> bootstrap(Store store, Region region) {
    return calls
        .call(
            PdMethods.BOOTSTRAP,
            header ->
                BootstrapRequest.newBuilder()
                    .setHeader(header)
                    .setStore(store)
                    .setRegion(region)
                    .build())
        .thenApply(
            response ->
                response.getHeader().getError().getType() != ErrorType.ALREADY_BOOTSTRAPPED);
  }

  @Override
  public CompletableFuture<Void> putStore(Store store) {
    return calls
        .call(
            PdMethods.PUT_STORE,
            header -> PutStoreRequest.newBuilder().setHeader(header).setStore(store).build())
        .thenApply(response -> null);
  }

  @Override
  public CompletableFuture<StoreHeartbeatResponse> storeHeartbeat(StoreStats stats) {
    return calls.call(
        PdMethods.STORE_HEARTBEAT,
        header -> StoreHeartbeatRequest.newBuilder().setHeader(header).setStats(stats).build());
  }

  @Override
  public CompletableFuture<SyncRecoveryRecordResponse> syncRecoveryRecord(
      SyncRecoveryRecordRequest request) {
    return calls.call(
        PdMethods.SYNC_RECOVERY_RECORD, header -> request.toBuilder().setHeader(header).build());
  }

  @Override
  public RegionHeartbeats openRegionHeartbeats(RegionHeartbeats.Listener listener) {
    RegionHeartbeats stream = new ReconnectingHeartbeats(rpc, loop, finder, calls, listener);
    loop.run(() -> heartbeatStreams.add(stream));
    return stream;
  }

  @Override
  public CompletableFuture<List<SplitIds>> askBatchSplit(Region region, int count) {
    return calls
        .call(
            PdMethods.ASK_BATCH_SPLIT,
            header ->
                AskBatchSplitRequest.newBuilder()
                    .setHeader(header)
                    .setRegion(region)
                    .setSplitCount(count)
                    .build())
        .thenApply(
            response ->
                response.getIdsList().stream()
                    .map(ids -> new SplitIds(ids.getNewRegionId(), ids.getNewPeerIdsList()))
                    .toList());
  }

  @Override
  public CompletableFuture<Void> reportBatchSplit(List<Region> regions) {
    return calls
        .call(
            PdMethods.REPORT_BATCH_SPLIT,
            header ->
                ReportBatchSplitRequest.newBuilder()
                    .setHeader(header)
                    .addAllRegions(regions)
                    .build())
        .thenApply(response -> null);
  }

  @Override
  public CompletableFuture<Void> scatter(List<Long> regionIds, String group) {
    return calls
        .call(
            PdMethods.SCATTER_REGION,
            header ->
                ScatterRegionRequest.newBuilder()
                    .setHeader(header)
                    .addAllRegionsId(regionIds)
                    .setGroup(group)
                    .build())
        .thenApply(response -> null);
  }

  @Override
  public CompletableFuture<List<Long>> splitRegions(List<Bytes> keys) {
    int max = Limit.of(ItemsLimit.SPLIT_KEYS).max();
    if (keys.size() <= max) {
      return splitRegionsOnce(keys);
    }
    return splitRegionsOnce(keys.subList(0, max))
        .thenCompose(
            first ->
                splitRegions(keys.subList(max, keys.size()))
                    .thenApply(rest -> Stream.concat(first.stream(), rest.stream()).toList()));
  }

  private CompletableFuture<List<Long>> splitRegionsOnce(List<Bytes> keys) {
    return calls
        .call(
            PdMethods.SPLIT_REGIONS,
            header ->
                SplitRegionsRequest.newBuilder()
                    .setHeader(header)
                    .addAllSplitKeys(keys.stream().map(PdRegion::wire).toList())
                    .build())
        .thenApply(response -> response.getRegionsIdList());
  }

  @Override
  public CompletableFuture<GcProgress> reportGarbageCollection(
      long storeId, List<ResolvedRange> resolved) {
    return calls.call(
        PdMethods.REPORT_GARBAGE_COLLECTION,
        header ->
            GcReport.newBuilder()
                .setHeader(header)
                .setStoreId(storeId)
                .addAllResolved(resolved)
                .build());
  }

  @Override
  public CompletableFuture<Timestamp> gcSafePoint() {
    return calls
        .call(
            PdMethods.GET_GC_SAFE_POINT,
            header -> GetGCSafePointRequest.newBuilder().setHeader(header).build())
        .thenApply(response -> new Timestamp(response.getSafePoint()));
  }

  @Override
  public CompletableFuture<Timestamp> advanceGcSafePoint(Timestamp safePoint) {
    return calls
        .call(
            PdMethods.UPDATE_GC_SAFE_POINT,
            header ->
                UpdateGCSafePointRequest.newBuilder()
                    .setHeader(header)
                    .setSafePoint(safePoint.value())
                    .build())
        .thenApply(response -> new Timestamp(response.getNewSafePoint()));
  }

  @Override
  public CompletableFuture<MinServiceSafePoint> updateServiceSafePoint(
      String service, Duration timeToLive, Timestamp safePoint) {
    return calls
        .call(
            PdMethods.UPDATE_SERVICE_GC_SAFE_POINT,
            header ->
                UpdateServiceGCSafePointRequest.newBuilder()
                    .setHeader(header)
                    .setServiceId(com.google.protobuf.ByteString.copyFromUtf8(service))
                    .setTTL(timeToLive.toSeconds())
                    .setSafePoint(safePoint.value())
                    .build())
        .thenApply(
            response ->
                new MinServiceSafePoint(
                    response.getServiceId().toStringUtf8(),
                    Duration.ofSeconds(response.getTTL()),
                    new Timestamp(response.getMinSafePoint())));
  }

  @Override
  public void close() {
    loop.run(
        () -> {
          heartbeatStreams.forEach(RegionHeartbeats::close);
          heartbeatStreams.clear();
          timestamps.close();
          calls.close();
        });
  }
}

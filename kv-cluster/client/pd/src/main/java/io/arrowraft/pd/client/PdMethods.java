package io.arrowraft.pd.client;

import io.arrowraft.proto.pd.AcquireSchemaLeaseResponse;
import io.arrowraft.proto.pd.ClockLeadsRequest;
import io.arrowraft.proto.pd.ClockLeadsResponse;
import io.arrowraft.proto.pd.GarbageCollectionGrpc;
import io.arrowraft.proto.pd.GcProgress;
import io.arrowraft.proto.pd.GcReport;
import io.arrowraft.proto.pd.JobsGrpc;
import io.arrowraft.proto.pd.LastRecoveryRequest;
import io.arrowraft.proto.pd.LastRecoveryResponse;
import io.arrowraft.proto.pd.ListRewritesRequest;
import io.arrowraft.proto.pd.ListRewritesResponse;
import io.arrowraft.proto.pd.RangeStatisticsRequest;
import io.arrowraft.proto.pd.RangeStatisticsResponse;
import io.arrowraft.proto.pd.RecordRewriteRequest;
import io.arrowraft.proto.pd.RecordRewriteResponse;
import io.arrowraft.proto.pd.RecoveryRecordsGrpc;
import io.arrowraft.proto.pd.ReleaseSchemaLeasesResponse;
import io.arrowraft.proto.pd.ReportJobRequest;
import io.arrowraft.proto.pd.ReportJobResponse;
import io.arrowraft.proto.pd.RevokeSchemaLeasesResponse;
import io.arrowraft.proto.pd.SchemaLeaseRequest;
import io.arrowraft.proto.pd.SchemaLeasesGrpc;
import io.arrowraft.proto.pd.SqlCollectRequest;
import io.arrowraft.proto.pd.SqlCollectResponse;
import io.arrowraft.proto.pd.SqlPollRequest;
import io.arrowraft.proto.pd.SqlPollResponse;
import io.arrowraft.proto.pd.SqlServersGrpc;
import io.arrowraft.proto.pd.StatisticsGrpc;
import io.arrowraft.proto.pd.SyncRecoveryRecordRequest;
import io.arrowraft.proto.pd.SyncRecoveryRecordResponse;
import io.arrowraft.proto.pd.WatchSchemaLeasesRequest;
import io.arrowraft.proto.pd.WatchSchemaLeasesResponse;
import io.arrowraft.proto.pdpb.AllocIDRequest;
import io.arrowraft.proto.pdpb.AllocIDResponse;
import io.arrowraft.proto.pdpb.AskBatchSplitRequest;
import io.arrowraft.proto.pdpb.AskBatchSplitResponse;
import io.arrowraft.proto.pdpb.BootstrapRequest;
import io.arrowraft.proto.pdpb.BootstrapResponse;
import io.arrowraft.proto.pdpb.ErrorType;
import io.arrowraft.proto.pdpb.GetAllStoresRequest;
import io.arrowraft.proto.pdpb.GetAllStoresResponse;
import io.arrowraft.proto.pdpb.GetGCSafePointRequest;
import io.arrowraft.proto.pdpb.GetGCSafePointResponse;
import io.arrowraft.proto.pdpb.GetRegionByIDRequest;
import io.arrowraft.proto.pdpb.GetRegionRequest;
import io.arrowraft.proto.pdpb.GetRegionResponse;
import io.arrowraft.proto.pdpb.GetStoreRequest;
import io.arrowraft.proto.pdpb.GetStoreResponse;
import io.arrowraft.proto.pdpb.IsBootstrappedRequest;
import io.arrowraft.proto.pdpb.IsBootstrappedResponse;
import io.arrowraft.proto.pdpb.PDGrpc;
import io.arrowraft.proto.pdpb.PutStoreRequest;
import io.arrowraft.proto.pdpb.PutStoreResponse;
import io.arrowraft.proto.pdpb.ReportBatchSplitRequest;
import io.arrowraft.proto.pdpb.ReportBatchSplitResponse;
import io.arrowraft.proto.pdpb.ResponseHeader;
import io.arrowraft.proto.pdpb.ScanRegionsRequest;
import io.arrowraft.proto.pdpb.ScanRegionsResponse;
import io.arrowraft.proto.pdpb.ScatterRegionRequest;
import io.arrowraft.proto.pdpb.ScatterRegionResponse;
import io.arrowraft.proto.pdpb.SplitRegionsRequest;
import io.arrowraft.proto.pdpb.SplitRegionsResponse;
import io.arrowraft.proto.pdpb.StoreHeartbeatRequest;
import io.arrowraft.proto.pdpb.StoreHeartbeatResponse;
import io.arrowraft.proto.pdpb.UpdateGCSafePointRequest;
import io.arrowraft.proto.pdpb.UpdateGCSafePointResponse;
import io.arrowraft.proto.pdpb.UpdateServiceGCSafePointRequest;
import io.arrowraft.proto.pdpb.UpdateServiceGCSafePointResponse;
import io.arrowraft.rpc.RpcMethods;

/** Descriptors of the placement driver's unary calls. */
final class PdMethods {
  static final PdCalls.Kind<AllocIDRequest, AllocIDResponse> ALLOC_ID =
      new PdCalls.Kind<>(RpcMethods.of(PDGrpc.getAllocIDMethod()), AllocIDResponse::getHeader);

  static final PdCalls.Kind<GetRegionRequest, GetRegionResponse> GET_REGION =
      new PdCalls.Kind<>(RpcMethods.of(PDGrpc.getGetRegionMethod()), GetRegionResponse::getHeader);

  static final PdCalls.Kind<GetRegionRequest, GetRegionResponse> GET_PREV_REGION =
      new PdCalls.Kind<>(
          RpcMethods.of(PDGrpc.getGetPrevRegionMethod()), GetRegionResponse::getHeader);

  static final PdCalls.Kind<GetRegionByIDRequest, GetRegionResponse> GET_REGION_BY_ID =
      new PdCalls.Kind<>(
          RpcMethods.of(PDGrpc.getGetRegionByIDMethod()), GetRegionResponse::getHeader);

  static final PdCalls.Kind<ScanRegionsRequest, ScanRegionsResponse> SCAN_REGIONS =
      new PdCalls.Kind<>(
          RpcMethods.of(PDGrpc.getScanRegionsMethod()), ScanRegionsResponse::getHeader);

  static final PdCalls.Kind<GetStoreRequest, GetStoreResponse> GET_STORE =
      new PdCalls.Kind<>(RpcMethods.of(PDGrpc.getGetStoreMethod()), GetStoreResponse::getHeader);

  static final PdCalls.Kind<GetAllStoresRequest, GetAllStoresResponse> GET_ALL_STORES =
      new PdCalls.Kind<>(
          RpcMethods.of(PDGrpc.getGetAllStoresMethod()), GetAllStoresResponse::getHeader);

  static final PdCalls.Kind<IsBootstrappedRequest, IsBootstrappedResponse> IS_BOOTSTRAPPED =
      new PdCalls.Kind<>(
          RpcMethods.of(PDGrpc.getIsBootstrappedMethod()), IsBootstrappedResponse::getHeader);

  static final PdCalls.Kind<BootstrapRequest, BootstrapResponse> BOOTSTRAP =
      new PdCalls.Kind<>(
          RpcMethods.of(PDGrpc.getBootstrapMethod()),
          response -> withoutAlreadyBootstrapped(response.getHeader()));

  static final PdCalls.Kind<PutStoreRequest, PutStoreResponse> PUT_STORE =
      new PdCalls.Kind<>(RpcMethods.of(PDGrpc.getPutStoreMethod()), PutStoreResponse::getHeader);

  static final PdCalls.Kind<StoreHeartbeatRequest, StoreHeartbeatResponse> STORE_HEARTBEAT =
      new PdCalls.Kind<>(
          RpcMethods.of(PDGrpc.getStoreHeartbeatMethod()), StoreHeartbeatResponse::getHeader);

  static final PdCalls.Kind<AskBatchSplitRequest, AskBatchSplitResponse> ASK_BATCH_SPLIT =
      new PdCalls.Kind<>(
          RpcMethods.of(PDGrpc.getAskBatchSplitMethod()), AskBatchSplitResponse::getHeader);

  static final PdCalls.Kind<ReportBatchSplitRequest, ReportBatchSplitResponse> REPORT_BATCH_SPLIT =
      new PdCalls.Kind<>(
          RpcMethods.of(PDGrpc.getReportBatchSplitMethod()), ReportBatchSplitResponse::getHeader);

  static final PdCalls.Kind<ScatterRegionRequest, ScatterRegionResponse> SCATTER_REGION =
      new PdCalls.Kind<>(
          RpcMethods.of(PDGrpc.getScatterRegionMethod()), ScatterRegionResponse::getHeader);

  static final PdCalls.Kind<SplitRegionsRequest, SplitRegionsResponse> SPLIT_REGIONS =
      new PdCalls.Kind<>(
          RpcMethods.of(PDGrpc.getSplitRegionsMethod()), SplitRegionsResponse::getHeader);

  static final PdCalls.Kind<GetGCSafePointRequest, GetGCSafePointResponse> GET_GC_SAFE_POINT =
      new PdCalls.Kind<>(
          RpcMethods.of(PDGrpc.getGetGCSafePointMethod()), GetGCSafePointResponse::getHeader);

  static final PdCalls.Kind<UpdateGCSafePointRequest, UpdateGCSafePointResponse>
      UPDATE_GC_SAFE_POINT =
          new PdCalls.Kind<>(
              RpcMethods.of(PDGrpc.getUpdateGCSafePointMethod()),
              UpdateGCSafePointResponse::getHeader);

  static final PdCalls.Kind<UpdateServiceGCSafePointRequest, UpdateServiceGCSafePointResponse>
      UPDATE_SERVICE_GC_SAFE_POINT =
          new PdCalls.Kind<>(
              RpcMethods.of(PDGrpc.getUpdateServiceGCSafePointMethod()),
              UpdateServiceGCSafePointResponse::getHeader);

  static final PdCalls.Kind<LastRecoveryRequest, LastRecoveryResponse> LAST_RECOVERY =
      new PdCalls.Kind<>(
          RpcMethods.of(StatisticsGrpc.getLastRecoveryMethod()), LastRecoveryResponse::getHeader);

  static final PdCalls.Kind<ClockLeadsRequest, ClockLeadsResponse> CLOCK_LEADS =
      new PdCalls.Kind<>(
          RpcMethods.of(StatisticsGrpc.getClockLeadsMethod()), ClockLeadsResponse::getHeader);

  static final PdCalls.Kind<RecordRewriteRequest, RecordRewriteResponse> RECORD_REWRITE =
      new PdCalls.Kind<>(
          RpcMethods.of(StatisticsGrpc.getRecordRewriteMethod()), RecordRewriteResponse::getHeader);

  static final PdCalls.Kind<ListRewritesRequest, ListRewritesResponse> LIST_REWRITES =
      new PdCalls.Kind<>(
          RpcMethods.of(StatisticsGrpc.getListRewritesMethod()), ListRewritesResponse::getHeader);

  static final PdCalls.Kind<RangeStatisticsRequest, RangeStatisticsResponse> RANGE_STATISTICS =
      new PdCalls.Kind<>(
          RpcMethods.of(StatisticsGrpc.getRangeStatisticsMethod()),
          RangeStatisticsResponse::getHeader);

  static final PdCalls.Kind<SqlPollRequest, SqlPollResponse> POLL_SQL_REQUEST =
      new PdCalls.Kind<>(
          RpcMethods.of(SqlServersGrpc.getPollSqlRequestMethod()), SqlPollResponse::getHeader);
  static final PdCalls.Kind<SqlCollectRequest, SqlCollectResponse> COLLECT_SQL_REPORTS =
      new PdCalls.Kind<>(
          RpcMethods.of(SqlServersGrpc.getCollectSqlReportsMethod()),
          SqlCollectResponse::getHeader);
  static final PdCalls.Kind<ReportJobRequest, ReportJobResponse> REPORT_JOB =
      new PdCalls.Kind<>(
          RpcMethods.of(JobsGrpc.getReportJobMethod()), ReportJobResponse::getHeader);

  static final PdCalls.Kind<SyncRecoveryRecordRequest, SyncRecoveryRecordResponse>
      SYNC_RECOVERY_RECORD =
          new PdCalls.Kind<>(
              RpcMethods.of(RecoveryRecordsGrpc.getSyncRecoveryRecordMethod()),
              SyncRecoveryRecordResponse::getHeader);

  static final PdCalls.Kind<GcReport, GcProgress> REPORT_GARBAGE_COLLECTION =
      new PdCalls.Kind<>(
          RpcMethods.of(GarbageCollectionGrpc.getReportGarbageCollectionMethod()),
          GcProgress::getHeader);

  static final PdCalls.Kind<SchemaLeaseRequest, AcquireSchemaLeaseResponse> ACQUIRE_SCHEMA_LEASE =
      new PdCalls.Kind<>(
          RpcMethods.of(SchemaLeasesGrpc.getAcquireSchemaLeaseMethod()),
          AcquireSchemaLeaseResponse::getHeader);

  static final PdCalls.Kind<SchemaLeaseRequest, RevokeSchemaLeasesResponse> REVOKE_SCHEMA_LEASES =
      new PdCalls.Kind<>(
          RpcMethods.of(SchemaLeasesGrpc.getRevokeSchemaLeasesMethod()),
          RevokeSchemaLeasesResponse::getHeader);

  static final PdCalls.Kind<WatchSchemaLeasesRequest, WatchSchemaLeasesResponse>
      WATCH_SCHEMA_LEASES =
          new PdCalls.Kind<>(
              RpcMethods.of(SchemaLeasesGrpc.getWatchSchemaLeasesMethod()),
              WatchSchemaLeasesResponse::getHeader);

  static final PdCalls.Kind<SchemaLeaseRequest, ReleaseSchemaLeasesResponse> RELEASE_SCHEMA_LEASES =
      new PdCalls.Kind<>(
          RpcMethods.of(SchemaLeasesGrpc.getReleaseSchemaLeasesMethod()),
          ReleaseSchemaLeasesResponse::getHeader);

  private PdMethods() {}

  /**
   * Clears an {@code ALREADY_BOOTSTRAPPED} error, which is a normal result of the bootstrap call.
   */
  private static ResponseHeader withoutAlreadyBootstrapped(ResponseHeader header) {
    return header.getError().getType() == ErrorType.ALREADY_BOOTSTRAPPED
        ? header.toBuilder().clearError().build()
        : header;
  }
}

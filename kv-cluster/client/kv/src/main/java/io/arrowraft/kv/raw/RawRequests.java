package io.arrowraft.kv.raw;

import io.arrowraft.kv.keyvalue.Wire;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.region.RegionRequest;
import io.arrowraft.proto.errorpb.Error;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.proto.kvrpcpb.RawBatchDeleteRequest;
import io.arrowraft.proto.kvrpcpb.RawBatchDeleteResponse;
import io.arrowraft.proto.kvrpcpb.RawBatchGetRequest;
import io.arrowraft.proto.kvrpcpb.RawBatchGetResponse;
import io.arrowraft.proto.kvrpcpb.RawBatchPutRequest;
import io.arrowraft.proto.kvrpcpb.RawBatchPutResponse;
import io.arrowraft.proto.kvrpcpb.RawCASRequest;
import io.arrowraft.proto.kvrpcpb.RawCASResponse;
import io.arrowraft.proto.kvrpcpb.RawDeleteRangeRequest;
import io.arrowraft.proto.kvrpcpb.RawDeleteRangeResponse;
import io.arrowraft.proto.kvrpcpb.RawDeleteRequest;
import io.arrowraft.proto.kvrpcpb.RawDeleteResponse;
import io.arrowraft.proto.kvrpcpb.RawGetKeyTTLRequest;
import io.arrowraft.proto.kvrpcpb.RawGetKeyTTLResponse;
import io.arrowraft.proto.kvrpcpb.RawGetRequest;
import io.arrowraft.proto.kvrpcpb.RawGetResponse;
import io.arrowraft.proto.kvrpcpb.RawPutRequest;
import io.arrowraft.proto.kvrpcpb.RawPutResponse;
import io.arrowraft.proto.kvrpcpb.RawScanRequest;
import io.arrowraft.proto.kvrpcpb.RawScanResponse;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.rpc.RpcMethod;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Creates a {@link RegionRequest} for each raw RPC method, specifying how to extract errors from
 * its response.
 */
final class RawRequests {
  private static final RpcMethod<RawGetRequest, RawGetResponse> GET =
      RpcMethods.of(TikvGrpc.getRawGetMethod());
  private static final RpcMethod<RawBatchGetRequest, RawBatchGetResponse> BATCH_GET =
      RpcMethods.of(TikvGrpc.getRawBatchGetMethod());
  private static final RpcMethod<RawPutRequest, RawPutResponse> PUT =
      RpcMethods.of(TikvGrpc.getRawPutMethod());
  private static final RpcMethod<RawBatchPutRequest, RawBatchPutResponse> BATCH_PUT =
      RpcMethods.of(TikvGrpc.getRawBatchPutMethod());
  private static final RpcMethod<RawDeleteRequest, RawDeleteResponse> DELETE =
      RpcMethods.of(TikvGrpc.getRawDeleteMethod());
  private static final RpcMethod<RawBatchDeleteRequest, RawBatchDeleteResponse> BATCH_DELETE =
      RpcMethods.of(TikvGrpc.getRawBatchDeleteMethod());
  private static final RpcMethod<RawScanRequest, RawScanResponse> SCAN =
      RpcMethods.of(TikvGrpc.getRawScanMethod());
  private static final RpcMethod<RawDeleteRangeRequest, RawDeleteRangeResponse> DELETE_RANGE =
      RpcMethods.of(TikvGrpc.getRawDeleteRangeMethod());
  private static final RpcMethod<RawCASRequest, RawCASResponse> COMPARE_AND_SWAP =
      RpcMethods.of(TikvGrpc.getRawCompareAndSwapMethod());
  private static final RpcMethod<RawGetKeyTTLRequest, RawGetKeyTTLResponse> GET_KEY_TTL =
      RpcMethods.of(TikvGrpc.getRawGetKeyTTLMethod());

  private RawRequests() {}

  static RegionRequest<RawGetKeyTTLRequest, RawGetKeyTTLResponse> getKeyTtl(
      Function<Context, RawGetKeyTTLRequest> build) {
    return request(
        GET_KEY_TTL,
        build,
        RawGetKeyTTLResponse::getError,
        RawGetKeyTTLResponse::hasRegionError,
        RawGetKeyTTLResponse::getRegionError);
  }

  static RegionRequest<RawGetRequest, RawGetResponse> get(Function<Context, RawGetRequest> build) {
    return request(
            GET,
            build,
            RawGetResponse::getError,
            RawGetResponse::hasRegionError,
            RawGetResponse::getRegionError)
        .ofAnyReplica();
  }

  static RegionRequest<RawBatchGetRequest, RawBatchGetResponse> batchGet(
      Function<Context, RawBatchGetRequest> build) {
    return new RegionRequest<>(
            BATCH_GET,
            build,
            Wire.regionError(
                RawBatchGetResponse::hasRegionError, RawBatchGetResponse::getRegionError))
        .ofAnyReplica();
  }

  static RegionRequest<RawPutRequest, RawPutResponse> put(Function<Context, RawPutRequest> build) {
    return request(
        PUT,
        build,
        RawPutResponse::getError,
        RawPutResponse::hasRegionError,
        RawPutResponse::getRegionError);
  }

  static RegionRequest<RawBatchPutRequest, RawBatchPutResponse> batchPut(
      Function<Context, RawBatchPutRequest> build) {
    return request(
        BATCH_PUT,
        build,
        RawBatchPutResponse::getError,
        RawBatchPutResponse::hasRegionError,
        RawBatchPutResponse::getRegionError);
  }

  static RegionRequest<RawDeleteRequest, RawDeleteResponse> delete(
      Function<Context, RawDeleteRequest> build) {
    return request(
        DELETE,
        build,
        RawDeleteResponse::getError,
        RawDeleteResponse::hasRegionError,
        RawDeleteResponse::getRegionError);
  }

  static RegionRequest<RawBatchDeleteRequest, RawBatchDeleteResponse> batchDelete(
      Function<Context, RawBatchDeleteRequest> build) {
    return request(
        BATCH_DELETE,
        build,
        RawBatchDeleteResponse::getError,
        RawBatchDeleteResponse::hasRegionError,
        RawBatchDeleteResponse::getRegionError);
  }

  static RegionRequest<RawScanRequest, RawScanResponse> scan(
      Function<Context, RawScanRequest> build) {
    return new RegionRequest<>(
            SCAN,
            build,
            Wire.regionError(RawScanResponse::hasRegionError, RawScanResponse::getRegionError))
        .ofAnyReplica();
  }

  static RegionRequest<RawDeleteRangeRequest, RawDeleteRangeResponse> deleteRange(
      Function<Context, RawDeleteRangeRequest> build) {
    return request(
        DELETE_RANGE,
        build,
        RawDeleteRangeResponse::getError,
        RawDeleteRangeResponse::hasRegionError,
        RawDeleteRangeResponse::getRegionError);
  }

  static RegionRequest<RawCASRequest, RawCASResponse> compareAndSwap(
      Function<Context, RawCASRequest> build) {
    return request(
            COMPARE_AND_SWAP,
            build,
            RawCASResponse::getError,
            RawCASResponse::hasRegionError,
            RawCASResponse::getRegionError)
        .notRepeatable();
  }

  /** Applies the client's {@code LostResponsePolicy} to a put or delete request. */
  static <Q, R> RegionRequest<Q, R> write(RegionCalls calls, RegionRequest<Q, R> request) {
    return switch (calls.options().lostResponses()) {
      case REPEAT -> request;
      case SURFACE -> request.notRepeatable();
    };
  }

  /**
   * Creates a request that ignores a region error if the response also has an error string, because
   * an error string shows that the store processed the request.
   */
  private static <Q, R> RegionRequest<Q, R> request(
      RpcMethod<Q, R> method,
      Function<Context, Q> build,
      Function<R, String> error,
      Predicate<R> hasRegionError,
      Function<R, Error> regionError) {
    return new RegionRequest<>(
        method,
        build,
        response ->
            error.apply(response).isEmpty() && hasRegionError.test(response)
                ? Optional.of(regionError.apply(response))
                : Optional.empty());
  }
}

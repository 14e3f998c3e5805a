package io.arrowraft.pd.service;

import io.arrowraft.keys.Timestamps;
import io.arrowraft.pd.settings.QuotaSettings;
import io.arrowraft.pd.state.PdCommand;
import io.arrowraft.pd.state.PdResult;
import io.arrowraft.pd.state.ServiceSafePointRecord;
import io.arrowraft.proto.pdpb.ErrorType;
import io.arrowraft.proto.pdpb.GetGCSafePointRequest;
import io.arrowraft.proto.pdpb.GetGCSafePointResponse;
import io.arrowraft.proto.pdpb.PDGrpc;
import io.arrowraft.proto.pdpb.ResponseHeader;
import io.arrowraft.proto.pdpb.UpdateGCSafePointRequest;
import io.arrowraft.proto.pdpb.UpdateGCSafePointResponse;
import io.arrowraft.proto.pdpb.UpdateServiceGCSafePointRequest;
import io.arrowraft.proto.pdpb.UpdateServiceGCSafePointResponse;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.security.Role;
import io.arrowraft.runtime.security.RoleTable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Handles the RPCs that read and update the GC safe point and service safe points. */
final class SafePointHandlers {
  private final LeaderState leader;
  private final TimeSource time;

  SafePointHandlers(LeaderState leader, TimeSource time) {
    this.leader = leader;
    this.time = time;
  }

  void bind(PdRpcBindings bindings) {
    bindings.bootstrapped(
        PDGrpc.getGetGCSafePointMethod(),
        GetGCSafePointRequest::getHeader,
        header -> GetGCSafePointResponse.newBuilder().setHeader(header).build(),
        (request, ok, call) ->
            CompletableFuture.completedFuture(
                GetGCSafePointResponse.newBuilder()
                    .setHeader(ok)
                    .setSafePoint(leader.state().safePoint())
                    .build()));
    bindings.bootstrapped(
        PDGrpc.getUpdateGCSafePointMethod(),
        UpdateGCSafePointRequest::getHeader,
        header -> UpdateGCSafePointResponse.newBuilder().setHeader(header).build(),
        (request, ok, call) -> advance(request.getSafePoint(), ok));
    bindings.bootstrapped(
        PDGrpc.getUpdateServiceGCSafePointMethod(),
        UpdateServiceGCSafePointRequest::getHeader,
        header -> UpdateServiceGCSafePointResponse.newBuilder().setHeader(header).build(),
        (request, ok, call) -> updateServiceSafePoint(request, ok, call));
  }

  private CompletionStage<UpdateGCSafePointResponse> advance(long safePoint, ResponseHeader ok) {
    return leader
        .timestamps()
        .next(1)
        .thenCompose(
            now ->
                Timestamps.isAfter(safePoint, now)
                    ? CompletableFuture.completedFuture(futureSafePointError(ok, safePoint, now))
                    : leader.gc().advanceTo(safePoint).thenApply(ignored -> ok))
        .thenApply(
            header ->
                UpdateGCSafePointResponse.newBuilder()
                    .setHeader(header)
                    .setNewSafePoint(leader.state().safePoint())
                    .build());
  }

  /**
   * Builds the error that rejects a safe point in the future. Such a safe point would make all
   * transactions fail until that time, and a safe point cannot be lowered.
   */
  private static ResponseHeader futureSafePointError(ResponseHeader ok, long safePoint, long now) {
    return Headers.error(
        ok.getClusterId(),
        ErrorType.INVALID_VALUE,
        "Safe point %s is %d ms ahead of the placement driver's time. Derive it from a placement driver timestamp instead of a local clock, and check the clock of the sender."
            .formatted(
                Long.toUnsignedString(safePoint),
                Timestamps.physicalMillis(safePoint) - Timestamps.physicalMillis(now)));
  }

  private CompletionStage<UpdateServiceGCSafePointResponse> updateServiceSafePoint(
      UpdateServiceGCSafePointRequest request, ResponseHeader ok, RpcCall call) {
    if (request.getServiceId().isEmpty()) {
      throw new RpcException(
          RpcStatus.INVALID_ARGUMENT, "A service safe point requires a service id.");
    }
    if (!request.getServiceId().equals(ServiceSafePointRecord.GC_WORKER)) {
      requireLimitedTtl(request.getTTL());
      return hold(request, ok, call);
    }
    // Require the permission for UpdateGCSafePoint: gc_worker's service safe point advances the
    // GC target, whereas other services only hold it back.
    call.authorize(
        "UpdateServiceGCSafePoint for the service gc_worker",
        RoleTable.instance().ofRpc(PDGrpc.getUpdateGCSafePointMethod().getFullMethodName()));
    return leader
        .timestamps()
        .next(1)
        .thenCompose(
            now ->
                Timestamps.isAfter(request.getSafePoint(), now)
                    ? CompletableFuture.completedFuture(
                        UpdateServiceGCSafePointResponse.newBuilder()
                            .setHeader(futureSafePointError(ok, request.getSafePoint(), now))
                            .build())
                    : hold(request, ok, call));
  }

  private void requireLimitedTtl(long seconds) {
    long max = leader.config().get(QuotaSettings.SERVICE_SAFE_POINT_TTL).toSeconds();
    if (seconds > max) {
      throw new RpcException(
          RpcStatus.INVALID_ARGUMENT,
          "The TTL of the service safe point is %d s, and %s is %d s. Use a shorter TTL and renew it, or raise the quota."
              .formatted(seconds, QuotaSettings.SERVICE_SAFE_POINT_TTL.key(), max));
    }
  }

  /** Returns the caller's identity or, without TLS, its address without the port. */
  private static String owner(RpcCall call) {
    String identity = call.caller().identity();
    return identity.isEmpty() ? call.peer().replaceAll("^.*/|:\\d+$", "") : identity;
  }

  private CompletionStage<UpdateServiceGCSafePointResponse> hold(
      UpdateServiceGCSafePointRequest request, ResponseHeader ok, RpcCall call) {
    long now = time.wallMillis() / 1000;
    long ttl = request.getTTL();
    long expiresAt = ttl <= 0 ? 0 : ttl > Long.MAX_VALUE - now ? Long.MAX_VALUE : now + ttl;
    return leader
        .log()
        .propose(
            new PdCommand.UpdateServiceSafePoint(
                request.getServiceId(),
                request.getSafePoint(),
                expiresAt,
                now,
                owner(call),
                !call.caller().may(Role.ADMINISTRATOR)))
        .thenApply(
            result -> {
              if (result instanceof PdResult.NotOwner other) {
                throw call.deny(
                    "pdpb.PD/UpdateServiceGCSafePoint",
                    "The service safe point '%s' belongs to %s, and the caller is %s. Use another service id, or remove it as an administrator."
                        .formatted(
                            other.serviceSafePoint().service().toStringUtf8(),
                            other.serviceSafePoint().owner(),
                            call.caller().identity()));
              }
              if (!(result instanceof PdResult.LowestServiceSafePoint lowest)) {
                throw new IllegalStateException("unexpected result " + result);
              }
              ServiceSafePointRecord hold = lowest.serviceSafePoint();
              return UpdateServiceGCSafePointResponse.newBuilder()
                  .setHeader(ok)
                  .setServiceId(hold.service())
                  .setTTL(
                      hold.expiresAt() == Long.MAX_VALUE ? Long.MAX_VALUE : hold.expiresAt() - now)
                  .setMinSafePoint(hold.safePoint())
                  .build();
            });
  }
}

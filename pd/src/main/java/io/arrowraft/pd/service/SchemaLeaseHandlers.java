package io.arrowraft.pd.service;

import io.arrowraft.keys.Timestamp;
import io.arrowraft.pd.schema.LeaseRevocations;
import io.arrowraft.pd.schema.SchemaLeaseRegistry.Holder;
import io.arrowraft.proto.pd.AcquireSchemaLeaseResponse;
import io.arrowraft.proto.pd.ReleaseSchemaLeasesResponse;
import io.arrowraft.proto.pd.RevokeSchemaLeasesResponse;
import io.arrowraft.proto.pd.SchemaLeaseRequest;
import io.arrowraft.proto.pd.SchemaLeasesGrpc;
import io.arrowraft.proto.pd.WatchSchemaLeasesRequest;
import io.arrowraft.proto.pd.WatchSchemaLeasesResponse;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import java.util.concurrent.CompletableFuture;

/** Handles the RPCs that acquire, revoke and release schema leases. */
final class SchemaLeaseHandlers {
  private final LeaderState leader;

  SchemaLeaseHandlers(LeaderState leader) {
    this.leader = leader;
  }

  void bind(PdRpcBindings bindings) {
    LeaseRevocations revocations = new LeaseRevocations(leader.schemaLeases(), bindings.loop());
    bindings.always(
        SchemaLeasesGrpc.getAcquireSchemaLeaseMethod(),
        SchemaLeaseRequest::getHeader,
        (request, ok, call) ->
            requireIssued(request)
                .thenApply(
                    issued ->
                        AcquireSchemaLeaseResponse.newBuilder()
                            .setHeader(ok)
                            .setGranted(
                                leader
                                    .schemaLeases()
                                    .acquire(
                                        request.getTableId(),
                                        holder(call, request.getHolder()),
                                        request.getTimestamp()))
                            .build()));
    bindings.always(
        SchemaLeasesGrpc.getRevokeSchemaLeasesMethod(),
        SchemaLeaseRequest::getHeader,
        (request, ok, call) ->
            requireIssued(request)
                .thenCompose(
                    now ->
                        revocations.revoke(
                            request.getTableId(),
                            holder(call, request.getHolder()),
                            request.getTimestamp(),
                            now))
                .thenApply(
                    latest ->
                        RevokeSchemaLeasesResponse.newBuilder()
                            .setHeader(ok)
                            .setLatestStart(latest)
                            .build()));
    bindings.always(
        SchemaLeasesGrpc.getWatchSchemaLeasesMethod(),
        WatchSchemaLeasesRequest::getHeader,
        (request, ok, call) ->
            revocations
                .watch(holder(call, request.getHolder()))
                .thenApply(
                    revoked ->
                        WatchSchemaLeasesResponse.newBuilder()
                            .setHeader(ok)
                            .putAllRevokedBefore(revoked)
                            .build()));
    bindings.always(
        SchemaLeasesGrpc.getReleaseSchemaLeasesMethod(),
        SchemaLeaseRequest::getHeader,
        (request, ok, call) -> {
          revocations.release(
              request.getTableId(), holder(call, request.getHolder()), request.getTimestamp());
          return CompletableFuture.completedFuture(
              ReleaseSchemaLeasesResponse.newBuilder().setHeader(ok).build());
        });
  }

  private static Holder holder(RpcCall call, long id) {
    return new Holder(call.caller().certificate(), id);
  }

  /**
   * Rejects a timestamp in the future. Allocating a timestamp also confirms that this member is
   * still the leader, so every timestamp of its successor is greater than the one in the request.
   */
  private CompletableFuture<Timestamp> requireIssued(SchemaLeaseRequest request) {
    return leader
        .timestamps()
        .next(1)
        .thenApply(
            now -> {
              if (Long.compareUnsigned(request.getTimestamp(), now) > 0) {
                throw new RpcException(
                    RpcStatus.INVALID_ARGUMENT,
                    "Timestamp "
                        + Long.toUnsignedString(request.getTimestamp())
                        + " has not been issued yet. Use a timestamp from this placement driver.");
              }
              return new Timestamp(now);
            });
  }
}

package io.arrowraft.server.service;

import io.arrowraft.keys.Bytes;
import io.arrowraft.proto.kvrpcpb.ResolveLockRequest;
import io.arrowraft.proto.kvrpcpb.ResolveLockResponse;
import io.arrowraft.proto.kvrpcpb.TxnInfo;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.runtime.security.GrantAuthority;
import io.arrowraft.server.grants.GrantGuard;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.txn.TxnCommands;
import io.arrowraft.storage.txn.Done;
import io.arrowraft.storage.txn.ResolveLockKeys;
import io.arrowraft.storage.txn.TxnResult;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Handles requests to resolve the locks of finished transactions, either on given keys or in a
 * whole region.
 */
final class ResolveLockRequests {
  private final RequestGate gate;
  private final RequestResponder responder;
  private final TxnCommands commands;
  private final RegionLockResolver locks;
  private final GrantGuard grants;

  ResolveLockRequests(
      RequestGate gate,
      RequestResponder responder,
      TxnCommands commands,
      RegionLockResolver locks,
      GrantGuard grants) {
    this.grants = grants;
    this.gate = gate;
    this.responder = responder;
    this.commands = commands;
    this.locks = locks;
  }

  CompletionStage<ResolveLockResponse> resolve(ResolveLockRequest request, RpcCall call) {
    ErrorResponseFactory<ResolveLockResponse> form =
        ErrorResponseFactory.transactional(
            error -> ResolveLockResponse.newBuilder().setRegionError(error).build(),
            error -> ResolveLockResponse.newBuilder().setError(error).build());
    return responder.respond(
        form,
        () -> {
          RegionContext region = gate.admit(request, request.getContext(), call);
          boolean byKeys = request.getKeysCount() > 0 && request.getTxnInfosCount() == 0;
          Optional<GrantAuthority> authority = grants.verifierOf(call);
          if (authority.isPresent()) {
            List<Bytes> keys = byKeys ? gate.lockable(request.getKeysList()) : List.of();
            return locks
                .resolve(region, VerifiedResolving.of(statuses(request), keys, authority.get()))
                .thenApply(ResolveLockRequests::response);
          }
          if (byKeys) {
            return commands
                .submit(region, onKeys(request), request.getSerializedSize(), call)
                .thenApply(ResolveLockRequests::response);
          }
          return locks
              .resolve(region, new RegionLockResolver.Resolving(statuses(request)))
              .thenApply(ResolveLockRequests::response);
        });
  }

  private ResolveLockKeys onKeys(ResolveLockRequest request) {
    return new ResolveLockKeys(
        gate.lockable(request.getKeysList()),
        request.getStartVersion(),
        request.getCommitVersion());
  }

  private static Map<Long, Long> statuses(ResolveLockRequest request) {
    Map<Long, Long> statuses = new LinkedHashMap<>();
    for (TxnInfo transaction : request.getTxnInfosList()) {
      statuses.put(transaction.getTxn(), transaction.getStatus());
    }
    if (statuses.isEmpty()) {
      statuses.put(request.getStartVersion(), request.getCommitVersion());
    }
    return statuses;
  }

  private static ResolveLockResponse response(TxnResult<Done> result) {
    return result instanceof TxnResult.Failure<Done> failure
        ? ResolveLockResponse.newBuilder()
            .setError(TxnErrors.keyError(failure.errors().get(0)))
            .build()
        : ResolveLockResponse.getDefaultInstance();
  }
}

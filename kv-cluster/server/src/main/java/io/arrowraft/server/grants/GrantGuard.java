package io.arrowraft.server.grants;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.arrowraft.keys.Bytes;
import io.arrowraft.proto.grants.DelegatedRequest;
import io.arrowraft.proto.grants.DelegatedResponse;
import io.arrowraft.proto.grants.GrantsGrpc;
import io.arrowraft.proto.kvrpcpb.CheckTxnStatusRequest;
import io.arrowraft.proto.kvrpcpb.PrewriteRequest;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.security.AuditLog;
import io.arrowraft.runtime.security.GrantAuthority;
import io.arrowraft.runtime.security.GrantAuthority.Denial;
import io.arrowraft.runtime.security.KeyAccess;
import io.arrowraft.runtime.security.Role;
import io.arrowraft.server.region.BusyCause;
import io.arrowraft.server.region.RegionErrors;
import java.io.ByteArrayInputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** Wraps a store's services, so that they serve a client only within the grants of its user. */
public final class GrantGuard {
  /** Wraps nothing, for stores that do not enforce grants. */
  public static final GrantGuard NONE = new GrantGuard(null, null);

  private static final Duration DECISION_TIMEOUT = Duration.ofSeconds(2);
  private static final RequestAccesses ACCESSES = new RequestAccesses();
  private static final RpcMethod<DelegatedRequest, DelegatedResponse> RESERVE =
      RpcMethods.of(GrantsGrpc.getReserveTableIdMethod());
  private static final RpcMethod<DelegatedRequest, DelegatedResponse> RUN =
      RpcMethods.of(GrantsGrpc.getRunSchemaChangeMethod());

  private final GrantAuthority authority;
  private final EventLoop timers;

  public GrantGuard(GrantAuthority authority, EventLoop timers) {
    this.authority = authority;
    this.timers = timers;
  }

  /** Returns the authority if grants apply to the caller. */
  public Optional<GrantAuthority> authorityOver(RpcCall call) {
    return authority == null || call.caller().may(Role.ADMINISTRATOR)
        ? Optional.empty()
        : Optional.of(authority);
  }

  /** Returns the service that changes the catalog on behalf of restricted users. */
  public RpcService service() {
    return RpcService.named(GrantsGrpc.SERVICE_NAME)
        .unary(RESERVE, (request, call) -> delegated(RESERVE, call, () -> reserve(request, call)))
        .unary(RUN, (request, call) -> delegated(RUN, call, () -> run(request, call)))
        .build();
  }

  private CompletionStage<DelegatedResponse> delegated(
      RpcMethod<DelegatedRequest, DelegatedResponse> method,
      RpcCall call,
      Supplier<CompletableFuture<DelegatedResponse>> operation) {
    return authorityOver(call).isEmpty()
        ? CompletableFuture.completedFuture(DelegatedResponse.getDefaultInstance())
        : once(operation.get(), method, call, CompletableFuture::completedFuture);
  }

  private CompletableFuture<DelegatedResponse> reserve(DelegatedRequest request, RpcCall call) {
    return authority
        .reserveTableId(user(call), request.getNamespace(), request.getTable())
        .thenApply(
            id ->
                DelegatedResponse.newBuilder()
                    .setDelegated(id.isPresent())
                    .setTableId(id.orElse(0))
                    .build());
  }

  private CompletableFuture<DelegatedResponse> run(DelegatedRequest request, RpcCall call) {
    return authority
        .runSchemaChange(user(call), request.getNamespace(), request.getTable())
        .thenApply(started -> DelegatedResponse.newBuilder().setDelegated(started).build());
  }

  /** Wraps all methods except {@code BatchCommands}, which must call wrapped unary methods. */
  public RpcService guard(RpcService service) {
    if (authority == null) {
      return service;
    }
    RpcService.Builder guarded = RpcService.named(service.name());
    service.bindings().values().forEach(binding -> add(guarded, binding));
    return guarded.build();
  }

  private <Q, R> void add(RpcService.Builder guarded, RpcService.Binding<Q, R> binding) {
    RpcMethod<Q, R> method = binding.method();
    if (binding.unary() != null) {
      guarded.unary(method, (request, call) -> unary(binding, request, call));
    } else if (method.fullName().equals(TikvGrpc.getBatchCommandsMethod().getFullMethodName())) {
      guarded.stream(method, binding.stream());
    } else {
      guarded.stream(
          method,
          (responses, call) ->
              authorityOver(call).isEmpty()
                  ? binding.stream().accept(responses, call)
                  : new PermittedMessages<>(
                      binding.stream().accept(responses, call),
                      responses,
                      message ->
                          once(
                              authority.check(user(call), ACCESSES.of(message), 0),
                              method,
                              call,
                              permitted -> CompletableFuture.completedFuture(null))));
    }
  }

  private <Q, R> CompletionStage<R> unary(
      RpcService.Binding<Q, R> binding, Q request, RpcCall call) {
    if (authorityOver(call).isEmpty()) {
      auditCatalogChanges(request, call);
      return binding.unary().handle(request, call);
    }
    RpcMethod<Q, R> method = binding.method();
    long startTs =
        request instanceof PrewriteRequest prewrite && prewrite.getForUpdateTs() == 0
            ? prewrite.getStartVersion()
            : 0;
    CompletableFuture<Map<Bytes, Denial>> decision =
        authority.check(user(call), ACCESSES.of(request), startTs);
    if (request instanceof CheckTxnStatusRequest check) {
      return once(
          decision.thenCompose(permitted -> harmless(check)),
          method,
          call,
          changed -> binding.unary().handle(like(request, changed), call));
    }
    return once(
        decision,
        method,
        call,
        mustBeNew -> {
          auditCatalogChanges(request, call);
          if (mustBeNew.isEmpty()) {
            return binding.unary().handle(request, call);
          }
          InsertOnly inserts = new InsertOnly(mustBeNew);
          return binding
              .unary()
              .handle(like(request, inserts.restrict((Message) request)), call)
              .thenApply(
                  response -> {
                    Optional<Denial> denial = inserts.denialIn((Message) response);
                    if (denial.isPresent()) {
                      throw call.deny(method.fullName(), denial.get().getMessage());
                    }
                    return response;
                  });
        });
  }

  /**
   * Keeps a status check from rolling back part of a committed transaction: a secondary lock, or
   * the primary lock of an async commit. The authority decides whether the latter is due.
   */
  private CompletableFuture<Message> harmless(CheckTxnStatusRequest check) {
    Message changed = check.toBuilder().setVerifyIsPrimary(true).setForceSyncCommit(false).build();
    return check.getForceSyncCommit()
        ? authority
            .outcome(RequestAccesses.bytes(check.getPrimaryKey()), check.getLockTs())
            .thenApply(outcome -> changed)
        : CompletableFuture.completedFuture(changed);
  }

  @SuppressWarnings("unchecked") // The changed message is built from the request.
  private static <Q> Q like(Q request, Message changed) {
    return (Q) request.getClass().cast(changed);
  }

  private void auditCatalogChanges(Object request, RpcCall call) {
    if (request instanceof PrewriteRequest prewrite
        && prewrite.getMutationsList().stream().anyMatch(RequestAccesses::isMetadata)) {
      List<KeyAccess> writes = RequestAccesses.mutations(prewrite.getMutationsList(), false);
      writes.stream()
          .flatMap(write -> authority.describeCatalogChange(write).stream())
          .forEach(change -> call.audit(change, AuditLog.Outcome.PERMITTED, ""));
    }
  }

  /** Runs {@code permitted} once the authority has decided, or reports why it must not run. */
  private <T, R> CompletableFuture<R> once(
      CompletableFuture<T> decision,
      RpcMethod<?, R> method,
      RpcCall call,
      Function<T, CompletionStage<R>> permitted) {
    CompletableFuture<T> inTime =
        decision.isDone()
            ? decision
            : Async.within(
                decision,
                DECISION_TIMEOUT,
                timers,
                () -> new IllegalStateException("no response within " + DECISION_TIMEOUT));
    return inTime
        .handle(
            (value, failure) ->
                failure == null
                    ? permitted.apply(value)
                    : reject(Async.cause(failure), method, call))
        .thenCompose(Function.identity());
  }

  @SuppressWarnings("unchecked") // The response is built from an instance of R.
  private static <R> CompletionStage<R> reject(
      Throwable failure, RpcMethod<?, R> method, RpcCall call) {
    if (failure instanceof Denial) {
      return CompletableFuture.failedFuture(call.deny(method.fullName(), failure.getMessage()));
    }
    String reason = "the grants cannot be read from the catalog: " + failure.getMessage();
    Message empty = (Message) method.responses().decode(new ByteArrayInputStream(new byte[0]));
    FieldDescriptor field = empty.getDescriptorForType().findFieldByName("region_error");
    if (field == null || method.kind() != RpcMethod.Kind.UNARY) {
      return CompletableFuture.failedFuture(
          new RpcException(RpcStatus.UNAVAILABLE, "The store is busy: " + reason));
    }
    Message busy = RegionErrors.serverIsBusy(BusyCause.DEPENDENCY_UNAVAILABLE, reason).error();
    return CompletableFuture.completedFuture((R) empty.toBuilder().setField(field, busy).build());
  }

  private static String user(RpcCall call) {
    return call.caller().certificate();
  }
}

package io.arrowraft.server.grants;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.arrowraft.keys.Bytes;
import io.arrowraft.proto.grants.DelegatedRequest;
import io.arrowraft.proto.grants.DelegatedResponse;
import io.arrowraft.proto.grants.GrantsGrpc;
import io.arrowraft.proto.grants.HiddenRangesRequest;
import io.arrowraft.proto.grants.HiddenRangesResponse;
import io.arrowraft.proto.kvrpcpb.CheckTxnStatusRequest;
import io.arrowraft.proto.kvrpcpb.CheckTxnStatusResponse;
import io.arrowraft.proto.kvrpcpb.LockInfo;
import io.arrowraft.proto.kvrpcpb.PrewriteRequest;
import io.arrowraft.proto.kvrpcpb.ScanLockRequest;
import io.arrowraft.proto.kvrpcpb.ScanLockResponse;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.Durations;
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
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.mvcc.ReadView;
import io.arrowraft.storage.txn.LockOwner;
import io.arrowraft.storage.txn.TxnError;
import io.arrowraft.storage.txn.TxnResult;
import java.io.ByteArrayInputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wraps a store's services, so that they serve a client only within the grants of its user. */
public final class GrantGuard {
  /** Wraps nothing, for stores that do not enforce grants. */
  public static final GrantGuard NONE = new GrantGuard(null, null);

  private static final Logger LOG = LoggerFactory.getLogger(GrantGuard.class);
  private static final Duration DECISION_TIMEOUT = Duration.ofSeconds(2);
  private static final RequestAccesses ACCESSES = new RequestAccesses();
  private static final RpcMethod<DelegatedRequest, DelegatedResponse> RESERVE =
      RpcMethods.of(GrantsGrpc.getReserveTableIdMethod());
  private static final RpcMethod<DelegatedRequest, DelegatedResponse> RUN =
      RpcMethods.of(GrantsGrpc.getRunSchemaChangeMethod());
  private static final RpcMethod<HiddenRangesRequest, HiddenRangesResponse> HIDDEN =
      RpcMethods.of(GrantsGrpc.getHiddenRangesMethod());

  private final GrantAuthority authority;
  private final EventLoop timers;
  private final ReadView.Verifier lockVerifier;

  public GrantGuard(GrantAuthority authority, EventLoop timers) {
    this.authority = authority;
    this.timers = timers;
    this.lockVerifier = authority == null ? ReadView.Verifier.NONE : new VerifiedLocks(authority);
  }

  /** Returns the verifier of the locks that a read claims to have resolved. */
  public ReadView.Verifier lockVerifier() {
    return lockVerifier;
  }

  /** Returns the authority if grants apply to the caller. */
  public Optional<GrantAuthority> authorityOver(RpcCall call) {
    return authority == null || call.caller().may(Role.ADMINISTRATOR)
        ? Optional.empty()
        : Optional.of(authority);
  }

  /**
   * Returns the authority that must verify the outcomes that a caller reports. An administrator is
   * not exempt, because it may have taken the outcome from a lock that another user forged.
   */
  public Optional<GrantAuthority> verifierOf(RpcCall call) {
    return Optional.ofNullable(authority).filter(any -> !call.caller().may(Role.MEMBER));
  }

  /** Returns the {@link LockOwner#user} of a caller. */
  public Bytes ownerOf(RpcCall call) {
    return authorityOver(call).isEmpty() ? Bytes.EMPTY : Bytes.ofUtf8(user(call));
  }

  /**
   * Runs a transaction command for a caller. If the command depends on the outcome of another key,
   * determines that outcome, and runs the command again if it agrees.
   */
  public <V> CompletableFuture<TxnResult<V>> asOwner(
      RpcCall call, Function<Optional<LockOwner>, CompletableFuture<TxnResult<V>>> command) {
    if (authority == null) {
      return command.apply(Optional.empty());
    }
    Function<Optional<Bytes>, CompletableFuture<TxnResult<V>>> run =
        confirmed -> command.apply(Optional.of(new LockOwner(ownerOf(call), confirmed)));
    return run.apply(Optional.empty())
        .thenCompose(
            result ->
                result instanceof TxnResult.Failure<V> failure
                        && failure.errors().get(0) instanceof TxnError.Unconfirmed open
                    ? confirm(open, () -> run.apply(Optional.of(open.locked().lock().primary())))
                    : CompletableFuture.completedFuture(result));
  }

  private <V> CompletableFuture<TxnResult<V>> confirm(
      TxnError.Unconfirmed open, Supplier<CompletableFuture<TxnResult<V>>> confirmed) {
    Lock lock = open.locked().lock();
    return authority
        .decide(lock.primary(), lock.startTs())
        .exceptionally(
            failure -> {
              throw RegionErrors.serverIsBusy(
                  BusyCause.DEPENDENCY_UNAVAILABLE,
                  "the outcome of a transaction cannot be verified");
            })
        .thenCompose(
            outcome -> {
              if (outcome.equals(OptionalLong.of(open.commitTs()))) {
                return confirmed.get();
              }
              TxnError error =
                  outcome.orElse(0) == 0
                      ? open
                      : new TxnError.Committed(
                          lock.startTs(), outcome.getAsLong(), open.locked().key());
              return CompletableFuture.completedFuture(new TxnResult.Failure<>(List.of(error)));
            });
  }

  /** Returns the service that changes the catalog on behalf of restricted users. */
  public RpcService service() {
    return RpcService.named(GrantsGrpc.SERVICE_NAME)
        .unary(RESERVE, (request, call) -> delegated(RESERVE, call, () -> reserve(request, call)))
        .unary(RUN, (request, call) -> delegated(RUN, call, () -> run(request, call)))
        .unary(HIDDEN, (request, call) -> hiddenRanges(request, call))
        .build();
  }

  private CompletionStage<HiddenRangesResponse> hiddenRanges(
      HiddenRangesRequest request, RpcCall call) {
    if (authority == null) {
      throw new RpcException(RpcStatus.FAILED_PRECONDITION, "This store does not enforce grants.");
    }
    return once(
        authority.hiddenRanges(request.getUser()).thenApply(HiddenKeys::response),
        HIDDEN,
        call,
        CompletableFuture::completedFuture);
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
                      binding.stream().accept(new ResponsesWithoutKeys<>(responses), call),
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
    return permitted(binding, request, call)
        .thenCompose(
            response ->
                HiddenKeys.mayApplyTo((Message) response)
                    ? once(
                        withoutHiddenKeys(request, (Message) response, call),
                        binding.method(),
                        call,
                        shown -> CompletableFuture.completedFuture(like(response, shown)))
                    : CompletableFuture.completedFuture(response));
  }

  /** Removes keys from a response, and does the work for which the client would need them. */
  private CompletableFuture<Message> withoutHiddenKeys(
      Object request, Message response, RpcCall call) {
    return authority
        .visibleKeys(user(call))
        .thenApply(HiddenKeys::new)
        .thenCompose(
            hidden -> {
              if (request instanceof ScanLockRequest scan
                  && response instanceof ScanLockResponse found
                  && hidesLockedKeys(hidden, found)) {
                return authority
                    .resolveLocks(
                        RequestAccesses.bytes(scan.getStartKey()),
                        RequestAccesses.bytes(scan.getEndKey()),
                        scan.getMaxVersion())
                    .thenApply(resolved -> ScanLockResponse.getDefaultInstance());
              }
              if (response instanceof CheckTxnStatusResponse status
                  && hidden.hidesSecondaries(status.getLockInfo())) {
                LockInfo lock = status.getLockInfo();
                return authority
                    .outcome(RequestAccesses.bytes(lock.getKey()), lock.getLockVersion())
                    .thenApply(recovered -> hidden.removeFrom(response));
              }
              return CompletableFuture.completedFuture(hidden.removeFrom(response));
            });
  }

  private static boolean hidesLockedKeys(HiddenKeys hidden, ScanLockResponse found) {
    return found.getError().hasLocked()
        ? !hidden.shows(found.getError().getLocked().getKey())
        : !found.getLocksList().stream().map(LockInfo::getKey).allMatch(hidden::shows);
  }

  private <Q, R> CompletionStage<R> permitted(
      RpcService.Binding<Q, R> binding, Q request, RpcCall call) {
    RpcMethod<Q, R> method = binding.method();
    long startTs =
        request instanceof PrewriteRequest prewrite && prewrite.getForUpdateTs() == 0
            ? prewrite.getStartVersion()
            : 0;
    CompletableFuture<Map<Bytes, Denial>> decision =
        authority.check(user(call), ACCESSES.of(request), startTs);
    if (request instanceof CheckTxnStatusRequest check) {
      Optional<ByteString> locked = HiddenKeys.lockedKeyOf(check.getPrimaryKey());
      if (locked.isPresent()) {
        return once(
            decision.thenCompose(
                permitted ->
                    authority.statusOfLock(
                        RequestAccesses.bytes(locked.get()),
                        check.getLockTs(),
                        check.getCallerStartTs())),
            method,
            call,
            status ->
                CompletableFuture.completedFuture(
                    like(emptyResponse(method), HiddenKeys.response(check, status))));
      }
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
                () ->
                    new IllegalStateException(
                        "no response within " + Durations.format(DECISION_TIMEOUT)));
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
    // The message of the failure can name keys that the user may not read.
    LOG.debug("Failed to apply the grants to a request: method={}", method.fullName(), failure);
    String reason = "the grants cannot be read from the catalog, or a lock cannot be resolved yet";
    Message empty = (Message) emptyResponse(method);
    FieldDescriptor field = empty.getDescriptorForType().findFieldByName("region_error");
    if (field == null || method.kind() != RpcMethod.Kind.UNARY) {
      return CompletableFuture.failedFuture(
          new RpcException(RpcStatus.UNAVAILABLE, "The store is busy: " + reason));
    }
    Message busy = RegionErrors.serverIsBusy(BusyCause.DEPENDENCY_UNAVAILABLE, reason).error();
    return CompletableFuture.completedFuture((R) empty.toBuilder().setField(field, busy).build());
  }

  private static <R> R emptyResponse(RpcMethod<?, R> method) {
    return method.responses().decode(new ByteArrayInputStream(new byte[0]));
  }

  private static String user(RpcCall call) {
    return call.caller().certificate();
  }
}

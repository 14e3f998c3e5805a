package io.arrowraft.server.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.arrowraft.keys.Bytes;
import io.arrowraft.proto.kvrpcpb.GetLockWaitInfoRequest;
import io.arrowraft.proto.kvrpcpb.GetLockWaitInfoResponse;
import io.arrowraft.proto.kvrpcpb.KeyError;
import io.arrowraft.proto.kvrpcpb.Mutation;
import io.arrowraft.proto.kvrpcpb.Op;
import io.arrowraft.proto.kvrpcpb.PessimisticLockKeyResult;
import io.arrowraft.proto.kvrpcpb.PessimisticLockKeyResultType;
import io.arrowraft.proto.kvrpcpb.PessimisticLockRequest;
import io.arrowraft.proto.kvrpcpb.PessimisticLockResponse;
import io.arrowraft.proto.kvrpcpb.PessimisticLockWakeUpMode;
import io.arrowraft.proto.kvrpcpb.PessimisticRollbackRequest;
import io.arrowraft.proto.kvrpcpb.PessimisticRollbackResponse;
import io.arrowraft.proto.kvrpcpb.TxnHeartBeatRequest;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.server.lockwait.LockQueues;
import io.arrowraft.server.lockwait.LockWaitLimits;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.slowlog.RequestFields;
import io.arrowraft.server.txn.TxnCommands;
import io.arrowraft.storage.txn.AcquirePessimisticLocks;
import io.arrowraft.storage.txn.AcquirePessimisticLocks.Acquired;
import io.arrowraft.storage.txn.AcquirePessimisticLocks.Key;
import io.arrowraft.storage.txn.AcquirePessimisticLocks.Reading;
import io.arrowraft.storage.txn.Done;
import io.arrowraft.storage.txn.PessimisticRollback;
import io.arrowraft.storage.txn.TxnResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Handles requests that acquire, release and inspect pessimistic locks. */
final class PessimisticRequests {
  /** Maximum percentage of a request's remaining time that it may spend waiting for locks. */
  private static final int WAITING_PERCENT = 75;

  private final RequestGate gate;
  private final RequestResponder responder;
  private final TxnCommands commands;
  private final RegionLockResolver locks;
  private final LockQueues queues;
  private final LockWaitLimits limits;
  private final TimeSource time;

  PessimisticRequests(
      RequestGate gate,
      RequestResponder responder,
      TxnCommands commands,
      RegionLockResolver locks,
      LockQueues queues,
      LockWaitLimits limits,
      TimeSource time) {
    this.gate = gate;
    this.responder = responder;
    this.commands = commands;
    this.locks = locks;
    this.queues = queues;
    this.limits = limits;
    this.time = time;
  }

  CompletionStage<PessimisticLockResponse> lock(PessimisticLockRequest request, RpcCall call) {
    return responder.respond(
        lockForm(),
        () -> {
          RegionContext region = gate.admit(request, request.getContext(), call);
          LockAttempts attempts =
              new LockAttempts(
                  commands,
                  queues,
                  new LockAttempts.LockRequest(
                      region,
                      command(request),
                      request.getSerializedSize(),
                      waitDeadline(request, region),
                      !request.getIsFirstLock(),
                      request.getContext()),
                  call,
                  time);
          return attempts
              .run()
              .thenApply(outcome -> response(request, outcome, attempts.waitedNanos()));
        });
  }

  private AcquirePessimisticLocks command(PessimisticLockRequest request) {
    boolean forceLock = request.getWakeUpMode() == PessimisticLockWakeUpMode.WakeUpModeForceLock;
    if (forceLock && request.getMutationsCount() != 1) {
      throw new InvalidStoreRequestException(
          "WakeUpModeForceLock requires exactly one key, but the request has "
              + request.getMutationsCount()
              + ".");
    }
    if (request.getForUpdateTs() == 0) {
      throw new InvalidStoreRequestException("A pessimistic lock request requires for_update_ts.");
    }
    if (request.getLockOnlyIfExists() && !request.getReturnValues()) {
      throw new InvalidStoreRequestException(
          "lock_only_if_exists requires return_values, which reports the keys that were locked.");
    }
    gate.api().requireAllowedPrefix(request.getContext(), request.getMutationsList());
    List<Key> keys = new ArrayList<>(request.getMutationsCount());
    for (Mutation mutation : request.getMutationsList()) {
      keys.add(key(mutation));
    }
    return new AcquirePessimisticLocks(
        keys,
        Bytes.wrap(gate.key(request.getPrimaryLock())),
        request.getStartVersion(),
        request.getLockTtl(),
        request.getForUpdateTs(),
        request.getMinCommitTs(),
        reading(request),
        request.getLockOnlyIfExists(),
        forceLock);
  }

  private Key key(Mutation mutation) {
    if (mutation.getOp() != Op.PessimisticLock) {
      throw new InvalidStoreRequestException(
          "A pessimistic lock request cannot contain the operation " + mutation.getOp() + ".");
    }
    boolean mustNotExist = mutation.getAssertion() == io.arrowraft.proto.kvrpcpb.Assertion.NotExist;
    return new Key(Bytes.wrap(gate.key(mutation.getKey())), mustNotExist);
  }

  private static Reading reading(PessimisticLockRequest request) {
    if (request.getReturnValues()) {
      return Reading.VALUE;
    }
    return request.getCheckExistence() ? Reading.EXISTENCE : Reading.NOTHING;
  }

  /** Returns the deadline for waiting for locks, or empty if the request does not wait. */
  private Optional<Deadline> waitDeadline(PessimisticLockRequest request, RegionContext region) {
    long wanted = request.getWaitTimeout();
    if (wanted < 0) {
      return Optional.empty();
    }
    Duration timeout = limits.waitMax();
    if (wanted > 0 && wanted < timeout.toMillis()) {
      timeout = Duration.ofMillis(wanted);
    }
    // Stop waiting early enough for the response to arrive. If the request timed out instead, the
    // client would never receive the blocking lock and could not detect that its holder is dead.
    Duration budget =
        region.deadline().remaining(time).multipliedBy(WAITING_PERCENT).dividedBy(100);
    return Optional.of(Deadline.after(timeout.compareTo(budget) < 0 ? timeout : budget, time));
  }

  private static PessimisticLockResponse response(
      PessimisticLockRequest request, LockAttempts.Outcome outcome, long waitedNanos) {
    PessimisticLockResponse.Builder response =
        PessimisticLockResponse.newBuilder().setLockWaitNs(waitedNanos);
    if (outcome.deadlock().isPresent()) {
      return response.addErrors(TxnErrors.deadlock(outcome.deadlock().get())).build();
    }
    if (outcome.result() instanceof TxnResult.Failure<List<Acquired>> failure) {
      failure.errors().forEach(error -> response.addErrors(TxnErrors.keyError(error)));
      return response.build();
    }
    List<Acquired> acquired = ((TxnResult.Success<List<Acquired>>) outcome.result()).value();
    boolean values = request.getReturnValues();
    for (Acquired each : acquired) {
      if (request.getWakeUpMode() == PessimisticLockWakeUpMode.WakeUpModeForceLock) {
        response.addResults(result(each));
      } else if (values || request.getCheckExistence()) {
        response.addNotFounds(!each.exists());
        if (values) {
          response.addValues(value(each));
        }
      }
    }
    return response.build();
  }

  private static PessimisticLockKeyResult result(Acquired acquired) {
    return PessimisticLockKeyResult.newBuilder()
        .setType(
            acquired.conflictTs() == 0
                ? PessimisticLockKeyResultType.LockResultNormal
                : PessimisticLockKeyResultType.LockResultLockedWithConflict)
        .setValue(value(acquired))
        .setExistence(acquired.exists())
        .setLockedWithConflictTs(acquired.conflictTs())
        .build();
  }

  private static ByteString value(Acquired acquired) {
    return acquired.value() == null
        ? ByteString.EMPTY
        : UnsafeByteOperations.unsafeWrap(acquired.value().unsafeArray());
  }

  private static ErrorResponseFactory<PessimisticLockResponse> lockForm() {
    return ErrorResponseFactory.transactional(
        error -> PessimisticLockResponse.newBuilder().setRegionError(error).build(),
        error -> PessimisticLockResponse.newBuilder().addErrors(error).build());
  }

  /**
   * Releases the locks on the given keys, or all of the transaction's locks in the region if no
   * keys are given.
   */
  CompletionStage<PessimisticRollbackResponse> rollback(
      PessimisticRollbackRequest request, RpcCall call) {
    return responder.respond(
        ErrorResponseFactory.transactional(
            error -> PessimisticRollbackResponse.newBuilder().setRegionError(error).build(),
            (KeyError error) -> PessimisticRollbackResponse.newBuilder().addErrors(error).build()),
        () -> {
          RegionContext region = gate.admit(request, request.getContext(), call);
          long startTs = request.getStartVersion();
          long forUpdateTs = request.getForUpdateTs();
          CompletionStage<TxnResult<Done>> done =
              request.getKeysCount() == 0
                  ? locks.resolve(region, new RegionLockResolver.Unlocking(startTs, forUpdateTs))
                  : commands.submit(
                      region,
                      new PessimisticRollback(
                          gate.lockable(request.getKeysList()), startTs, forUpdateTs),
                      request.getSerializedSize(),
                      call);
          return done.thenApply(released -> PessimisticRollbackResponse.getDefaultInstance());
        });
  }

  void noteCaller(TxnHeartBeatRequest heartbeat) {
    queues
        .history()
        .onHeartbeat(heartbeat.getStartVersion(), RequestFields.caller(heartbeat.getContext()));
  }

  CompletionStage<GetLockWaitInfoResponse> waiting(GetLockWaitInfoRequest request, RpcCall call) {
    return queues
        .waiting()
        .thenApply(
            waits -> {
              GetLockWaitInfoResponse.Builder response = GetLockWaitInfoResponse.newBuilder();
              waits.forEach(wait -> response.addEntries(wait.toProto()));
              queues.history().addTo(response);
              return response.build();
            });
  }
}

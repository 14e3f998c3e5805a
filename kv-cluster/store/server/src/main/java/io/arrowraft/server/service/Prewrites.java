package io.arrowraft.server.service;

import com.google.protobuf.ByteString;
import io.arrowraft.keys.Bytes;
import io.arrowraft.proto.kvrpcpb.AssertionLevel;
import io.arrowraft.proto.kvrpcpb.FlushRequest;
import io.arrowraft.proto.kvrpcpb.Mutation;
import io.arrowraft.proto.kvrpcpb.Op;
import io.arrowraft.proto.kvrpcpb.PrewriteRequest;
import io.arrowraft.proto.kvrpcpb.PrewriteRequest.ForUpdateTSConstraint;
import io.arrowraft.proto.kvrpcpb.PrewriteRequest.PessimisticAction;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.runtime.security.Role;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.txn.CommitMode;
import io.arrowraft.storage.txn.Flush;
import io.arrowraft.storage.txn.PessimisticGuard;
import io.arrowraft.storage.txn.Prewrite;
import io.arrowraft.storage.txn.PrewriteMutation;
import io.arrowraft.storage.txn.PrewriteMutation.Operation;
import io.arrowraft.storage.txn.Rollback;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Validates prewrite and flush requests and converts them to commands. */
final class Prewrites {
  /**
   * The transaction size recorded in flushed locks, since the real size is unknown. A large value
   * makes a client that encounters such a lock resolve the whole region instead of individual keys.
   */
  private static final long PIPELINED_TXN_SIZE = Integer.MAX_VALUE;

  private Prewrites() {}

  /**
   * Returns whether the request is for async or one-phase commit, where the store chooses the
   * commit timestamp.
   */
  private static boolean wantsEarlyCommit(PrewriteRequest request) {
    return request.getUseAsyncCommit() || request.getTryOnePc();
  }

  /** Converts a prewrite request to a command. */
  static Prewrite command(PrewriteRequest request, RequestGate gate, RpcCall call) {
    validate(request);
    gate.api().requireAllowedPrefix(request.getContext(), request.getMutationsList());
    List<PrewriteMutation> mutations = new ArrayList<>(request.getMutationsCount());
    Map<Integer, Long> lockedAt = new HashMap<>();
    for (ForUpdateTSConstraint each : request.getForUpdateTsConstraintsList()) {
      lockedAt.putIfAbsent(each.getIndex(), each.getExpectedForUpdateTs());
    }
    for (int i = 0; i < request.getMutationsCount(); i++) {
      mutations.add(mutation(request.getMutations(i), gate).guardedBy(guard(request, i, lockedAt)));
    }
    return new Prewrite(
        mutations,
        Bytes.wrap(gate.key(request.getPrimaryLock())),
        request.getStartVersion(),
        request.getLockTtl(),
        request.getTxnSize(),
        request.getMinCommitTs(),
        // Only an administrator may skip the constraint check, because a prewrite without it can
        // replace a stored version.
        request.getSkipConstraintCheck() && call.caller().may(Role.ADMINISTRATOR),
        assertionLevel(request.getAssertionLevel()),
        new CommitMode(
            request.getTryOnePc(),
            request.getUseAsyncCommit(),
            request.getSecondariesList().stream()
                .map((ByteString key) -> Bytes.wrap(gate.key(key)))
                .toList(),
            request.getMaxCommitTs()),
        request.getForUpdateTs());
  }

  /** Converts a flush request to a command. */
  static Flush flush(FlushRequest request, RequestGate gate) {
    gate.api().requireAllowedPrefix(request.getContext(), request.getMutationsList());
    if (request.getGeneration() <= 0) {
      throw new InvalidStoreRequestException(
          "Flush generation "
              + Long.toUnsignedString(request.getGeneration())
              + " is invalid. The generations of a transaction start at 1.");
    }
    return new Flush(
        new Prewrite(
            request.getMutationsList().stream().map(each -> mutation(each, gate)).toList(),
            Bytes.wrap(gate.key(request.getPrimaryKey())),
            request.getStartTs(),
            request.getLockTtl(),
            PIPELINED_TXN_SIZE,
            request.getMinCommitTs(),
            false,
            assertionLevel(request.getAssertionLevel())),
        request.getGeneration());
  }

  private static void validate(PrewriteRequest request) {
    int actions = request.getPessimisticActionsCount();
    if (actions != 0 && actions != request.getMutationsCount()) {
      throw new InvalidStoreRequestException(
          "The prewrite has "
              + request.getMutationsCount()
              + " mutations but "
              + actions
              + " pessimistic actions. Send one action per mutation, or none.");
    }
    if (wantsEarlyCommit(request) && request.getMutationsCount() > 1) {
      // Reject duplicate keys: an in-memory lock is taken for each mutation before anything is
      // written, and a key cannot be locked twice.
      Set<ByteString> keys = new HashSet<>();
      for (int i = 0; i < request.getMutationsCount(); i++) {
        if (!keys.add(request.getMutations(i).getKey())) {
          throw new InvalidStoreRequestException(
              "mutations[%d] repeats the key of an earlier mutation. Send each key once in an async or one-phase commit."
                  .formatted(i));
        }
      }
    }
    boolean anyPessimistic =
        request.getPessimisticActionsList().stream()
            .anyMatch(action -> action != PessimisticAction.SKIP_PESSIMISTIC_CHECK);
    if (anyPessimistic && request.getForUpdateTs() == 0) {
      throw new InvalidStoreRequestException(
          "A prewrite with pessimistic actions requires for_update_ts. Set it to the latest"
              + " timestamp at which the transaction acquired a lock.");
    }
    boolean checks =
        request.getMutationsList().stream().anyMatch(each -> each.getOp() == Op.CheckNotExists);
    if (checks && request.getForUpdateTs() != 0) {
      throw new InvalidStoreRequestException(
          "A pessimistic prewrite cannot contain CheckNotExists. Check for existence when locking"
              + " the key.");
    }
  }

  private static PessimisticGuard guard(
      PrewriteRequest request, int index, Map<Integer, Long> lockedAt) {
    if (request.getPessimisticActionsCount() == 0) {
      return PessimisticGuard.NONE;
    }
    return switch (request.getPessimisticActions(index)) {
      case SKIP_PESSIMISTIC_CHECK -> PessimisticGuard.NONE;
      case DO_PESSIMISTIC_CHECK -> PessimisticGuard.LOCK.takenAt(lockedAt.getOrDefault(index, 0L));
      case DO_CONSTRAINT_CHECK -> PessimisticGuard.DEFERRED;
      case UNRECOGNIZED ->
          throw new InvalidStoreRequestException(
              "Unknown pessimistic action " + request.getPessimisticActionsValue(index) + ".");
    };
  }

  private static PrewriteMutation mutation(Mutation mutation, RequestGate gate) {
    Bytes key = Bytes.wrap(gate.key(mutation.getKey()));
    Operation operation =
        switch (mutation.getOp()) {
          case Put -> Operation.PUT;
          case Del -> Operation.DELETE;
          case Lock -> Operation.LOCK;
          case Insert -> Operation.INSERT;
          case CheckNotExists -> Operation.CHECK_NOT_EXISTS;
          case Rollback, PessimisticLock, SharedLock, SharedPessimisticLock, UNRECOGNIZED ->
              throw new InvalidStoreRequestException(
                  "A prewrite cannot contain the operation " + mutation.getOp() + ".");
        };
    boolean hasValue = operation == Operation.PUT || operation == Operation.INSERT;
    Bytes value = hasValue ? Bytes.wrap(mutation.getValue().toByteArray()) : null;
    return new PrewriteMutation(operation, key, value, assertion(mutation));
  }

  private static Prewrite.Assertion assertion(Mutation mutation) {
    return switch (mutation.getAssertion()) {
      case None, UNRECOGNIZED -> Prewrite.Assertion.NONE;
      case Exist -> Prewrite.Assertion.EXISTS;
      case NotExist -> Prewrite.Assertion.NOT_EXISTS;
    };
  }

  private static Prewrite.AssertionLevel assertionLevel(AssertionLevel level) {
    return switch (level) {
      case Off, UNRECOGNIZED -> Prewrite.AssertionLevel.OFF;
      case Fast -> Prewrite.AssertionLevel.FAST;
      case Strict -> Prewrite.AssertionLevel.STRICT;
    };
  }
}

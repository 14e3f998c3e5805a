package io.arrowraft.simulation.workload.protocol;

import com.google.protobuf.ByteString;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.proto.kvrpcpb.Assertion;
import io.arrowraft.proto.kvrpcpb.AssertionLevel;
import io.arrowraft.proto.kvrpcpb.CleanupRequest;
import io.arrowraft.proto.kvrpcpb.CommitRequest;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.proto.kvrpcpb.GetLockWaitInfoRequest;
import io.arrowraft.proto.kvrpcpb.GetRequest;
import io.arrowraft.proto.kvrpcpb.KeyError;
import io.arrowraft.proto.kvrpcpb.Mutation;
import io.arrowraft.proto.kvrpcpb.MvccGetByKeyRequest;
import io.arrowraft.proto.kvrpcpb.MvccInfo;
import io.arrowraft.proto.kvrpcpb.MvccLock;
import io.arrowraft.proto.kvrpcpb.MvccWrite;
import io.arrowraft.proto.kvrpcpb.Op;
import io.arrowraft.proto.kvrpcpb.PessimisticLockRequest;
import io.arrowraft.proto.kvrpcpb.PessimisticLockResponse;
import io.arrowraft.proto.kvrpcpb.PessimisticLockWakeUpMode;
import io.arrowraft.proto.kvrpcpb.PessimisticRollbackRequest;
import io.arrowraft.proto.kvrpcpb.PrewriteRequest;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.simulation.check.Violation;
import io.arrowraft.simulation.workload.Workload;
import io.arrowraft.simulation.workload.protocol.DirectCalls.Leader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Sends requests typical of third-party clients: assertions, inserts, existence checks, pessimistic
 * lock variants and MVCC inspection. Half of the keys exist and never change and the others never
 * exist, so the correct result of every request is known.
 */
public final class ThirdPartyClientWorkload implements Workload {
  private static final int KEYS = 4;
  private static final int LOCK_TTL_MILLIS = 500;
  private static final int LONG_VALUE = 300;

  private final DirectCalls calls;

  /**
   * Creates the workload.
   *
   * @param rpc supplies the current RPC client of a machine that may have restarted
   */
  public ThirdPartyClientWorkload(Supplier<RpcClient> rpc) {
    this.calls = new DirectCalls("guests", rpc);
  }

  @Override
  public String name() {
    return "guests";
  }

  @Override
  public CompletableFuture<Void> prepare(AsyncClient client) {
    return client.retrying(
        transaction -> {
          for (int i = 0; i < KEYS; i++) {
            transaction.put(key(true, i), value(i));
          }
          return CompletableFuture.completedFuture(null);
        });
  }

  @Override
  public CompletableFuture<Void> operate(AsyncClient client, RandomGenerator random) {
    boolean there = random.nextBoolean();
    int number = random.nextInt(KEYS);
    Bytes key = key(there, number);
    return client
        .timestamp()
        .thenCompose(
            now ->
                calls
                    .leaderOf(client, key)
                    .thenAccept(
                        leader ->
                            leader.ifPresent(
                                at ->
                                    sendRandomRequest(
                                        new RequestTarget(at, now.value(), there, number),
                                        random))));
  }

  /** The key for a request, and a timestamp that no other transaction uses. */
  private record RequestTarget(Leader leader, long now, boolean there, int number) {
    ByteString key() {
      return wire(ThirdPartyClientWorkload.key(there, number));
    }

    @Override
    public String toString() {
      return key().toStringUtf8() + " at " + now;
    }
  }

  private void sendRandomRequest(RequestTarget target, RandomGenerator random) {
    switch (random.nextInt(7)) {
      case 0 ->
          // A prewrite with a false assertion must be rejected.
          mustFail(
              target,
              Op.Put,
              target.there() ? Assertion.NotExist : Assertion.Exist,
              "an assertion");
      case 1 -> {
        if (target.there()) {
          boolean inserts = random.nextBoolean();
          mustFail(target, inserts ? Op.Insert : Op.CheckNotExists, Assertion.None, "an insert");
        }
      }
      case 2 -> lock(target, random);
      case 3 -> history(target);
      case 4 -> commitWithoutPrewrite(target);
      case 5 -> sendWithStaleEpoch(target);
      default ->
          calls
              .call(
                  target.leader().address(),
                  RpcMethods.of(TikvGrpc.getGetLockWaitInfoMethod()),
                  GetLockWaitInfoRequest.newBuilder().setContext(target.leader().context()).build())
              .thenAccept(
                  response ->
                      response.getEntriesList().stream()
                          .filter(entry -> entry.getTxn() == entry.getWaitForTxn())
                          .forEach(
                              entry ->
                                  calls.reportViolation(
                                      "a transaction waits for itself: " + entry)));
    }
  }

  private void mustFail(RequestTarget target, Op operation, Assertion assertion, String what) {
    PrewriteRequest request =
        PrewriteRequest.newBuilder()
            .setContext(target.leader().context())
            .setPrimaryLock(target.key())
            .setStartVersion(target.now())
            .setLockTtl(LOCK_TTL_MILLIS)
            .setTxnSize(1)
            .setAssertionLevel(AssertionLevel.Strict)
            .addMutations(
                Mutation.newBuilder()
                    .setOp(operation)
                    .setKey(target.key())
                    .setValue(ByteString.copyFromUtf8("guest"))
                    .setAssertion(assertion))
            .build();
    calls
        .call(target.leader().address(), RpcMethods.of(TikvGrpc.getKvPrewriteMethod()), request)
        .thenAccept(
            response -> {
              if (!response.hasRegionError() && response.getErrorsCount() == 0) {
                calls.reportViolation(
                    "%s was accepted although its condition is false: %s".formatted(what, target));
              }
            });
  }

  /** Acquires a pessimistic lock, checks the returned value and releases the lock. */
  private void lock(RequestTarget target, RandomGenerator random) {
    boolean through = random.nextBoolean();
    PessimisticLockRequest request =
        PessimisticLockRequest.newBuilder()
            .setContext(target.leader().context())
            .setPrimaryLock(target.key())
            .setStartVersion(target.now())
            .setForUpdateTs(target.now())
            .setLockTtl(LOCK_TTL_MILLIS)
            .setIsFirstLock(random.nextBoolean())
            .setWaitTimeout(random.nextInt(-1, 300))
            .setReturnValues(true)
            .setLockOnlyIfExists(!through && random.nextBoolean())
            .setWakeUpMode(
                through
                    ? PessimisticLockWakeUpMode.WakeUpModeForceLock
                    : PessimisticLockWakeUpMode.WakeUpModeNormal)
            .addMutations(Mutation.newBuilder().setOp(Op.PessimisticLock).setKey(target.key()))
            .build();
    calls
        .call(
            target.leader().address(),
            RpcMethods.of(TikvGrpc.getKvPessimisticLockMethod()),
            request)
        .thenAccept(
            response -> {
              if (!response.hasRegionError() && response.getErrorsCount() == 0) {
                checkLockResponse(target, through, response);
                unlock(target);
              }
            });
  }

  private void checkLockResponse(
      RequestTarget target, boolean through, PessimisticLockResponse response) {
    boolean exists = through ? response.getResults(0).getExistence() : !response.getNotFounds(0);
    ByteString value = through ? response.getResults(0).getValue() : response.getValues(0);
    ByteString expected = target.there() ? wire(value(target.number())) : ByteString.EMPTY;
    if (exists != target.there() || !value.equals(expected)) {
      calls.reportViolation(
          "locking %s returned an unexpected value: %s".formatted(target, response));
    }
  }

  private void unlock(RequestTarget target) {
    calls
        .call(
            target.leader().address(),
            RpcMethods.of(TikvGrpc.getKVPessimisticRollbackMethod()),
            PessimisticRollbackRequest.newBuilder()
                .setContext(target.leader().context())
                .setStartVersion(target.now())
                .setForUpdateTs(target.now())
                .addKeys(target.key())
                .build())
        .thenAccept(
            response ->
                response
                    .getErrorsList()
                    .forEach(
                        error ->
                            calls.reportViolation("%s stays locked: %s".formatted(target, error))));
  }

  /** Checks that a commit without a prewrite is rejected. */
  private void commitWithoutPrewrite(RequestTarget target) {
    calls
        .call(
            target.leader().address(),
            RpcMethods.of(TikvGrpc.getKvCommitMethod()),
            CommitRequest.newBuilder()
                .setContext(target.leader().context())
                .setStartVersion(target.now())
                .setCommitVersion(target.now() + 1)
                .addKeys(target.key())
                .build())
        .thenAccept(
            response -> {
              if (!response.hasRegionError() && !response.hasError()) {
                calls.reportViolation("a commit without a prewrite succeeded: " + target);
              }
            });
  }

  /**
   * Sends a request with a stale region epoch and checks that the returned region boundaries are
   * encoded keys. Regions also split at raw keys, but transactional clients can only decode encoded
   * boundaries.
   */
  private void sendWithStaleEpoch(RequestTarget target) {
    Context.Builder old = target.leader().context().toBuilder();
    old.getRegionEpochBuilder().setVersion(old.getRegionEpoch().getVersion() - 1);
    calls
        .call(
            target.leader().address(),
            RpcMethods.of(TikvGrpc.getKvGetMethod()),
            GetRequest.newBuilder()
                .setContext(old)
                .setKey(target.key())
                .setVersion(target.now())
                .build())
        .thenAccept(
            response -> {
              if (!response.hasRegionError()) {
                calls.reportViolation("a request with a stale region epoch was served: " + target);
              }
              response.getRegionError().getEpochNotMatch().getCurrentRegionsList().stream()
                  .filter(told -> !isReadable(told.getStartKey()) || !isReadable(told.getEndKey()))
                  .forEach(
                      told ->
                          calls.reportViolation(
                              "a region boundary is not an encoded key: " + told));
            });
  }

  private static boolean isReadable(ByteString bound) {
    return bound.isEmpty() || Memcomparable.isEncoded(bound.toByteArray());
  }

  private void history(RequestTarget target) {
    calls
        .call(
            target.leader().address(),
            RpcMethods.of(TikvGrpc.getMvccGetByKeyMethod()),
            MvccGetByKeyRequest.newBuilder()
                .setContext(target.leader().context())
                .setKey(target.key())
                .build())
        .thenAccept(
            response -> {
              if (response.hasRegionError() || !response.getError().isEmpty()) {
                return;
              }
              List<MvccWrite> puts =
                  response.getInfo().getWritesList().stream()
                      .filter(write -> write.getType() == Op.Put)
                      .toList();
              ByteString known = wire(value(target.number()));
              boolean isThere = !puts.isEmpty() || isLockedWith(known, response.getInfo());
              boolean isKnown =
                  isThere == target.there()
                      && puts.stream()
                          .allMatch(
                              put ->
                                  valueOf(put.getStartTs(), put.getShortValue(), response.getInfo())
                                      .equals(known));
              if (!isKnown) {
                calls.reportViolation(
                    "unexpected MVCC history of %s: %s".formatted(target, response.getInfo()));
              }
              puts.forEach(put -> cleanUp(target, put));
            });
  }

  /**
   * Returns whether the key has a lock that carries the given value. This counts as a write,
   * because an async commit can be acknowledged before its locks are replaced by commit records.
   */
  private static boolean isLockedWith(ByteString value, MvccInfo history) {
    MvccLock lock = history.getLock();
    return lock.getType() == Op.Put
        && valueOf(lock.getStartTs(), lock.getShortValue(), history).equals(value);
  }

  private static ByteString valueOf(long start, ByteString shortValue, MvccInfo history) {
    return history.getValuesList().stream()
        .filter(value -> value.getStartTs() == start)
        .map(value -> value.getValue())
        .findFirst()
        .orElse(shortValue);
  }

  /**
   * Checks that a cleanup of a committed transaction returns its commit timestamp instead of
   * rolling it back.
   */
  private void cleanUp(RequestTarget target, MvccWrite committed) {
    calls
        .call(
            target.leader().address(),
            RpcMethods.of(TikvGrpc.getKvCleanupMethod()),
            CleanupRequest.newBuilder()
                .setContext(target.leader().context())
                .setKey(target.key())
                .setStartVersion(committed.getStartTs())
                .build())
        .thenAccept(
            response -> {
              KeyError error = response.getError();
              boolean told = response.getCommitVersion() == committed.getCommitTs();
              if (!response.hasRegionError() && !told) {
                calls.reportViolation(
                    "%s was committed, but a cleanup returned %s".formatted(target, error));
              }
            });
  }

  /** Checks that the existing keys are unchanged and that the others are still absent. */
  @Override
  public CompletableFuture<Void> readAll(AsyncClient client) {
    List<Bytes> keys = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      keys.add(key(true, i));
      keys.add(key(false, i));
    }
    return client
        .snapshot()
        .thenCompose(snapshot -> snapshot.batchGet(keys))
        .thenAccept(this::checkAllKeys);
  }

  private void checkAllKeys(Map<Bytes, Bytes> found) {
    for (int i = 0; i < KEYS; i++) {
      if (!value(i).equals(found.get(key(true, i))) || found.containsKey(key(false, i))) {
        calls.reportViolation("keys that are never written have changed: " + found);
      }
    }
  }

  @Override
  public List<Violation> check() {
    return calls.violations();
  }

  private static ByteString wire(Bytes bytes) {
    return ByteString.copyFrom(bytes.toByteArray());
  }

  private static Bytes key(boolean there, int number) {
    return Bytes.ofUtf8("guest/" + (there ? "there" : "never") + number);
  }

  /** Returns a key's value. Every second value is too long to be inlined in the commit record. */
  private static Bytes value(int number) {
    return Bytes.ofUtf8("value" + number + "-".repeat(number % 2 * LONG_VALUE));
  }
}

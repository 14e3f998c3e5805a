package io.arrowraft.kv.fake;

import com.google.protobuf.ByteString;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.fake.Cell.Flushed;
import io.arrowraft.kv.fake.Cell.Lock;
import io.arrowraft.kv.fake.Cell.Version;
import io.arrowraft.kv.keyvalue.ScanRange;
import io.arrowraft.kv.keyvalue.Wire;
import io.arrowraft.proto.history.Change;
import io.arrowraft.proto.history.Continuation;
import io.arrowraft.proto.history.ScanChangesRequest;
import io.arrowraft.proto.history.ScanChangesResponse;
import io.arrowraft.proto.kvrpcpb.Action;
import io.arrowraft.proto.kvrpcpb.AlreadyExist;
import io.arrowraft.proto.kvrpcpb.Assertion;
import io.arrowraft.proto.kvrpcpb.BatchRollbackRequest;
import io.arrowraft.proto.kvrpcpb.BatchRollbackResponse;
import io.arrowraft.proto.kvrpcpb.BufferBatchGetRequest;
import io.arrowraft.proto.kvrpcpb.BufferBatchGetResponse;
import io.arrowraft.proto.kvrpcpb.CheckSecondaryLocksRequest;
import io.arrowraft.proto.kvrpcpb.CheckSecondaryLocksResponse;
import io.arrowraft.proto.kvrpcpb.CheckTxnStatusRequest;
import io.arrowraft.proto.kvrpcpb.CheckTxnStatusResponse;
import io.arrowraft.proto.kvrpcpb.CommitRequest;
import io.arrowraft.proto.kvrpcpb.CommitResponse;
import io.arrowraft.proto.kvrpcpb.CommitTsExpired;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.proto.kvrpcpb.FlushRequest;
import io.arrowraft.proto.kvrpcpb.FlushResponse;
import io.arrowraft.proto.kvrpcpb.KeyError;
import io.arrowraft.proto.kvrpcpb.KvPair;
import io.arrowraft.proto.kvrpcpb.LockInfo;
import io.arrowraft.proto.kvrpcpb.Mutation;
import io.arrowraft.proto.kvrpcpb.Op;
import io.arrowraft.proto.kvrpcpb.PessimisticLockRequest;
import io.arrowraft.proto.kvrpcpb.PessimisticLockResponse;
import io.arrowraft.proto.kvrpcpb.PessimisticRollbackRequest;
import io.arrowraft.proto.kvrpcpb.PrewriteRequest;
import io.arrowraft.proto.kvrpcpb.PrewriteRequest.PessimisticAction;
import io.arrowraft.proto.kvrpcpb.PrewriteResponse;
import io.arrowraft.proto.kvrpcpb.ResolveLockRequest;
import io.arrowraft.proto.kvrpcpb.TxnHeartBeatRequest;
import io.arrowraft.proto.kvrpcpb.TxnHeartBeatResponse;
import io.arrowraft.proto.kvrpcpb.TxnLockNotFound;
import io.arrowraft.proto.kvrpcpb.TxnNotFound;
import io.arrowraft.proto.kvrpcpb.WriteConflict;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A deliberately simple MVCC store that keeps the transactional data of the whole cluster in one
 * map.
 */
final class NaiveMvcc {
  private final TreeMap<Bytes, Cell> cells = new TreeMap<>();
  private long maxRead;

  private Cell cell(ByteString key) {
    return cells.computeIfAbsent(Wire.of(key), absent -> new Cell());
  }

  /**
   * Runs garbage collection. Of each key's versions up to the safe point, keeps only the newest,
   * unless it is a delete.
   */
  void collect(long safePoint) {
    for (Cell cell : cells.values()) {
      NavigableMap<Long, Version> old = cell.versions.headMap(safePoint, true);
      while (old.size() > 1 || (!old.isEmpty() && old.firstEntry().getValue().op() == Op.Del)) {
        old.pollFirstEntry();
      }
    }
  }

  /**
   * Returns the pair visible at {@code ts}, or empty if there is none. If a lock blocks the read,
   * returns a pair that holds the lock error.
   */
  Optional<KvPair> read(Bytes key, long ts, Context context) {
    maxRead = Math.max(maxRead, ts);
    Cell cell = cells.get(key);
    if (cell == null) {
      return Optional.empty();
    }
    if (cell.lock != null
        && cell.lock.info().getLockType() != Op.Lock
        && cell.lock.info().getLockType() != Op.PessimisticLock
        && cell.lock.info().getLockVersion() <= ts
        && !(cell.lock.info().getUseAsyncCommit() && cell.lock.info().getMinCommitTs() > ts)
        && !context.getResolvedLocksList().contains(cell.lock.info().getLockVersion())) {
      if (context.getCommittedLocksList().contains(cell.lock.info().getLockVersion())) {
        return Optional.of(
                KvPair.newBuilder().setKey(Wire.of(key)).setValue(cell.lock.value()).build())
            .filter(pair -> cell.lock.info().getLockType() != Op.Del);
      }
      return Optional.of(
          KvPair.newBuilder()
              .setKey(Wire.of(key))
              .setError(KeyError.newBuilder().setLocked(cell.lock.info()))
              .build());
    }
    return cell.visible(ts)
        .map(value -> KvPair.newBuilder().setKey(Wire.of(key)).setValue(value).build());
  }

  List<KvPair> scan(ScanRange range, int limit, long ts, Context context) {
    List<KvPair> pairs = new ArrayList<>();
    NavigableMap<Bytes, Cell> inside = inside(range);
    for (Bytes key : (range.descending() ? inside.descendingMap() : inside).keySet()) {
      if (pairs.size() == limit) {
        break;
      }
      read(key, ts, context).ifPresent(pairs::add);
    }
    return pairs;
  }

  /**
   * Returns the changes of a single key, so that tests exercise paging. If a lock blocks the scan,
   * returns that lock instead.
   */
  ScanChangesResponse changes(ScanRange range, ScanChangesRequest request) {
    long upTo = request.getFromVersion() == 0 ? request.getVersion() : request.getFromVersion();
    ScanChangesResponse.Builder response = ScanChangesResponse.newBuilder();
    for (Map.Entry<Bytes, Cell> entry : inside(range).entrySet()) {
      ByteString key = Wire.of(entry.getKey());
      if (response.getChangesCount() > 0) {
        return response
            .setRest(
                Continuation.newBuilder().setStartKey(key).setFromVersion(request.getVersion()))
            .build();
      }
      Optional<KvPair> read =
          read(
              entry.getKey(),
              request.getVersion(),
              request.getContext().toBuilder().clearCommittedLocks().build());
      if (read.isPresent() && read.get().hasError()) {
        return response.addErrors(read.get().getError()).build();
      }
      Cell cell = entry.getValue();
      for (Map.Entry<Long, Version> version :
          cell.versions.headMap(upTo, true).descendingMap().entrySet()) {
        boolean isChange = version.getValue().op() != Op.Lock;
        if (version.getKey() > request.getAfterVersion() && isChange) {
          response.addChanges(change(key, cell, version, request));
          if (request.getNewestOnly()) {
            break;
          }
        }
      }
      upTo = request.getVersion();
    }
    return response.build();
  }

  private static Change change(
      ByteString key, Cell cell, Map.Entry<Long, Version> version, ScanChangesRequest request) {
    Change.Builder change =
        Change.newBuilder()
            .setKey(key)
            .setStartVersion(version.getValue().startTs())
            .setCommitVersion(version.getKey());
    if (version.getValue().op() != Op.Del) {
      change.setValue(version.getValue().value());
    }
    if (request.getPreviousValues()) {
      cell.visible(request.getNewestOnly() ? request.getAfterVersion() : version.getKey() - 1)
          .ifPresent(change::setPreviousValue);
    }
    return change.build();
  }

  private NavigableMap<Bytes, Cell> inside(ScanRange range) {
    return range.end().isEmpty()
        ? cells.tailMap(range.start(), true)
        : cells.subMap(range.start(), true, range.end(), false);
  }

  /** Removes all versions and locks in a range. */
  void destroy(ScanRange range) {
    inside(range).clear();
  }

  List<LockInfo> scanLocks(Bytes start, Bytes end, long maxTs, int limit) {
    maxRead = Math.max(maxRead, maxTs);
    return (end.isEmpty() ? cells.tailMap(start) : cells.subMap(start, end))
        .values().stream()
            .filter(cell -> cell.lock != null && cell.lock.info().getLockVersion() <= maxTs)
            .map(cell -> cell.lock.info())
            .limit(limit)
            .toList();
  }

  PrewriteResponse prewrite(PrewriteRequest request) {
    PrewriteResponse.Builder response = PrewriteResponse.newBuilder();
    for (Mutation mutation : request.getMutationsList()) {
      check(mutation, request).ifPresent(response::addErrors);
    }
    if (response.getErrorsCount() > 0) {
      return response.build();
    }
    Optional<Long> before =
        request.getMutationsList().stream()
            .map(mutation -> cell(mutation.getKey()).commitOf(request.getStartVersion()))
            .flatMap(Optional::stream)
            .findFirst();
    if (before.isPresent() && request.getTryOnePc()) {
      return response.setOnePcCommitTs(before.get()).build();
    }
    long commitTs = Math.max(maxRead + 1, request.getMinCommitTs());
    boolean early = commitTs <= request.getMaxCommitTs();
    boolean async = early && request.getUseAsyncCommit() && !request.getTryOnePc();
    for (Mutation mutation : request.getMutationsList()) {
      Cell cell = cell(mutation.getKey());
      if (mutation.getOp() != Op.CheckNotExists
          && (cell.lock == null || cell.lock.info().getLockType() == Op.PessimisticLock)
          && cell.commitOf(request.getStartVersion()).isEmpty()) {
        cell.lock =
            new Lock(
                LockInfo.newBuilder()
                    .setKey(mutation.getKey())
                    .setPrimaryLock(request.getPrimaryLock())
                    .setLockVersion(request.getStartVersion())
                    .setLockTtl(request.getLockTtl())
                    .setTxnSize(request.getTxnSize())
                    .setLockType(mutation.getOp())
                    .setMinCommitTs(async ? commitTs : request.getMinCommitTs())
                    .setUseAsyncCommit(async)
                    .addAllSecondaries(request.getSecondariesList())
                    .build(),
                mutation.getValue());
      }
    }
    if (early && request.getTryOnePc()) {
      request
          .getMutationsList()
          .forEach(mutation -> end(cell(mutation.getKey()), request.getStartVersion(), commitTs));
      return response.setOnePcCommitTs(commitTs).build();
    }
    return async ? response.setMinCommitTs(before.orElse(commitTs)).build() : response.build();
  }

  /** Handles a flush: a prewrite that may overwrite the transaction's earlier flushes. */
  FlushResponse flush(FlushRequest request) {
    List<Bytes> held =
        request.getMutationsList().stream()
            .map(mutation -> Wire.of(mutation.getKey()))
            .filter(key -> isLockedBy(key, request.getStartTs()))
            .toList();
    for (Mutation mutation : request.getMutationsList()) {
      if (held.contains(Wire.of(mutation.getKey()))
          && isTaken(mutation.getOp(), cell(mutation.getKey()), request.getGeneration())) {
        return FlushResponse.newBuilder()
            .addErrors(
                KeyError.newBuilder()
                    .setAlreadyExist(AlreadyExist.newBuilder().setKey(mutation.getKey())))
            .build();
      }
    }
    PrewriteResponse locked =
        prewrite(
            PrewriteRequest.newBuilder()
                .addAllMutations(request.getMutationsList())
                .setPrimaryLock(request.getPrimaryKey())
                .setStartVersion(request.getStartTs())
                .setMinCommitTs(request.getMinCommitTs())
                .setLockTtl(request.getLockTtl())
                .build());
    if (locked.getErrorsCount() > 0) {
      return FlushResponse.newBuilder().addAllErrors(locked.getErrorsList()).build();
    }
    for (Mutation mutation : request.getMutationsList()) {
      Bytes key = Wire.of(mutation.getKey());
      Cell cell = cell(mutation.getKey());
      if (mutation.getOp() == Op.CheckNotExists || !isLockedBy(key, request.getStartTs())) {
        continue;
      }
      if (!held.contains(key)) {
        cell.flushes.clear();
      }
      Op op = mutation.getOp() == Op.Insert ? Op.Put : mutation.getOp();
      cell.flushes.merge(
          request.getGeneration() >>> 32,
          new Flushed(request.getGeneration(), op, mutation.getValue()),
          (old, now) -> now.generation() > old.generation() ? now : old);
      Flushed deciding =
          Collections.min(
              cell.flushes.values(),
              Comparator.comparingInt(each -> List.of(Op.Put, Op.Del, Op.Lock).indexOf(each.op())));
      cell.lock =
          new Lock(
              cell.lock.info().toBuilder().setLockType(deciding.op()).build(),
              deciding.value(),
              deciding.generation());
    }
    return FlushResponse.getDefaultInstance();
  }

  /**
   * Returns whether a flushed mutation must fail with a duplicate key error. The upper 32 bits of a
   * generation identify the writer; writers numbered 2^30 or higher run after all others.
   */
  private static boolean isTaken(Op op, Cell cell, long generation) {
    boolean inserts = op == Op.Insert || op == Op.CheckNotExists;
    Flushed own = cell.flushes.get(generation >>> 32);
    if (own != null && own.generation() >= generation) {
      return inserts && own.generation() > generation;
    }
    List<Op> others =
        cell.flushes.values().stream().filter(each -> !each.equals(own)).map(Flushed::op).toList();
    boolean mayFollowDelete = op == Op.Del || generation >>> 32 >= 1L << 30;
    boolean excluded = others.contains(Op.Put) || (others.contains(Op.Del) && !mayFollowDelete);
    Op locked = cell.lock.info().getLockType();
    boolean present =
        locked == Op.Put || (locked == Op.Lock && cell.visible(Long.MAX_VALUE).isPresent());
    return (op != Op.Lock && excluded) || (inserts && present);
  }

  private boolean isLockedBy(Bytes key, long startTs) {
    Cell cell = cells.get(key);
    return cell != null && cell.lock != null && cell.lock.info().getLockVersion() == startTs;
  }

  BufferBatchGetResponse flushed(BufferBatchGetRequest request) {
    BufferBatchGetResponse.Builder response = BufferBatchGetResponse.newBuilder();
    for (ByteString key : request.getKeysList()) {
      if (isLockedBy(Wire.of(key), request.getVersion())) {
        Lock lock = cell(key).lock;
        if (lock.generation() > 0 && lock.info().getLockType() != Op.Lock) {
          response.addPairs(KvPair.newBuilder().setKey(key).setValue(lock.value()));
        }
      }
    }
    return response.build();
  }

  /** Acquires pessimistic locks. Never waits: a conflicting lock is reported immediately. */
  PessimisticLockResponse lock(PessimisticLockRequest request) {
    PessimisticLockResponse.Builder response = PessimisticLockResponse.newBuilder();
    long readTs = request.getForUpdateTs();
    for (Mutation mutation : request.getMutationsList()) {
      Cell cell = cell(mutation.getKey());
      boolean own =
          cell.lock != null && cell.lock.info().getLockVersion() == request.getStartVersion();
      if (cell.lock != null && !own) {
        response.addErrors(KeyError.newBuilder().setLocked(cell.lock.info()));
      } else if (!cell.versions.isEmpty() && cell.versions.lastKey() > readTs) {
        response.addErrors(
            KeyError.newBuilder()
                .setConflict(
                    WriteConflict.newBuilder()
                        .setKey(mutation.getKey())
                        .setReason(WriteConflict.Reason.PessimisticRetry)));
      } else if (mutation.getAssertion() == Assertion.NotExist
          && cell.visible(readTs).isPresent()) {
        response.addErrors(
            KeyError.newBuilder()
                .setAlreadyExist(AlreadyExist.newBuilder().setKey(mutation.getKey())));
      }
    }
    if (response.getErrorsCount() > 0) {
      return response.build();
    }
    for (Mutation mutation : request.getMutationsList()) {
      Cell cell = cell(mutation.getKey());
      cell.lock =
          new Lock(
              LockInfo.newBuilder()
                  .setKey(mutation.getKey())
                  .setPrimaryLock(request.getPrimaryLock())
                  .setLockVersion(request.getStartVersion())
                  .setLockForUpdateTs(readTs)
                  .setLockTtl(request.getLockTtl())
                  .setLockType(Op.PessimisticLock)
                  .setMinCommitTs(request.getMinCommitTs())
                  .build(),
              ByteString.EMPTY);
      if (request.getReturnValues()) {
        Optional<ByteString> value = cell.visible(readTs);
        response.addValues(value.orElse(ByteString.EMPTY)).addNotFounds(value.isEmpty());
      }
    }
    return response.build();
  }

  void unlock(PessimisticRollbackRequest request) {
    for (ByteString key : request.getKeysList()) {
      Cell cell = cell(key);
      if (cell.lock != null
          && cell.lock.info().getLockType() == Op.PessimisticLock
          && cell.lock.info().getLockVersion() == request.getStartVersion()
          && cell.lock.info().getLockForUpdateTs() <= request.getForUpdateTs()) {
        cell.lock = null;
      }
    }
  }

  CheckSecondaryLocksResponse secondaries(CheckSecondaryLocksRequest request) {
    CheckSecondaryLocksResponse.Builder response = CheckSecondaryLocksResponse.newBuilder();
    for (ByteString key : request.getKeysList()) {
      Cell cell = cell(key);
      if (cell.lock == null || cell.lock.info().getLockVersion() != request.getStartVersion()) {
        Optional<Long> committed = cell.commitOf(request.getStartVersion());
        if (committed.isEmpty()) {
          cell.rolledBack.add(request.getStartVersion());
        }
        return response.clearLocks().setCommitTs(committed.orElse(0L)).build();
      }
      response.addLocks(cell.lock.info());
    }
    return response.build();
  }

  private Optional<KeyError> check(Mutation mutation, PrewriteRequest request) {
    Cell cell = cell(mutation.getKey());
    long startTs = request.getStartVersion();
    if (cell.commitOf(startTs).isPresent()) {
      return Optional.empty();
    }
    if (cell.lock != null && cell.lock.info().getLockVersion() == startTs) {
      return Optional.empty();
    }
    boolean pessimistic = request.getPessimisticActionsCount() > 0;
    if (pessimistic
        && request.getPessimisticActions(request.getMutationsList().indexOf(mutation))
            == PessimisticAction.DO_PESSIMISTIC_CHECK) {
      return Optional.of(KeyError.newBuilder().setAbort("PessimisticLockNotFound").build());
    }
    if (cell.lock != null) {
      return Optional.of(KeyError.newBuilder().setLocked(cell.lock.info()).build());
    }
    if (cell.rolledBack.contains(startTs)
        || (!cell.versions.isEmpty()
            && cell.versions.lastKey() > (pessimistic ? request.getForUpdateTs() : startTs))) {
      return Optional.of(
          KeyError.newBuilder()
              .setConflict(WriteConflict.newBuilder().setStartTs(startTs).setKey(mutation.getKey()))
              .build());
    }
    boolean mustNotExist = mutation.getOp() == Op.Insert || mutation.getOp() == Op.CheckNotExists;
    return mustNotExist && cell.visible(startTs).isPresent()
        ? Optional.of(
            KeyError.newBuilder()
                .setAlreadyExist(AlreadyExist.newBuilder().setKey(mutation.getKey()))
                .build())
        : Optional.empty();
  }

  CommitResponse commit(CommitRequest request) {
    long startTs = request.getStartVersion();
    for (ByteString key : request.getKeysList()) {
      Cell cell = cell(key);
      boolean locked = cell.lock != null && cell.lock.info().getLockVersion() == startTs;
      if (locked && request.getCommitVersion() < cell.lock.info().getMinCommitTs()) {
        return CommitResponse.newBuilder()
            .setError(
                KeyError.newBuilder()
                    .setCommitTsExpired(
                        CommitTsExpired.newBuilder()
                            .setMinCommitTs(cell.lock.info().getMinCommitTs())))
            .build();
      }
      if (!locked && cell.commitOf(startTs).isEmpty()) {
        return CommitResponse.newBuilder()
            .setError(
                KeyError.newBuilder().setTxnLockNotFound(TxnLockNotFound.newBuilder().setKey(key)))
            .build();
      }
    }
    request.getKeysList().forEach(key -> end(cell(key), startTs, request.getCommitVersion()));
    return CommitResponse.getDefaultInstance();
  }

  private static void end(Cell cell, long startTs, long commitTs) {
    if (cell.lock == null || cell.lock.info().getLockVersion() != startTs) {
      return;
    }
    if (commitTs > 0) {
      cell.versions.put(
          commitTs, new Version(startTs, cell.lock.info().getLockType(), cell.lock.value()));
    } else {
      cell.rolledBack.add(startTs);
    }
    cell.lock = null;
  }

  BatchRollbackResponse rollback(BatchRollbackRequest request) {
    for (ByteString key : request.getKeysList()) {
      Cell cell = cell(key);
      if (cell.commitOf(request.getStartVersion()).isPresent()) {
        return BatchRollbackResponse.newBuilder()
            .setError(KeyError.newBuilder().setAbort("already committed"))
            .build();
      }
      end(cell, request.getStartVersion(), 0);
      cell.rolledBack.add(request.getStartVersion());
    }
    return BatchRollbackResponse.getDefaultInstance();
  }

  CheckTxnStatusResponse check(CheckTxnStatusRequest request) {
    Cell cell = cell(request.getPrimaryKey());
    long startTs = request.getLockTs();
    CheckTxnStatusResponse.Builder response = CheckTxnStatusResponse.newBuilder();
    if (cell.lock != null && cell.lock.info().getLockVersion() == startTs) {
      if (cell.lock.info().getUseAsyncCommit() && !request.getForceSyncCommit()) {
        return response
            .setLockTtl(cell.lock.info().getLockTtl())
            .setLockInfo(cell.lock.info())
            .build();
      }
      if (physical(startTs) + cell.lock.info().getLockTtl() <= physical(request.getCurrentTs())) {
        boolean pessimistic = cell.lock.info().getLockType() == Op.PessimisticLock;
        end(cell, startTs, 0);
        return response
            .setAction(pessimistic ? Action.TTLExpirePessimisticRollback : Action.TTLExpireRollback)
            .build();
      }
      if (request.getCallerStartTs() > 0 && cell.lock.info().getMinCommitTs() > 0) {
        LockInfo.Builder pushed = cell.lock.info().toBuilder();
        pushed.setMinCommitTs(Math.max(pushed.getMinCommitTs(), request.getCallerStartTs() + 1));
        cell.lock = new Lock(pushed.build(), cell.lock.value(), cell.lock.generation());
        response.setAction(Action.MinCommitTSPushed);
      }
      return response.setLockTtl(cell.lock.info().getLockTtl()).build();
    }
    if (cell.commitOf(startTs).isPresent()) {
      return response.setCommitVersion(cell.commitOf(startTs).get()).build();
    }
    if (cell.rolledBack.contains(startTs)) {
      return response.build();
    }
    if (!request.getRollbackIfNotExist()) {
      return response
          .setError(KeyError.newBuilder().setTxnNotFound(TxnNotFound.getDefaultInstance()))
          .build();
    }
    cell.rolledBack.add(startTs);
    return response.setAction(Action.LockNotExistRollback).build();
  }

  private static long physical(long ts) {
    return ts >>> 18;
  }

  void resolve(ResolveLockRequest request, Bytes start, Bytes end) {
    if (request.getKeysCount() > 0) {
      request
          .getKeysList()
          .forEach(key -> end(cell(key), request.getStartVersion(), request.getCommitVersion()));
      return;
    }
    (end.isEmpty() ? cells.tailMap(start) : cells.subMap(start, end))
        .values()
        .forEach(cell -> end(cell, request.getStartVersion(), request.getCommitVersion()));
  }

  TxnHeartBeatResponse heartbeat(TxnHeartBeatRequest request) {
    Cell cell = cell(request.getPrimaryLock());
    if (cell.lock == null || cell.lock.info().getLockVersion() != request.getStartVersion()) {
      return TxnHeartBeatResponse.newBuilder()
          .setError(KeyError.newBuilder().setTxnNotFound(TxnNotFound.getDefaultInstance()))
          .build();
    }
    long ttl = Math.max(cell.lock.info().getLockTtl(), request.getAdviseLockTtl());
    cell.lock =
        new Lock(
            cell.lock.info().toBuilder().setLockTtl(ttl).build(),
            cell.lock.value(),
            cell.lock.generation());
    return TxnHeartBeatResponse.newBuilder().setLockTtl(ttl).build();
  }

  LockInfo lock(ByteString key) {
    return cell(key).lock.info();
  }

  long locks() {
    return cells.values().stream().filter(cell -> cell.lock != null).count();
  }
}

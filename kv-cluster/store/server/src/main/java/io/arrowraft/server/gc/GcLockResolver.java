package io.arrowraft.server.gc;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.server.region.BusyCause;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.region.RegionErrors;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.server.region.RegionView;
import io.arrowraft.server.txn.InternalCall;
import io.arrowraft.server.txn.MemoryLocks;
import io.arrowraft.server.txn.RegionBounds;
import io.arrowraft.server.txn.SnapshotReads;
import io.arrowraft.server.txn.TxnCommands;
import io.arrowraft.storage.mvcc.LockedKey;
import io.arrowraft.storage.mvcc.MvccReader;
import io.arrowraft.storage.txn.Command;
import io.arrowraft.storage.txn.Done;
import io.arrowraft.storage.txn.PessimisticRollback;
import io.arrowraft.storage.txn.ResolveLocks;
import io.arrowraft.storage.txn.ScanLocks;
import io.arrowraft.storage.txn.TxnResult;
import io.micrometer.core.instrument.Counter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Resolves the old locks of a region led by this store, one page at a time. Thread-safe. */
final class GcLockResolver {
  private static final int LOCKS_PER_PAGE = 256;

  /**
   * Timeout for resolving all old locks in one region. An attempt that times out is retried later.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final SnapshotReads reads;
  private final TxnCommands commands;
  private final MemoryLocks memoryLocks;
  private final TxnStatusResolver statuses;
  private final TimeSource time;
  private final Counter resolvedLocks;

  /**
   * Creates a resolver.
   *
   * @param resolvedLocks counts resolved locks
   */
  GcLockResolver(
      SnapshotReads reads,
      TxnCommands commands,
      MemoryLocks memoryLocks,
      TxnStatusResolver statuses,
      TimeSource time,
      Counter resolvedLocks) {
    this.reads = reads;
    this.commands = commands;
    this.memoryLocks = memoryLocks;
    this.statuses = statuses;
    this.time = time;
    this.resolvedLocks = resolvedLocks;
  }

  /** Parameters for resolving the locks of one region. */
  private record Run(RegionContext request, long target, long endBefore) {}

  /**
   * Resolves all resolvable locks up to {@code target}.
   *
   * @param endBefore transactions that started before this timestamp are aborted even if they are
   *     alive
   * @return the timestamp up to which no lock remains, at most {@code target}; fails if the region
   *     has moved or another store does not respond
   */
  CompletionStage<Long> run(RegionView region, long target, long endBefore) {
    RegionContext request =
        new RegionContext(
            region.region().getId(),
            region.region().getRegionEpoch(),
            region.peer(),
            0,
            false,
            Deadline.after(TIMEOUT, time));
    // The order matters: raise max_ts, check the memory locks, then take the snapshot. See
    // MemoryLocks.
    memoryLocks.observeRead(target);
    KeyRange range = RegionBounds.of(region.region()).range();
    Optional<LockedKey> held =
        memoryLocks.startedBy(key -> range.contains(Memcomparable.encode(key)), target);
    if (held.isPresent()) {
      return CompletableFuture.failedFuture(
          RegionErrors.serverIsBusy(
              BusyCause.OPERATION_IN_PROGRESS,
              "a transaction that started before the GC target is committing key "
                  + held.get().key()));
    }
    return page(new Run(request, target, endBefore), range, target);
  }

  private CompletionStage<Long> page(Run run, KeyRange rest, long lowest) {
    return reads
        .read(run.request(), InternalCall.INSTANCE, snapshot -> scan(snapshot, run, rest))
        .thenCompose(
            page ->
                resolve(run, page)
                    .thenCompose(
                        oldestAlive -> {
                          long reached = oldestAlive == 0 ? lowest : min(lowest, oldestAlive - 1);
                          return page.remaining().isPresent()
                              ? page(run, page.remaining().get(), reached)
                              : CompletableFuture.completedFuture(reached);
                        }));
  }

  private ScanLocks.Page scan(RegionSnapshot snapshot, Run run, KeyRange rest) {
    KeyRange range = RegionBounds.of(snapshot.region()).range().within(rest);
    try (MvccReader reader = commands.lockTable().reader(snapshot)) {
      return ScanLocks.upTo(run.target(), range, LOCKS_PER_PAGE).run(reader);
    }
  }

  /** Key that groups locks by transaction and lock kind. */
  private record LockOwner(long startTs, boolean pessimistic, Bytes primary) {
    static LockOwner of(LockedKey locked) {
      return new LockOwner(
          locked.lock().startTs(), locked.lock().isPessimistic(), locked.lock().primary());
    }
  }

  /**
   * Resolves a page of locks. Returns the oldest start timestamp of a live transaction, or 0 if
   * there is none.
   */
  private CompletionStage<Long> resolve(Run run, ScanLocks.Page page) {
    Map<LockOwner, List<LockedKey>> byOwner = new LinkedHashMap<>();
    for (LockedKey locked : page.locks()) {
      byOwner.computeIfAbsent(LockOwner.of(locked), owner -> new ArrayList<>()).add(locked);
    }
    CompletionStage<Long> oldest = CompletableFuture.completedFuture(0L);
    for (List<LockedKey> locks : byOwner.values()) {
      oldest =
          oldest.thenCompose(
              before ->
                  statuses
                      .of(locks.get(0), run.target(), run.endBefore())
                      .thenCompose(status -> resolve(run, locks, status))
                      .thenApply(alive -> older(before, alive)));
    }
    return oldest;
  }

  /** Returns the earlier of two start timestamps, treating 0 as absent. */
  private static long older(long a, long b) {
    if (a == 0 || b == 0) {
      return a == 0 ? b : a;
    }
    return min(a, b);
  }

  /**
   * Resolves one transaction's locks. Returns its start timestamp if the locks must stay, otherwise
   * 0.
   */
  private CompletionStage<Long> resolve(Run run, List<LockedKey> locks, ResolvedStatus status) {
    long startTs = locks.get(0).lock().startTs();
    if (status instanceof ResolvedStatus.Alive) {
      return CompletableFuture.completedFuture(startTs);
    }
    boolean pessimistic = locks.get(0).lock().isPessimistic();
    if (status instanceof ResolvedStatus.Unlocked && !pessimistic) {
      return CompletableFuture.completedFuture(startTs); // Keep prewritten locks.
    }
    List<Bytes> keys = locks.stream().map(LockedKey::key).toList();
    Command<Done> command;
    if (pessimistic) {
      long newest = 0;
      for (LockedKey locked : locks) {
        newest = Timestamps.max(newest, locked.lock().forUpdateTs());
      }
      command = new PessimisticRollback(keys, startTs, newest);
    } else {
      long commitTs =
          status instanceof ResolvedStatus.Committed committed ? committed.commitTs() : 0;
      command = new ResolveLocks(keys, Map.of(startTs, commitTs));
    }
    long bytes = keys.stream().mapToLong(Bytes::length).sum();
    return commands
        .submit(run.request(), command, bytes, InternalCall.INSTANCE)
        .thenApply(
            result -> {
              if (result instanceof TxnResult.Failure<Done> failure) {
                throw new IllegalStateException(
                    "Failed to resolve an old lock: " + failure.errors().get(0));
              }
              resolvedLocks.increment(keys.size());
              return 0L;
            });
  }

  private static long min(long a, long b) {
    return Timestamps.isAfter(a, b) ? b : a;
  }
}

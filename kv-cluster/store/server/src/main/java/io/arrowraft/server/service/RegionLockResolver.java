package io.arrowraft.server.service;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.server.region.BusyCause;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.region.RegionErrors;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.server.region.RequestTimes;
import io.arrowraft.server.txn.InternalCall;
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
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * Resolves all locks of given transactions in a region, page by page. Used for requests that name
 * transactions but no keys.
 *
 * <p>Clients time out after 200 ms and retry. So that longer work still makes progress, it
 * continues after the caller has disconnected, and a retry joins the operation in progress.
 * Thread-safe.
 */
final class RegionLockResolver {
  private static final int LOCKS_PER_PAGE = 1_024;

  /**
   * Time limit for resolving the locks in one region. Remaining locks are left to the next request.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** Maximum number of region-wide lock resolutions in progress. */
  private static final int WALKS_MAX = 1_024;

  private final SnapshotReads reads;
  private final TxnCommands commands;
  private final TimeSource time;
  private final ConcurrentMap<Walk, CompletableFuture<TxnResult<Done>>> walks =
      new ConcurrentHashMap<>();

  /**
   * The action to apply to a region's locks. Concurrent requests with equal actions for the same
   * region share one execution.
   */
  interface LockAction {
    Set<Long> startTimestamps();

    /**
     * Returns the command that resolves the given keys, skipping any that an unrelated transaction
     * has locked since.
     */
    Command<Done> on(List<Bytes> keys);

    /** Returns the encoded keys to visit. */
    default KeyRange range() {
      return KeyRange.ALL;
    }

    /** Returns the keys of those locks of a page to which the action may be applied. */
    default CompletionStage<List<Bytes>> select(List<LockedKey> locks) {
      return CompletableFuture.completedFuture(locks.stream().map(LockedKey::key).toList());
    }
  }

  /**
   * Commits or rolls back the locks of finished transactions.
   *
   * @param statuses maps each start timestamp to the commit timestamp, or to 0 if rolled back
   */
  record Resolving(Map<Long, Long> statuses) implements LockAction {
    @Override
    public Set<Long> startTimestamps() {
      return statuses.keySet();
    }

    @Override
    public Command<Done> on(List<Bytes> keys) {
      return new ResolveLocks(keys, statuses);
    }
  }

  /** Releases a transaction's pessimistic locks acquired at or before {@code forUpdateTs}. */
  record Unlocking(long startTs, long forUpdateTs) implements LockAction {
    @Override
    public Set<Long> startTimestamps() {
      return Set.of(startTs);
    }

    @Override
    public Command<Done> on(List<Bytes> keys) {
      return new PessimisticRollback(keys, startTs, forUpdateTs);
    }
  }

  private record Walk(long regionId, long version, LockAction action) {}

  RegionLockResolver(SnapshotReads reads, TxnCommands commands, TimeSource time) {
    this.reads = reads;
    this.commands = commands;
    this.time = time;
  }

  CompletionStage<TxnResult<Done>> resolve(RegionContext request, LockAction action) {
    Walk walk = new Walk(request.regionId(), request.epoch().getVersion(), action);
    CompletableFuture<TxnResult<Done>> result = new CompletableFuture<>();
    CompletableFuture<TxnResult<Done>> inProgress = walks.putIfAbsent(walk, result);
    if (inProgress != null) {
      return inProgress;
    }
    RegionContext own =
        request.until(Deadline.after(TIMEOUT, time)).timedBy(RequestTimes.UNWATCHED);
    CompletionStage<TxnResult<Done>> resolved =
        walks.size() > WALKS_MAX
            ? CompletableFuture.failedFuture(
                RegionErrors.serverIsBusy(
                    BusyCause.QUEUE_FULL, "the locks of too many transactions are being resolved"))
            : resolve(own, action, action.range());
    resolved.whenComplete(
        (done, failure) -> {
          walks.remove(walk);
          Async.complete(result, done, failure);
        });
    return result;
  }

  /** Resolves one page of locks, then continues with the next page. */
  private CompletionStage<TxnResult<Done>> resolve(
      RegionContext region, LockAction action, KeyRange rest) {
    return reads
        .read(
            region,
            InternalCall.INSTANCE,
            snapshot -> page(snapshot, action.startTimestamps(), rest))
        .thenCompose(page -> resolvePage(region, action, page));
  }

  private ScanLocks.Page page(RegionSnapshot snapshot, Set<Long> startTimestamps, KeyRange rest) {
    KeyRange range = RegionBounds.of(snapshot.region()).range().within(rest);
    try (MvccReader reader = commands.lockTable().reader(snapshot)) {
      return ScanLocks.of(startTimestamps, range, LOCKS_PER_PAGE).run(reader);
    }
  }

  private CompletionStage<TxnResult<Done>> apply(
      RegionContext region, LockAction action, List<Bytes> keys) {
    long bytes = keys.stream().mapToLong(Bytes::length).sum();
    return keys.isEmpty()
        ? CompletableFuture.completedFuture(new TxnResult.Success<>(Done.DONE))
        : commands.submit(region, action.on(keys), bytes, InternalCall.INSTANCE);
  }

  private CompletionStage<TxnResult<Done>> resolvePage(
      RegionContext region, LockAction action, ScanLocks.Page page) {
    if (page.locks().isEmpty()) {
      return CompletableFuture.completedFuture(new TxnResult.Success<>(Done.DONE));
    }
    Optional<KeyRange> rest = page.remaining();
    return action
        .select(page.locks())
        .thenCompose(keys -> apply(region, action, keys))
        .thenCompose(
            result ->
                rest.isEmpty() || result instanceof TxnResult.Failure
                    ? CompletableFuture.completedFuture(result)
                    : resolve(region, action, rest.get()));
  }
}

package io.arrowraft.kv.txn;

import io.arrowraft.client.error.LockConflictException;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.client.options.Limits;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.kv.keyvalue.ChangePage;
import io.arrowraft.kv.keyvalue.ChangeRange;
import io.arrowraft.kv.keyvalue.KeyValueValidator;
import io.arrowraft.kv.keyvalue.Wire;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.region.RegionRequest;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.proto.kvrpcpb.GetRequest;
import io.arrowraft.proto.kvrpcpb.GetResponse;
import io.arrowraft.proto.kvrpcpb.LockInfo;
import io.arrowraft.runtime.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** Creates transactions and snapshots. Thread-safe. */
public final class Transactions {
  private static final long LONGEST_WAIT_MILLIS = 200;

  /**
   * Minimum size of a write request of a distributed transaction. Each request costs a store as
   * much as a few dozen rows do, so bulk writes use larger requests.
   */
  private static final int DISTRIBUTED_BATCH_BYTES = 128 << 10;

  private final RegionCalls calls;
  private final LockResolver resolver;
  private final BackgroundWork background;
  private final TransactionMeters meters;
  private final CommitBatchLimits defaultShape;
  private final CommitBatchLimits distributedShape;
  private final ContentionQueue turns;
  private final StaleTimestamps staleTimestamps;

  /** Locks of the unfinished pessimistic transactions, oldest first. */
  private final Set<KeyLocks> keptAlive = new LinkedHashSet<>();

  /** Distributed transactions whose locks this client renews. */
  private final Set<DistributedTransaction> keptAliveDistributed = new LinkedHashSet<>();

  private final BiFunction<Transactions, Bytes, CommitFence> guards;

  /** The placement driver's time minus the local monotonic clock; too late until it is measured. */
  private volatile long clockOffsetMillis = Long.MAX_VALUE / 2;

  /**
   * Creates the transaction API.
   *
   * @param guards restores a fence from its {@link CommitFence#guard}
   */
  public Transactions(RegionCalls calls, BiFunction<Transactions, Bytes, CommitFence> guards) {
    this.guards = guards;
    this.calls = calls;
    this.resolver = new LockResolver(calls);
    this.background = new BackgroundWork(calls);
    this.meters = new TransactionMeters(calls.environment().meters());
    this.staleTimestamps = new StaleTimestamps(calls);
    this.turns = new ContentionQueue(calls.loop());
    Limits limits = calls.options().limits();
    this.defaultShape = new CommitBatchLimits(limits.batchBytesMax(), limits.batchKeysMax());
    this.distributedShape =
        new CommitBatchLimits(
            Math.max(limits.batchBytesMax(), DISTRIBUTED_BATCH_BYTES), limits.batchKeysMax());
  }

  /** Creates a random generator from the client's environment. It is not thread-safe. */
  public RandomGenerator randomGenerator(String component) {
    return calls.environment().random().generator(component);
  }

  /** Begins an optimistic transaction. */
  public CompletableFuture<OptimisticTransaction> begin() {
    return begin(defaultShape);
  }

  /** Begins an optimistic transaction that commits in batches of the given size. */
  public CompletableFuture<OptimisticTransaction> begin(CommitBatchLimits shape) {
    return begin(shape, CommitOrder.AFTER_CALL);
  }

  private CompletableFuture<OptimisticTransaction> begin(
      CommitBatchLimits shape, CommitOrder order) {
    TransactionAge age = TransactionAge.startingNow(calls.environment().time());
    return timestamp()
        .thenApply(start -> new OptimisticTransaction(this, shape, start, age, order));
  }

  /** Begins a pessimistic transaction, which locks keys before it modifies them. */
  public CompletableFuture<PessimisticTransaction> beginPessimistic() {
    return beginPessimistic("");
  }

  /**
   * Begins a pessimistic transaction on behalf of one of the client's users.
   *
   * @param caller replaces the client's application name in the transaction's requests
   */
  public CompletableFuture<PessimisticTransaction> beginPessimistic(String caller) {
    TransactionAge age = TransactionAge.startingNow(calls.environment().time());
    return timestamp()
        .thenApply(start -> new PessimisticTransaction(this, defaultShape, start, age, caller));
  }

  /**
   * Begins a transaction whose writes come from multiple processes.
   *
   * @param start start timestamp, which no other writing transaction may use
   * @param writeSets number of task write sets that the writes are divided into
   * @param ranges key ranges that contain all keys to be written. Keep them narrow, because every
   *     region in them is visited to resolve locks at the end
   */
  public CompletableFuture<DistributedTransaction> beginDistributed(
      Timestamp start, int writeSets, List<KeyRange> ranges) {
    return DistributedTransaction.begin(
        this, distributedShape, new DistributedState(start.value(), writeSets, ranges));
  }

  /**
   * Joins a distributed transaction that another process began.
   *
   * @param state the result of {@link DistributedTransaction#state}
   */
  public CompletableFuture<DistributedTransaction> joinDistributed(byte[] state) {
    return DistributedTransaction.join(this, distributedShape, DistributedState.decode(state));
  }

  /** Returns a snapshot of the data as of {@code timestamp}, which may be in the past. */
  public SnapshotReader snapshotAt(Timestamp timestamp) {
    return snapshotAt(timestamp, "");
  }

  /** Returns a snapshot whose requests name a caller, as in {@link #beginPessimistic(String)}. */
  public SnapshotReader snapshotAt(Timestamp timestamp, String caller) {
    return new SnapshotReader(calls, resolver, timestamp, caller, false);
  }

  /**
   * Returns a snapshot that the replicas in the client's zone serve without requests to other
   * zones. It contains every commit that was acknowledged more than {@code bound} before this call
   * (rule 77). The reads of a replica that lags further go to its leader. If all of them do, the
   * result is a current snapshot.
   *
   * @param caller as in {@link #beginPessimistic(String)}
   */
  public CompletableFuture<SnapshotReader> staleSnapshot(Duration bound, String caller) {
    return staleTimestamps
        .within(bound)
        .thenCompose(
            closed ->
                closed.isPresent()
                    ? CompletableFuture.completedFuture(
                        new SnapshotReader(calls, resolver, closed.get(), caller, true))
                    : timestamp().thenApply(now -> snapshotAt(now, caller)));
  }

  /**
   * Reads the newest committed value of one key without fetching a timestamp. A known result is
   * linearizable with the other reads and writes of that key (rule 38).
   *
   * @param caller as in {@link #beginPessimistic(String)}
   */
  public CompletableFuture<LatestValue> getLatest(Bytes key, String caller) {
    RegionRequest<GetRequest, GetResponse> request =
        TxnRequests.getFromLeader(
            context ->
                GetRequest.newBuilder()
                    .setContext(context)
                    .setKey(Wire.of(key))
                    .setVersion(Timestamps.MAX)
                    .setNeedMaxTs(true)
                    .build());
    return calls.operation(
        backoff -> {
          new KeyValueValidator(limits()).key(key);
          return calls
              .callByKey(KeySpace.TRANSACTIONAL, key, request, backoff.onBehalfOf(caller))
              .thenApply(LatestValue::of);
        });
  }

  /**
   * Returns one page of the changes committed to a key range between two timestamps. Once a page
   * has been returned, no further change to its keys can commit in that interval. Fails with {@link
   * io.arrowraft.client.error.ErrorCode#TIMESTAMP_TOO_OLD} if garbage collection has passed the
   * start of the interval; use a {@link ServiceSafePoint} to prevent this.
   */
  public CompletableFuture<ChangePage> changes(ChangeRange range) {
    return calls.operation(backoff -> new ChangePageReader(calls, resolver, backoff).page(range));
  }

  /**
   * Returns a timestamp before which unsafe recovery may have lost writes to a key range, or zero.
   * Call this after the reads that it validates.
   */
  public CompletableFuture<Timestamp> lastRecovery(KeyRange range) {
    KeyRange encoded = Memcomparable.encode(range);
    return calls.callPlacement(pd -> pd.lastRecovery(encoded.start(), encoded.end()));
  }

  /**
   * Returns whether another client may have imported into a key range or deleted a part of it since
   * a timestamp, which {@link #changes} does not report. Call this after the reads that it
   * validates.
   */
  public CompletableFuture<Boolean> isRewrittenSince(KeyRange range, Timestamp after) {
    KeyRange encoded = Memcomparable.encode(range);
    return calls
        .callPlacement(pd -> pd.rewritesSince(after))
        .thenApply(all -> all.stream().anyMatch(each -> each.intersection(encoded).isPresent()));
  }

  /** Returns a new timestamp from the placement driver. */
  public CompletableFuture<Timestamp> timestamp() {
    long requestedMillis = localMillis();
    return calls.operation(
        backoff ->
            calls
                .timestamp(backoff)
                .thenApply(
                    value -> {
                      Timestamp fetched = new Timestamp(value);
                      clockOffsetMillis = fetched.physicalMillis() - requestedMillis;
                      return fetched;
                    }));
  }

  /**
   * Estimates the placement driver's time from the last result of {@link #timestamp}. Its clock can
   * jump, so only a limit on staleness may depend on the result.
   */
  public long estimatedMillis() {
    return localMillis() + clockOffsetMillis;
  }

  private long localMillis() {
    return TimeUnit.NANOSECONDS.toMillis(calls.environment().time().nanos());
  }

  /**
   * Waits until the placement driver's time has passed a timestamp. There is no timeout; closing
   * the client aborts the wait.
   *
   * @return a timestamp greater than {@code passed}
   */
  public CompletableFuture<Timestamp> after(Timestamp passed) {
    return timestamp()
        .thenCompose(
            now ->
                now.value() > passed.value()
                    ? CompletableFuture.completedFuture(now)
                    : later(passed.physicalMillis() - now.physicalMillis() + 1)
                        .thenCompose(waited -> after(passed)));
  }

  private CompletableFuture<Void> later(long millis) {
    Duration wait = Duration.ofMillis(Math.min(millis, LONGEST_WAIT_MILLIS));
    // Split the wait into short operations, so that closing the client ends the wait and no caller
    // hangs.
    return calls.operation(
        backoff -> {
          CompletableFuture<Void> over = new CompletableFuture<>();
          calls.loop().schedule(wait, () -> over.complete(null));
          return over;
        });
  }

  /**
   * Resolves the locks in {@code [start, end)} of all transactions that started at or before {@code
   * newest}. Afterwards nothing can commit in the range at or below that timestamp. Fails with
   * {@link LockConflictException} if one of these transactions is still committing at the deadline.
   */
  public CompletableFuture<Void> resolveLocks(Bytes start, Bytes end, Timestamp newest) {
    return calls.operation(
        backoff -> new RangeLocks(calls, resolver, newest.value()).clear(start, end, backoff));
  }

  /** Raises {@link LatestValue#maxTs} to a timestamp in a range, by scanning it for locks. */
  public CompletableFuture<Void> raiseMaxTs(KeyRange range, Timestamp passed) {
    return calls.operation(
        backoff ->
            new RangeLocks(calls, resolver, passed.value())
                .forEach(range.start(), range.end(), lock -> {}, backoff));
  }

  /** Returns the matching locks in ranges, after resolving the locks of ended transactions. */
  CompletableFuture<List<LockInfo>> liveLocks(
      Collection<KeyRange> ranges, Predicate<LockInfo> matching, Backoff backoff) {
    if (ranges.isEmpty()) {
      return CompletableFuture.completedFuture(List.of());
    }
    NavigableMap<Bytes, KeyRange> byStart = new TreeMap<>();
    for (KeyRange range : ranges.stream().sorted(Comparator.comparing(KeyRange::start)).toList()) {
      KeyRange last = byStart.isEmpty() ? null : byStart.lastEntry().getValue();
      if (last == null || !last.contains(range.start())) {
        byStart.put(range.start(), range);
      } else if (!last.contains(range.end())) {
        byStart.put(last.start(), new KeyRange(last.start(), range.end()));
      }
    }
    List<LockInfo> found = new ArrayList<>();
    return calls
        .timestamp(backoff)
        .thenCompose(
            now ->
                new RangeLocks(calls, resolver, now)
                    .collect(byStart, byStart.firstKey(), found, backoff))
        .thenCompose(all -> resolver.liveAmong(found.stream().filter(matching).toList(), backoff));
  }

  /**
   * Returns the region start keys inside a range, in order, as reported by the placement driver.
   */
  public CompletableFuture<List<Bytes>> regionStarts(Bytes start, Bytes end) {
    return calls.operation(
        backoff -> calls.regionStarts(KeySpace.TRANSACTIONAL, start, end, backoff));
  }

  /** Sends a request to the leader of the region that contains a key. */
  public <Q, R> CompletableFuture<R> call(Bytes key, RegionRequest<Q, R> request) {
    return calls.operation(
        backoff -> calls.callByKey(KeySpace.TRANSACTIONAL, key, request, backoff));
  }

  /** Returns whether the stores can identify this client by a certificate. */
  public boolean usesTls() {
    return calls.options().security().hasTls();
  }

  /** Returns the GC safe point, below which reads are no longer allowed. */
  public CompletableFuture<Timestamp> safePoint() {
    return calls.operation(calls::safePoint);
  }

  /**
   * Deletes all versions and locks in the first {@code regionsMax} regions of a range, bypassing
   * transactions. Use only for keys that are not read at or above the safe point and are no longer
   * written. Reads below the safe point are rejected from then on.
   *
   * @return the key at which to continue; empty if the whole range has been deleted
   */
  public CompletableFuture<Optional<Bytes>> destroy(Bytes start, Bytes end, int regionsMax) {
    return calls.operation(
        backoff -> new DestroyRange(calls, end, backoff).from(start, regionsMax));
  }

  /**
   * Schedules a task on the client's event loop. If the client is closed by the time it runs,
   * operations that it starts are rejected.
   */
  public Timer later(Duration delay, Runnable task) {
    return calls.loop().schedule(delay, task);
  }

  /** Same as {@link #retrying(TransactionMode, Function)}, with optimistic transactions. */
  public <T> CompletableFuture<T> retrying(
      Function<OptimisticTransaction, CompletableFuture<T>> body) {
    return retrying(TransactionMode.OPTIMISTIC, body);
  }

  /**
   * Runs {@code body} in a transaction and commits it. After a {@link TransactionAbortedException},
   * such as a write conflict or a deadlock, the body is retried with a new start timestamp until
   * the deadline, so it must not keep state from an earlier attempt. A retry first waits for the
   * other transactions of this client that conflicted on the same key earlier.
   *
   * @param body runs on the client's event loop; it must not block or commit the transaction itself
   */
  public <X extends WritableTransaction, T> CompletableFuture<T> retrying(
      TransactionMode<X> mode, Function<? super X, CompletableFuture<T>> body) {
    return calls.operation(backoff -> new TransactionRetryLoop<>(this, mode, body, backoff).run());
  }

  /**
   * Runs {@link #retrying(TransactionMode, Function)} with a body that executes on the calling
   * thread, and blocks until it finishes.
   *
   * @param await blocks until a future is complete, and throws its failure
   */
  public <X extends WritableTransaction, T> T retrying(
      TransactionMode<X> mode, Function<? super X, T> body, Consumer<CompletableFuture<?>> await) {
    CallerThread<T> caller = new CallerThread<>();
    CompletableFuture<T> result =
        retrying(
            mode,
            transaction -> {
              // The calling thread may finish the body before the loop checks for its completion.
              mode.onBodySuspended(transaction);
              return caller.submit(() -> body.apply(transaction));
            });
    return caller.runUntil(result, await);
  }

  /**
   * Begins a transaction whose commit timestamp need only be later than the commits acknowledged
   * before it began. This suffices when one call both begins and commits the transaction, so that
   * the caller observes nothing in between.
   */
  CompletableFuture<OptimisticTransaction> beginAttempt() {
    return begin(defaultShape, CommitOrder.AFTER_BEGIN);
  }

  /** Returns whether retrying the transaction may succeed. Always false for an unknown outcome. */
  public static boolean isRetryable(Throwable failure) {
    return failure instanceof TransactionAbortedException
        || failure instanceof LockConflictException;
  }

  /** Returns a future that completes when no background commit or rollback is running. */
  public CompletableFuture<Void> idle() {
    return calls.background(backoff -> background.idle());
  }

  /**
   * Releases the locks of unfinished pessimistic transactions and waits for background work to
   * complete.
   */
  public CompletableFuture<Void> close() {
    return calls.background(
        backoff -> {
          List.copyOf(keptAlive).forEach(KeyLocks::releaseAll);
          // Only stop the heartbeats of distributed transactions: another process may still commit
          // them.
          List.copyOf(keptAliveDistributed).forEach(DistributedTransaction::stop);
          return background.idle();
        });
  }

  /** Returns the locks of the unfinished pessimistic transactions. Use only on the event loop. */
  Set<KeyLocks> keptAlive() {
    return keptAlive;
  }

  /**
   * Returns the distributed transactions that this client keeps alive. Use only on the event loop.
   */
  Set<DistributedTransaction> keptAliveDistributed() {
    return keptAliveDistributed;
  }

  /** Returns the client's limits. */
  public Limits limits() {
    return calls.options().limits();
  }

  /** Returns the resolver for locks left by other transactions. */
  public LockResolver resolver() {
    return resolver;
  }

  CommitFence fenceOf(Bytes guard) {
    return guards.apply(this, guard);
  }

  RegionCalls calls() {
    return calls;
  }

  ContentionQueue turns() {
    return turns;
  }

  BackgroundWork background() {
    return background;
  }

  TransactionMeters meters() {
    return meters;
  }
}

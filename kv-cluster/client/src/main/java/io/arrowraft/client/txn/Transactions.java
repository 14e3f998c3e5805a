package io.arrowraft.client.txn;

import io.arrowraft.client.error.LockConflictException;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.client.keyvalue.ChangePage;
import io.arrowraft.client.keyvalue.ChangeRange;
import io.arrowraft.client.options.Limits;
import io.arrowraft.client.region.KeySpace;
import io.arrowraft.client.region.RegionCalls;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.runtime.Timer;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Begins transactions and snapshots. Safe for use by any thread. */
public final class Transactions {
  private static final long LONGEST_WAIT_MILLIS = 200;

  /** A request costs the stores as much as some dozens of rows, so many rows go in larger ones. */
  private static final int DISTRIBUTED_BATCH_BYTES = 128 << 10;

  private final RegionCalls calls;
  private final LockResolver resolver;
  private final BackgroundWork background;
  private final TransactionMeters meters;
  private final CommitShape defaultShape;
  private final CommitShape distributedShape;
  private final ContentionQueue turns;

  /** Locks of pessimistic transactions that nobody has finished, in the order of their begin. */
  private final Set<KeyLocks> keptAlive = new LinkedHashSet<>();

  /** Distributed transactions whose locks this client renews. */
  private final Set<DistributedTransaction> keptAliveHere = new LinkedHashSet<>();

  private final BiFunction<Transactions, Bytes, CommitFence> guards;

  /**
   * @param guards restores a fence from its {@link CommitFence#guard}
   */
  public Transactions(RegionCalls calls, BiFunction<Transactions, Bytes, CommitFence> guards) {
    this.guards = guards;
    this.calls = calls;
    this.resolver = new LockResolver(calls);
    this.background = new BackgroundWork(calls);
    this.meters = new TransactionMeters(calls.environment().meters());
    this.turns = new ContentionQueue(calls.loop());
    Limits limits = calls.options().limits();
    this.defaultShape = new CommitShape(limits.batchBytesMax(), limits.batchKeysMax());
    this.distributedShape =
        new CommitShape(
            Math.max(limits.batchBytesMax(), DISTRIBUTED_BATCH_BYTES), limits.batchKeysMax());
  }

  /** A transaction that starts now. */
  public CompletableFuture<Transaction> begin() {
    return begin(defaultShape);
  }

  /** A transaction that starts now and commits in batches of the given shape. */
  public CompletableFuture<Transaction> begin(CommitShape shape) {
    return begin(shape, CommitOrder.AFTER_CALL);
  }

  private CompletableFuture<Transaction> begin(CommitShape shape, CommitOrder order) {
    TransactionAge age = TransactionAge.startingNow(calls.environment().time());
    return timestamp().thenApply(start -> new Transaction(this, shape, start, age, order));
  }

  /** A transaction that starts now and locks what it is about to change. */
  public CompletableFuture<PessimisticTransaction> beginPessimistic() {
    TransactionAge age = TransactionAge.startingNow(calls.environment().time());
    return timestamp()
        .thenApply(start -> new PessimisticTransaction(this, defaultShape, start, age));
  }

  /**
   * Begins a transaction whose writes come from many processes.
   *
   * @param start a timestamp that no other transaction writes at
   * @param shares into how many the writes are divided
   * @param ranges that hold all keys to be written; not too many regions beyond, since each is
   *     visited in the end
   */
  public CompletableFuture<DistributedTransaction> beginDistributed(
      Timestamp start, int shares, List<KeyRange> ranges) {
    return DistributedTransaction.begin(
        this, distributedShape, new DistributedState(start.value(), shares, ranges));
  }

  /**
   * Takes part in a transaction that was begun elsewhere.
   *
   * @param state from {@link DistributedTransaction#state}
   */
  public CompletableFuture<DistributedTransaction> joinDistributed(byte[] state) {
    return DistributedTransaction.join(this, distributedShape, DistributedState.decode(state));
  }

  /** The data as of {@code timestamp}, which may lie in the past. */
  public Snapshot snapshotAt(Timestamp timestamp) {
    return new Snapshot(calls, resolver, timestamp);
  }

  /**
   * What was committed in a range of keys between two timestamps, some of it at a time. Once this
   * is answered nothing more is committed there in that time. Fails with {@link
   * io.arrowraft.client.error.ErrorCode#TIMESTAMP_TOO_OLD} if garbage collection has passed its
   * beginning: {@link GcBarrier} holds it back.
   */
  public CompletableFuture<ChangePage> changes(ChangeRange range) {
    return calls.operation(backoff -> new ChangeReads(calls, resolver, backoff).page(range));
  }

  /** A new timestamp. */
  public CompletableFuture<Timestamp> timestamp() {
    return calls.operation(backoff -> calls.timestamp(backoff).thenApply(Timestamp::new));
  }

  /**
   * Waits until the placement driver's time has passed a timestamp. However long that takes: its
   * caller gives up by closing the client.
   *
   * @return a timestamp after it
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
    // An operation, and a short one, so that a client that closes ends it and nobody is left
    // waiting.
    return calls.operation(
        backoff -> {
          CompletableFuture<Void> over = new CompletableFuture<>();
          calls.loop().schedule(wait, () -> over.complete(null));
          return over;
        });
  }

  /**
   * Ends all transactions that started up to {@code newest} and hold locks from {@code start} up to
   * {@code end}, which is excluded: afterwards nothing commits there at or below that timestamp.
   * Fails with {@link LockConflictException} if one of them is kept alive all the time.
   */
  public CompletableFuture<Void> settle(Bytes start, Bytes end, Timestamp newest) {
    return calls.operation(
        backoff -> new RangeLocks(calls, resolver, newest.value()).clear(start, end, backoff));
  }

  /** The keys inside of a range at which regions begin, in order, as the placement driver knows. */
  public CompletableFuture<List<Bytes>> regionStarts(Bytes start, Bytes end) {
    return calls.operation(
        backoff -> calls.regionStarts(KeySpace.TRANSACTIONAL, start, end, backoff));
  }

  /** How far garbage collection is: nobody reads below it any more. */
  public CompletableFuture<Timestamp> safePoint() {
    return calls.operation(calls::safePoint);
  }

  /**
   * Removes all versions and locks of the first regions of a range, past transactions. For keys
   * that nobody uses at or above the safe point, and nobody writes to: what reads below it is
   * refused from then on.
   *
   * @return where to go on; empty if the range is done
   */
  public CompletableFuture<Optional<Bytes>> destroy(Bytes start, Bytes end, int regionsMax) {
    return calls.operation(
        backoff -> new DestroyRange(calls, end, backoff).from(start, regionsMax));
  }

  /**
   * Has something run on the client's loop after a while. Operations that it begins are refused if
   * the client is closed by then.
   */
  public Timer later(Duration delay, Runnable task) {
    return calls.loop().schedule(delay, task);
  }

  /**
   * Runs {@code body} in a transaction and commits it; runs it again, with a new start timestamp,
   * as long as it loses against others and the deadline permits. The body must therefore take
   * nothing along from an earlier run. After a loss it waits until those of this client that have
   * lost the same key before it are done.
   *
   * @param body runs on the client's loop, where nothing may wait; it must not commit by itself
   */
  public <T> CompletableFuture<T> retrying(Function<Transaction, CompletableFuture<T>> body) {
    return retryingAlone(
        transaction -> {
          CompletableFuture<T> run = body.apply(transaction);
          if (!run.isDone()) {
            // What it waits for may be somebody else's commit, which this one then follows.
            transaction.followAll();
          }
          return run;
        });
  }

  /**
   * As {@link #retrying}, of a body that waits for nothing but its own reads: its commit need not
   * be timed after what others have committed since it began.
   */
  public <T> CompletableFuture<T> retryingAlone(Function<Transaction, CompletableFuture<T>> body) {
    return calls.operation(backoff -> new RetriedRuns<>(this, this::beginRun, body, backoff).run());
  }

  /**
   * As {@link #retrying}, for a body that hands the transaction to another thread. The commit is
   * ordered after everything that this thread may have observed, as with {@link #begin()}.
   */
  public <T> CompletableFuture<T> retryingOffLoop(
      Function<Transaction, CompletableFuture<T>> body) {
    return calls.operation(
        backoff -> new RetriedRuns<Transaction, T>(this, this::begin, body, backoff).run());
  }

  /** Nobody knows of a moment between its begin and its commit. */
  private CompletableFuture<Transaction> beginRun() {
    return begin(defaultShape, CommitOrder.AFTER_BEGIN);
  }

  /**
   * As {@link #retrying}, in a transaction that locks what it is about to change: worth its extra
   * round trips where others often want the same keys. It runs again after a deadlock, or when its
   * wait for a lock was too long.
   */
  public <T> CompletableFuture<T> retryingPessimistic(
      Function<PessimisticTransaction, CompletableFuture<T>> body) {
    return calls.operation(
        backoff -> new RetriedRuns<>(this, this::beginPessimistic, body, backoff).run());
  }

  /** Whether running the transaction's body anew may succeed; never for an unknown outcome. */
  public static boolean worthAnotherRun(Throwable failure) {
    return failure instanceof TransactionAbortedException
        || failure instanceof LockConflictException;
  }

  /** Complete once no commit or rollback goes on in the background. */
  public CompletableFuture<Void> idle() {
    return calls.background(backoff -> background.idle());
  }

  /** Gives up the locks of those transactions that nobody can finish any more, and waits. */
  public CompletableFuture<Void> close() {
    return calls.background(
        backoff -> {
          List.copyOf(keptAlive).forEach(KeyLocks::releaseAll);
          // Another process may still commit them.
          List.copyOf(keptAliveHere).forEach(DistributedTransaction::stop);
          return background.idle();
        });
  }

  /** On the client's loop. */
  Set<KeyLocks> keptAlive() {
    return keptAlive;
  }

  /** On the client's loop. */
  Set<DistributedTransaction> keptAliveHere() {
    return keptAliveHere;
  }

  /** What clears locks out of a reader's way. */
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

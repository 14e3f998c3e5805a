package io.arrowraft.kv.bulk;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.job.ReportedJob;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.txn.ServiceSafePoint;
import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.pd.client.PdClient;
import io.arrowraft.runtime.Async;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;

/** Entry point for bulk imports. Thread-safe. */
public final class Imports {
  /**
   * Minimum TTL of the service safe point. More frequent renewals would only load the placement
   * driver.
   */
  private static final Duration SAFE_POINT_TTL_MIN = Duration.ofSeconds(10);

  /**
   * Maximum lifetime of the service safe point. An import that takes longer must be restarted or
   * resumed.
   */
  private static final Duration SAFE_POINT_LIFETIME_MAX = Duration.ofDays(1);

  private static final CompletableFuture<Void> NOTHING = CompletableFuture.completedFuture(null);

  private final RegionCalls calls;
  private final Transactions transactions;
  private final PdClient pd;
  private final Executor workers;

  /**
   * Creates the import API.
   *
   * @param workers executor for CPU-intensive work
   */
  public Imports(RegionCalls calls, Transactions transactions, PdClient pd, Executor workers) {
    this.calls = calls;
    this.transactions = transactions;
    this.pd = pd;
    this.workers = workers;
  }

  /** Returns the same API with another executor, for sources that block. */
  public Imports withWorkers(Executor others) {
    return new Imports(calls, transactions, pd, others);
  }

  /**
   * Imports transactional pairs into an empty range. See the package documentation for the caller's
   * contract.
   *
   * @param start start key of the range, inclusive
   * @param end end key of the range, exclusive
   * @param source the pairs to import; all keys must be in the range
   * @param progress receives the number of pairs imported so far; never called concurrently
   * @return the number of pairs imported. Cancelling the future stops the import. Unless the import
   *     is resumed, fails with {@link ErrorCode#KEY_EXISTS} before writing anything if the range is
   *     not empty
   */
  public CompletableFuture<Long> versions(
      Bytes start, Bytes end, PairSource source, ImportOptions options, LongConsumer progress) {
    Cancellable result = new Cancellable();
    Consumer<Throwable> reject =
        failure -> {
          source.close();
          result.completeExceptionally(Async.cause(failure));
        };
    ImportAnnouncement.begin(transactions, new KeyRange(start, end), life(options.sliceTimeout()))
        .whenComplete(
            (announced, unannounced) -> {
              if (unannounced != null) {
                reject.accept(unannounced);
                return;
              }
              prepare(start, end, options)
                  .whenComplete(
                      (hold, failure) -> {
                        if (failure != null) {
                          announced.end(true).thenRun(() -> reject.accept(failure));
                          return;
                        }
                        result.whenComplete((count, ended) -> hold.close());
                        long commit = hold.timestamp().value() + 1;
                        result.follow(
                            BulkImport.ofVersions(calls, commit, options, workers, source, progress)
                                .run(),
                            announced::end);
                      });
            });
    return result;
  }

  /** Takes the commit timestamp of an import, and returns the service safe point just below it. */
  private CompletableFuture<ServiceSafePoint> prepare(
      Bytes start, Bytes end, ImportOptions options) {
    return transactions
        .timestamp()
        .thenCompose(
            now ->
                (options.resumed() ? NOTHING : requireEmpty(start, end, now))
                    .thenCompose(ready -> hold(now, options.sliceTimeout())));
  }

  /** Returns a TTL that outlasts the in-flight requests of an import whose process has died. */
  private static Duration life(Duration sliceTimeout) {
    Duration life = sliceTimeout.multipliedBy(2);
    return life.compareTo(SAFE_POINT_TTL_MIN) < 0 ? SAFE_POINT_TTL_MIN : life;
  }

  /**
   * Holds back garbage collection at the timestamp that a table is restored from.
   *
   * @param id makes the name of the service safe point unique
   */
  public CompletableFuture<ServiceSafePoint> holdSource(Timestamp source, Timestamp id) {
    return new ServiceSafePoint(pd, calls.loop(), "restore-table-" + id, source)
        .keepAlive(life(ImportOptions.defaults().sliceTimeout()), SAFE_POINT_LIFETIME_MAX);
  }

  /**
   * Registers a service safe point below {@code commit} for the duration of the import. Stores
   * reject versions at or below the GC safe point, because a later deletion of the key may already
   * have been collected. The service safe point is renewed after each third of its TTL, so it
   * outlives the in-flight requests of a process that dies.
   */
  private CompletableFuture<ServiceSafePoint> hold(Timestamp commit, Duration sliceTimeout) {
    return new ServiceSafePoint(
            pd,
            calls.loop(),
            "import-" + Long.toUnsignedString(commit.value()),
            new Timestamp(commit.value() - 1))
        .keepAlive(life(sliceTimeout), SAFE_POINT_LIFETIME_MAX);
  }

  private CompletableFuture<Void> requireEmpty(Bytes start, Bytes end, Timestamp now) {
    return transactions
        .snapshotAt(now)
        .scan(start, end, 1)
        .thenAccept(
            page -> {
              if (!page.pairs().isEmpty()) {
                throw new InvalidRequestException(
                    ErrorCode.KEY_EXISTS,
                    "Cannot import into a non-empty range: key "
                        + page.pairs().get(0).key()
                        + " exists. Delete the existing data, or load the data in transactions.");
              }
            });
  }

  /** Starts reporting the progress of an import to the dashboard. */
  public ReportedJob report(String subject, String unit) {
    return new ReportedJob(pd, calls.loop(), calls.environment().time(), "import", subject, unit);
  }

  /** Imports raw pairs from a {@link PairSource}, overwriting existing values. */
  public CompletableFuture<Long> raw(
      PairSource source, ImportOptions options, LongConsumer progress) {
    Cancellable result = new Cancellable();
    result.follow(
        BulkImport.ofRaw(calls, options, workers, source, progress).run(), succeeded -> NOTHING);
    return result;
  }

  /**
   * Returns a staged range, which multiple processes can import into.
   *
   * @param logPrefix key prefix for the import's log; must be inside the range and not be used by
   *     any imported key
   */
  public StagedRange staged(Bytes logPrefix) {
    return new StagedRange(calls, new RunLog(transactions, logPrefix));
  }

  /**
   * Registers a service safe point that, until it is closed, keeps the GC safe point below the
   * timestamps of all imports started from now on.
   */
  public CompletableFuture<ServiceSafePoint> hold() {
    return transactions
        .timestamp()
        .thenCompose(now -> hold(now, ImportOptions.defaults().sliceTimeout()));
  }

  /**
   * A future that propagates cancellation to the underlying work, even if that work starts later.
   */
  private static final class Cancellable extends CompletableFuture<Long> {
    private CompletableFuture<Long> work;

    /** Completes after {@code begun} and {@code cleanUp}, which receives whether it succeeded. */
    private void follow(
        CompletableFuture<Long> begun, Function<Boolean, CompletableFuture<Void>> cleanUp) {
      synchronized (this) {
        work = begun;
      }
      if (isCancelled()) {
        begun.cancel(false);
      }
      begun.whenComplete(
          (count, failure) ->
              cleanUp.apply(failure == null).thenRun(() -> Async.complete(this, count, failure)));
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
      boolean cancelled = super.cancel(mayInterruptIfRunning);
      CompletableFuture<Long> begun;
      synchronized (this) {
        begun = work;
      }
      if (begun != null) {
        begun.cancel(mayInterruptIfRunning);
      }
      return cancelled;
    }
  }
}

package io.arrowraft.kv.bulk;

import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.OverloadedException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.region.BatchShape;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.region.RegionSplits;
import io.arrowraft.runtime.Async;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A single bulk import. Reads pairs from the source one slice at a time and limits the number of
 * slices in flight. The encoder threads and the client's event loop share the state under this
 * object's lock.
 *
 * <p>Cancelling the future returned by {@link #run} stops the import once the in-flight slices have
 * finished.
 */
public final class BulkImport {
  private static final Logger LOG = LoggerFactory.getLogger(BulkImport.class);

  private final RegionCalls calls;
  private final ImportKind<?, ?> kind;
  private final ImportOptions options;
  private final Executor workers;
  private final PairSource source;
  private final LongConsumer progress;
  private final RegionImport<?, ?> regions;
  private final BatchShape<KeyValue> shape;
  private final CompletableFuture<Long> done = new CompletableFuture<>();

  // Guarded by this object's lock.
  private int sending;
  private boolean reading;
  private boolean exhausted;
  private boolean closed;
  private Throwable failure;
  private long imported;

  /** A slice that starts a new region and waits for the earlier slices; null if there is none. */
  private List<KeyValue> awaitingSplit;

  // Accessed only by the thread that is currently reading a slice.
  private Bytes lastKey;
  private Bytes lastSplit;
  private long bytesSinceSplit;

  private BulkImport(
      RegionCalls calls,
      ImportKind<?, ?> kind,
      ImportOptions options,
      Executor workers,
      PairSource source,
      LongConsumer progress) {
    this.calls = calls;
    this.kind = kind;
    this.options = options;
    this.workers = workers;
    this.source = options.inKeyOrder() ? source : new SortedSource(source, options, workers);
    this.progress = progress;
    this.regions =
        new RegionImport<>(
            calls, kind, options, calls.environment().random().generator("bulk-import"));
    this.shape = wholeRegions(kind.space());
  }

  /** Returns a batch shape that puts all pairs of a region into one batch. */
  static BatchShape<KeyValue> wholeRegions(KeySpace space) {
    return new BatchShape<>(
        space,
        KeyValue::key,
        pair -> pair.key().length() + pair.value().length(),
        Integer.MAX_VALUE,
        Integer.MAX_VALUE);
  }

  /**
   * Creates an import of transactional pairs.
   *
   * @param commitTimestamp must be newer than every version in the range
   * @param workers executor for CPU-intensive work
   * @param progress receives the number of pairs imported so far; never called concurrently
   */
  public static BulkImport ofVersions(
      RegionCalls calls,
      long commitTimestamp,
      ImportOptions options,
      Executor workers,
      PairSource source,
      LongConsumer progress) {
    return new BulkImport(
        calls, new ImportKind.Transactional(commitTimestamp), options, workers, source, progress);
  }

  /** Creates an import of raw pairs. */
  public static BulkImport ofRaw(
      RegionCalls calls,
      ImportOptions options,
      Executor workers,
      PairSource source,
      LongConsumer progress) {
    return new BulkImport(calls, new ImportKind.Raw(), options, workers, source, progress);
  }

  /**
   * Runs the import. May be called only once.
   *
   * @return the number of pairs imported
   */
  public CompletableFuture<Long> run() {
    done.whenComplete(
        (count, failed) -> {
          if (done.isCancelled()) {
            fail(new java.util.concurrent.CancellationException("The import was cancelled"));
          }
        });
    advance();
    return done;
  }

  /**
   * Reads the next slice if the in-flight limit allows it, or finishes the import if no work
   * remains.
   */
  private void advance() {
    boolean read = false;
    List<KeyValue> splitting = null;
    boolean end = false;
    synchronized (this) {
      boolean over = exhausted || failure != null;
      if (awaitingSplit != null && failure != null) {
        awaitingSplit = null;
        reading = false;
      }
      if (awaitingSplit != null && sending == 0) {
        splitting = awaitingSplit;
        awaitingSplit = null;
      } else if (!over && !reading && sending < options.slicesInFlight()) {
        reading = true;
        read = true;
      } else if (over && !reading && sending == 0 && !closed) {
        closed = true;
        end = true;
      }
    }
    if (splitting != null) {
      splitAndSend(splitting);
    } else if (read) {
      after(
          source::prepare,
          failed -> {
            if (failed == null) {
              onWorker(this::readSlice);
            } else {
              readEnded(failed);
            }
          });
    } else if (end) {
      verify();
    }
  }

  private void verify() {
    boolean failed;
    synchronized (this) {
      failed = failure != null;
    }
    if (failed) {
      finish();
      return;
    }
    after(
        source::verify,
        problem -> {
          if (problem != null) {
            fail(problem);
          }
          finish();
        });
  }

  /**
   * Runs an asynchronous step, then calls {@code next} with null if the step succeeded. If the step
   * throws or its future fails, {@code next} receives the exception.
   */
  private void after(Supplier<CompletableFuture<Void>> step, Consumer<Throwable> next) {
    CompletableFuture.completedFuture(null)
        .thenCompose(none -> step.get())
        .whenComplete(
            (none, failed) ->
                Async.guarded(() -> next.accept(Async.cause(failed)), this::abort).run());
  }

  /**
   * Fails the import without waiting for slices in flight. Used after an unexpected exception,
   * which may have left the count of slices in flight wrong.
   */
  private void abort(Throwable broken) {
    fail(broken);
    done.completeExceptionally(broken);
  }

  private void onWorker(Runnable task) {
    try {
      workers.execute(Async.guarded(task, this::abort));
    } catch (RejectedExecutionException full) {
      readEnded(
          new OverloadedException(
              ErrorCode.CLIENT_BUSY,
              "Too many imports are running in this client. Retry after one has finished.",
              full));
    }
  }

  private void readSlice() {
    List<KeyValue> slice = new ArrayList<>();
    long bytes = 0;
    boolean end = false;
    try {
      while (bytes < options.sliceBytes() && source.isPrepared()) {
        KeyValue pair = source.next();
        if (pair == null) {
          end = true;
          break;
        }
        requireOrder(pair);
        slice.add(pair);
        bytes += pair.key().length() + pair.value().length();
      }
    } catch (RuntimeException | Error broken) {
      slice.clear();
      readEnded(broken);
      return;
    }
    boolean due = lastSplit == null || bytesSinceSplit >= options.regionBytes();
    // Do not create a region for an import that fits into a single slice.
    boolean small = end && lastSplit == null;
    boolean split = due && !small && !slice.isEmpty();
    lastSplit = split ? slice.get(0).key() : lastSplit;
    bytesSinceSplit = split ? bytes : bytesSinceSplit + bytes;
    sliceRead(slice, end, split);
  }

  private void requireOrder(KeyValue pair) {
    if (lastKey != null && pair.key().compareTo(lastKey) <= 0) {
      boolean duplicate = pair.key().equals(lastKey);
      throw new InvalidRequestException(
          duplicate ? ErrorCode.KEY_EXISTS : ErrorCode.INVALID_ARGUMENT,
          duplicate
              ? "The import contains duplicate key " + pair.key()
              : "The import's keys are not in ascending order: "
                  + pair.key()
                  + " follows "
                  + lastKey
                  + ". Sort the input or disable inKeyOrder.");
    }
    lastKey = pair.key();
  }

  private void sliceRead(List<KeyValue> slice, boolean end, boolean split) {
    synchronized (this) {
      exhausted |= end;
      // A split changes the region's epoch, which would invalidate the files that are in flight.
      awaitingSplit = split ? slice : null;
    }
    if (split) {
      advance();
    } else {
      sendAndReadOn(slice);
    }
  }

  private void splitAndSend(List<KeyValue> slice) {
    after(() -> splitAt(calls, kind.space(), slice.get(0).key()), failed -> sendAndReadOn(slice));
  }

  private void sendAndReadOn(List<KeyValue> slice) {
    boolean sends;
    synchronized (this) {
      reading = false;
      sends = !slice.isEmpty() && failure == null;
      sending += sends ? 1 : 0;
    }
    if (sends) {
      send(slice);
    }
    advance();
  }

  /**
   * Splits at {@code key} and scatters the new region. Failures only slow the import down and are
   * ignored.
   */
  static CompletableFuture<Void> splitAt(RegionCalls calls, KeySpace space, Bytes key) {
    return new RegionSplits(calls)
        .split(space, List.of(key))
        .thenCompose(
            split -> calls.operation(backoff -> calls.scatter(space.regionKey(key), backoff)))
        .exceptionally(
            failed -> {
              LOG.debug(
                  "Failed to split a region for an import, continuing without the split: {}",
                  failed.toString());
              return null;
            });
  }

  private void send(List<KeyValue> slice) {
    long counted = slice.stream().filter(source::counts).count();
    calls
        .loop()
        .run(
            () ->
                after(
                    () ->
                        calls.forEachRegion(
                            slice, shape, regions::run, calls.batchBackoff(options.sliceTimeout())),
                    failed -> sliceEnded(counted, failed)));
  }

  private void sliceEnded(long pairs, Throwable failed) {
    if (failed != null) {
      fail(Async.cause(failed));
    }
    synchronized (this) {
      if (failed == null) {
        imported += pairs;
        try {
          progress.accept(imported);
        } catch (RuntimeException | Error broken) {
          failure = failure == null ? broken : failure;
        }
      }
      sending--;
    }
    advance();
  }

  private void readEnded(Throwable broken) {
    fail(broken);
    synchronized (this) {
      reading = false;
    }
    advance();
  }

  private synchronized void fail(Throwable broken) {
    if (failure == null) {
      failure = broken;
    }
  }

  private void finish() {
    try {
      source.close();
    } catch (RuntimeException left) {
      fail(left);
    }
    synchronized (this) {
      if (failure != null) {
        done.completeExceptionally(failure);
        return;
      }
    }
    done.complete(imported);
  }
}

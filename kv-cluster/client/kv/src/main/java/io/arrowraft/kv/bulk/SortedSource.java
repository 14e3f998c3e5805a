package io.arrowraft.kv.bulk;

import io.arrowraft.client.data.KeyValue;
import io.arrowraft.runtime.Async;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Sorts the pairs of another source by key. */
final class SortedSource implements PairSource {
  /** Number of pairs read from the source before yielding the thread to other tasks on the pool. */
  private static final int PAIRS_PER_TURN = 50_000;

  private final PairSource source;
  private final Executor workers;
  private final PairSorter sorter;
  private CompletableFuture<Void> sorted;

  SortedSource(PairSource source, ImportOptions options, Executor workers) {
    this.source = source;
    this.sorter = new PairSorter(options.sortBytes(), options.sortDirectory());
    this.workers = workers;
  }

  @Override
  public CompletableFuture<Void> prepare() {
    if (sorted == null) {
      sorted = new CompletableFuture<>();
      prepareSource();
    }
    return sorted;
  }

  private void prepareSource() {
    source
        .prepare()
        .thenRun(() -> workers.execute(Async.guarded(this::takeTurn, this::fail)))
        .whenComplete(
            (queued, failure) -> {
              if (failure != null) {
                fail(Async.cause(failure));
              }
            });
  }

  private void fail(Throwable failure) {
    // Release the sort buffer first, in case the failure is an OutOfMemoryError.
    sorter.releaseBuffer();
    sorted.completeExceptionally(failure);
  }

  private void takeTurn() {
    for (int i = 0; i < PAIRS_PER_TURN; i++) {
      if (sorted.isDone()) {
        return;
      }
      if (!source.isPrepared()) {
        break;
      }
      KeyValue pair = source.next();
      if (pair == null) {
        sorter.finish();
        sorted.complete(null);
        return;
      }
      sorter.add(pair);
    }
    prepareSource();
  }

  @Override
  public KeyValue next() {
    return sorter.next();
  }

  @Override
  public boolean counts(KeyValue pair) {
    return source.counts(pair);
  }

  @Override
  public CompletableFuture<Void> verify() {
    return source.verify();
  }

  /** Returns the number of spill files. */
  int spilledRuns() {
    return sorter.spilledRuns();
  }

  @Override
  public void close() {
    source.close();
    sorter.close();
  }
}

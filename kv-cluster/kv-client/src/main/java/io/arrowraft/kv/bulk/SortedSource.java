package io.arrowraft.kv.bulk;

import io.arrowraft.client.data.KeyValue;
import io.arrowraft.keys.Bytes;
import io.arrowraft.runtime.Async;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Sorts the pairs of another source by key, using an external merge sort. Each run is sorted in
 * memory; if there is more than one, the runs are spilled to files and merged.
 */
final class SortedSource implements PairSource {
  private static final Comparator<KeyValue> BY_KEY =
      Comparator.comparing(KeyValue::key, Bytes::compareTo);

  /** Number of pairs read from the source before yielding the thread to other tasks on the pool. */
  private static final int PAIRS_PER_TURN = 50_000;

  /**
   * Estimated heap overhead of a pair (object and array headers), in addition to its key and value.
   */
  private static final int PAIR_OVERHEAD_BYTES = 96;

  private final PairSource source;
  private final ImportOptions options;
  private final Executor workers;
  private final List<SpilledRun> runs = new ArrayList<>();
  private List<KeyValue> buffer = new ArrayList<>();
  private long bufferedBytes;
  private CompletableFuture<Void> sorted;
  private int at;
  private PriorityQueue<Head> merge;

  private record Head(KeyValue pair, SpilledRun run) {}

  SortedSource(PairSource source, ImportOptions options, Executor workers) {
    this.source = source;
    this.options = options;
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
    buffer = new ArrayList<>();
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
        finish();
        return;
      }
      add(pair);
    }
    prepareSource();
  }

  private void add(KeyValue pair) {
    buffer.add(pair);
    bufferedBytes += pair.key().length() + pair.value().length() + PAIR_OVERHEAD_BYTES;
    if (bufferedBytes >= options.sortBytes()) {
      spill();
    }
  }

  private void spill() {
    buffer.sort(BY_KEY);
    Path directory =
        options.sortDirectory().orElseGet(() -> Path.of(System.getProperty("java.io.tmpdir")));
    runs.add(SpilledRun.write(directory, buffer));
    buffer = new ArrayList<>();
    bufferedBytes = 0;
  }

  private void finish() {
    if (runs.isEmpty()) {
      buffer.sort(BY_KEY);
    } else {
      if (!buffer.isEmpty()) {
        spill();
      }
      merge = new PriorityQueue<>(Comparator.comparing(Head::pair, BY_KEY));
      runs.forEach(this::advance);
    }
    sorted.complete(null);
  }

  private void advance(SpilledRun run) {
    KeyValue next = run.next();
    if (next != null) {
      merge.add(new Head(next, run));
    }
  }

  @Override
  public KeyValue next() {
    if (merge == null) {
      return at < buffer.size() ? buffer.set(at++, null) : null;
    }
    Head smallest = merge.poll();
    if (smallest == null) {
      return null;
    }
    advance(smallest.run());
    return smallest.pair();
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
    return runs.size();
  }

  @Override
  public void close() {
    source.close();
    runs.forEach(SpilledRun::close);
  }
}

package io.arrowraft.client;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * The input of one load. The calling thread reads the application's iterator and reports progress,
 * so that application code never runs on the client's threads.
 */
final class LoadFeed<T> {
  private static final int BATCH_ITEMS = 256;
  private static final int BATCHES_QUEUED_MAX = 8;

  private final Waits waits;
  private final Iterator<? extends T> source;
  private final LongConsumer listener;
  private final AtomicLong stored = new AtomicLong();
  private long reported;

  /** Completes when the load takes a batch, makes progress or finishes. */
  private volatile CompletableFuture<Void> event = new CompletableFuture<>();

  LoadFeed(Waits waits, Iterator<? extends T> source, LongConsumer listener) {
    this.waits = waits;
    this.source = source;
    this.listener = listener;
  }

  /** Passes each batch of items to {@code writer}, and returns the number of items. */
  long forEachBatch(Consumer<List<T>> writer) {
    while (source.hasNext()) {
      List<T> batch = nextBatch(Function.identity());
      writer.accept(batch);
      stored.addAndGet(batch.size());
      report();
    }
    return stored.get();
  }

  /**
   * Feeds an asynchronous load, and returns its result.
   *
   * @param start starts the load, given its input and a consumer of its progress
   */
  <U> long run(
      Function<T, U> convert,
      BiFunction<Iterator<U>, LongConsumer, CompletableFuture<Long>> start) {
    Handover<U> handover = new Handover<>();
    CompletableFuture<Long> load = start.apply(handover, this::onStored);
    load.whenComplete((count, failure) -> event.complete(null));
    try {
      pump(convert, handover, load);
    } catch (CancellationException interrupted) {
      throw Thread.currentThread().isInterrupted()
          ? Waits.outcomeUnknown(interrupted)
          : interrupted;
    } finally {
      handover.abort();
      if (!load.isDone() && !Thread.currentThread().isInterrupted()) {
        // The application's failure propagates only after the writes in flight have finished.
        waits.job(() -> load.handle((count, aborted) -> true));
      }
    }
    long count = waits.job(() -> load);
    stored.set(count);
    report();
    return count;
  }

  private <U> void pump(
      Function<T, U> convert, Handover<U> handover, CompletableFuture<Long> load) {
    boolean ended = false;
    while (true) {
      // The future is replaced before the state is checked, so that no event is missed.
      CompletableFuture<Void> next = new CompletableFuture<>();
      event = next;
      report();
      if (load.isDone()) {
        return;
      }
      if (ended || handover.batches.size() >= BATCHES_QUEUED_MAX) {
        waits.job(() -> next);
      } else {
        List<U> batch = nextBatch(convert);
        ended = batch.isEmpty();
        handover.batches.add(batch);
      }
    }
  }

  private <U> List<U> nextBatch(Function<T, U> convert) {
    List<U> batch = new ArrayList<>(BATCH_ITEMS);
    while (batch.size() < BATCH_ITEMS && source.hasNext()) {
      batch.add(convert.apply(source.next()));
    }
    return batch;
  }

  private void onStored(long count) {
    stored.accumulateAndGet(count, Math::max);
    event.complete(null);
  }

  private void report() {
    long count = stored.get();
    if (count > reported) {
      reported = count;
      listener.accept(count);
    }
  }

  /** The iterator that the client's threads read. An empty batch marks the end. */
  private final class Handover<U> implements Iterator<U> {
    final BlockingQueue<List<U>> batches = new LinkedBlockingQueue<>();
    private volatile boolean aborted;
    private Iterator<U> current = Collections.emptyIterator();
    private boolean ended;

    /** Fails the load at its next batch, unless it has already read all items. */
    void abort() {
      aborted = true;
      batches.add(List.of());
    }

    @Override
    public boolean hasNext() {
      if (!current.hasNext() && !ended) {
        List<U> batch = take();
        event.complete(null);
        if (aborted) {
          throw new CancellationException("The load was stopped by its caller.");
        }
        ended = batch.isEmpty();
        current = batch.iterator();
      }
      return current.hasNext();
    }

    @Override
    public U next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      return current.next();
    }

    /** Waits only for the calling thread, which adds a batch however its call ends. */
    private List<U> take() {
      try {
        return batches.take();
      } catch (InterruptedException closing) {
        Thread.currentThread().interrupt();
        throw new CancellationException("The client was closed during the load.");
      }
    }
  }
}

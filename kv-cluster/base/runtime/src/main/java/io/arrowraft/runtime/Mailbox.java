package io.arrowraft.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/**
 * A bounded message queue in front of an event loop. Any thread may offer messages. The loop passes
 * them to the consumer in order and in batches, which amortizes per-batch work such as a sync or a
 * network message.
 *
 * @param <M> an immutable message type
 */
public final class Mailbox<M> {
  private final EventLoop loop;
  private final int capacity;
  private final int batchMax;
  private final Consumer<List<M>> consumer;
  private final Queue<M> queue = new ConcurrentLinkedQueue<>();
  private final long bytesMax;
  private final ToLongFunction<M> weigher;
  private final AtomicInteger size = new AtomicInteger();
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicBoolean drainQueued = new AtomicBoolean();

  /**
   * Creates a mailbox that limits only the number of messages.
   *
   * @param loop the loop on which the consumer runs
   * @param capacity maximum number of queued messages
   * @param batchMax maximum number of messages per batch
   * @param consumer processes each batch
   */
  public Mailbox(EventLoop loop, int capacity, int batchMax, Consumer<List<M>> consumer) {
    this(loop, capacity, batchMax, Long.MAX_VALUE, message -> 0, consumer);
  }

  /**
   * Creates a mailbox that also limits memory use.
   *
   * @param bytesMax maximum total size of the queued messages; a single larger message is accepted
   *     if the mailbox is empty
   * @param weigher estimates the size of a message in bytes
   */
  public Mailbox(
      EventLoop loop,
      int capacity,
      int batchMax,
      long bytesMax,
      ToLongFunction<M> weigher,
      Consumer<List<M>> consumer) {
    if (capacity < 1 || batchMax < 1 || bytesMax < 1) {
      throw new IllegalArgumentException(
          "Mailbox limits must be at least 1: capacity="
              + capacity
              + ", batchMax="
              + batchMax
              + ", bytesMax="
              + bytesMax);
    }
    this.bytesMax = bytesMax;
    this.weigher = weigher;
    this.loop = loop;
    this.capacity = capacity;
    this.batchMax = batchMax;
    this.consumer = consumer;
  }

  /** Adds a message, or returns {@code false} if the mailbox is full. */
  public boolean offer(M message) {
    if (size.incrementAndGet() > capacity) {
      size.decrementAndGet();
      return false;
    }
    long weight = weigher.applyAsLong(message);
    if (weight > 0) {
      long total = bytes.addAndGet(weight);
      if (total > bytesMax && total > weight) {
        bytes.addAndGet(-weight);
        size.decrementAndGet();
        return false;
      }
    }
    queue.add(message);
    wake();
    return true;
  }

  /** Returns the number of queued messages. */
  public int size() {
    return size.get();
  }

  private void wake() {
    if (drainQueued.compareAndSet(false, true)) {
      loop.execute(this::drain);
    }
  }

  private void drain() {
    // Clear the flag first, so that any message added from now on schedules another drain.
    drainQueued.set(false);
    List<M> batch = new ArrayList<>();
    M message;
    while (batch.size() < batchMax && (message = queue.poll()) != null) {
      batch.add(message);
    }
    if (batch.isEmpty()) {
      return;
    }
    size.addAndGet(-batch.size());
    long taken = 0;
    for (M each : batch) {
      taken += weigher.applyAsLong(each);
    }
    if (taken > 0) {
      bytes.addAndGet(-taken);
    }
    try {
      consumer.accept(batch);
    } finally {
      if (!queue.isEmpty()) {
        wake();
      }
    }
  }
}

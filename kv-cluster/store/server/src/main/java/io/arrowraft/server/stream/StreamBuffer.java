package io.arrowraft.server.stream;

import io.arrowraft.storage.engine.WriteBatch;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/**
 * A bounded queue of events for one change stream consumer. Write events are limited by size and
 * other events by count. Writes can be replayed from the Raft log but splits cannot, so the
 * separate limits keep a flood of writes from displacing a split. Thread-safe; no slow work is done
 * under its lock.
 */
final class StreamBuffer {
  static final int SMALL_EVENTS_MAX = 256;

  /** Estimated object overhead per mutation. */
  private static final int MUTATION_OVERHEAD_BYTES = 128;

  /**
   * A queued event.
   *
   * @param after index of the entry that the consumer must have received before this event
   * @param bytes the size of a write; 0 for other events
   */
  private record Queued(long after, StreamEvent event, long bytes) {}

  private final Deque<Queued> queue = new ArrayDeque<>();
  private final long bytesMax;
  private final Semaphore storeBytes;
  private long bytes;
  private int smallEvents;
  private long appliedIndex;
  private boolean ended;

  /**
   * Creates a buffer.
   *
   * @param storeBytes the byte budget shared by all buffers of the store
   */
  StreamBuffer(long bytesMax, Semaphore storeBytes) {
    this.bytesMax = bytesMax;
    this.storeBytes = storeBytes;
  }

  /** Records that the replica has applied an entry, whether or not its event is buffered. */
  synchronized void reach(long index) {
    if (!ended) {
      appliedIndex = Math.max(appliedIndex, index);
    }
  }

  /** Enqueues an event after all entries known to be applied, or drops it if the buffer is full. */
  synchronized void offer(StreamEvent event) {
    if (ended) {
      return;
    }
    long after = appliedIndex;
    if (event instanceof StreamEvent.Logged entry) {
      after = entry.index() - 1;
      reach(entry.index());
    }
    ended = event instanceof StreamEvent.Ended;
    long size = bytesOf(event);
    if (size == 0 ? admitsSmall(event) : admitsBytes(size)) {
      queue.add(new Queued(after, event, size));
      bytes += size;
      smallEvents += size == 0 ? 1 : 0;
    }
  }

  private boolean admitsBytes(long size) {
    return bytes + size <= bytesMax && storeBytes.tryAcquire(Math.toIntExact(size));
  }

  private boolean admitsSmall(StreamEvent event) {
    if (smallEvents >= SMALL_EVENTS_MAX && event instanceof StreamEvent.LeaderChanged) {
      int before = queue.size();
      queue.removeIf(queued -> queued.event() instanceof StreamEvent.LeaderChanged);
      smallEvents -= before - queue.size();
      return true;
    }
    return smallEvents < SMALL_EVENTS_MAX || ended;
  }

  /**
   * Returns the next event for a consumer at {@code index}, or empty if there is none or earlier
   * entries are missing.
   */
  synchronized Optional<StreamEvent> take(long index) {
    while (!queue.isEmpty() && queue.peek().after() <= index) {
      StreamEvent event = remove();
      if (!(event instanceof StreamEvent.Logged entry) || entry.index() > index) {
        return Optional.of(event);
      }
    }
    return Optional.empty();
  }

  /** Returns the index that the consumer must reach before it can continue from this buffer. */
  synchronized long continuesAfter() {
    return queue.isEmpty() ? appliedIndex : queue.peek().after();
  }

  /** Releases the buffer's memory budget and rejects further events. */
  synchronized void close() {
    ended = true;
    while (!queue.isEmpty()) {
      remove();
    }
  }

  private StreamEvent remove() {
    Queued first = queue.remove();
    bytes -= first.bytes();
    smallEvents -= first.bytes() == 0 ? 1 : 0;
    storeBytes.release(Math.toIntExact(first.bytes()));
    return first.event();
  }

  private static long bytesOf(StreamEvent event) {
    long size = 0;
    if (event instanceof StreamEvent.Applied applied) {
      for (WriteBatch.Operation mutation : applied.mutations()) {
        size += MUTATION_OVERHEAD_BYTES;
        if (mutation instanceof WriteBatch.Put put) {
          size += put.key().length + put.value().length;
        } else if (mutation instanceof WriteBatch.Delete delete) {
          size += delete.key().length;
        } else if (mutation instanceof WriteBatch.DeleteRange range) {
          size += range.start().length + range.end().length;
        }
      }
    }
    return size;
  }
}

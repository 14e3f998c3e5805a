package io.arrowraft.server.replica;

import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.TimeSource;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Enforces the deadlines of waiting requests. Confined to the region's event loop. */
final class RequestTimeouts {
  private final ArrayDeque<Entry> entries = new ArrayDeque<>();

  private record Entry(
      Deadline deadline,
      CompletableFuture<?> done,
      Supplier<? extends RuntimeException> timeoutError) {}

  /**
   * Starts tracking a request's future.
   *
   * @param timeoutError supplies the error with which {@code done} fails if the deadline expires or
   *     the replica closes
   */
  void add(
      Deadline deadline,
      CompletableFuture<?> done,
      Supplier<? extends RuntimeException> timeoutError) {
    entries.addLast(new Entry(deadline, done, timeoutError));
  }

  /** Removes completed requests and fails expired ones. */
  void sweep(TimeSource time) {
    Iterator<Entry> each = entries.iterator();
    while (each.hasNext()) {
      Entry entry = each.next();
      if (entry.done().isDone()) {
        each.remove();
      } else if (entry.deadline().isExpired(time)) {
        each.remove();
        entry.done().completeExceptionally(entry.timeoutError().get());
      }
    }
  }

  void close() {
    Entry entry;
    while ((entry = entries.pollFirst()) != null) {
      entry.done().completeExceptionally(entry.timeoutError().get());
    }
  }
}

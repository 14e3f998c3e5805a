package io.arrowraft.kv.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.Timer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Serializes the retries of this client's transactions that conflicted on the same key. If they all
 * retried concurrently, one would win and the rest would conflict again, some of them until their
 * deadline.
 *
 * <p>The permission to retry on a key is called a turn. It is advisory and is not a lock. A
 * transaction that waits too long proceeds without a turn, and a turn expires after a time limit
 * because the caller's transaction body may never return. Confined to the client's event loop.
 */
final class ContentionQueue {
  static final Duration TURN_DURATION_MAX = Duration.ofSeconds(2);

  private final EventLoop loop;

  /**
   * Transactions waiting to retry, by conflicting key, in arrival order. A key is present only
   * while a transaction is retrying on it.
   */
  private final Map<Bytes, Deque<Waiter>> queues = new HashMap<>();

  ContentionQueue(EventLoop loop) {
    this.loop = loop;
  }

  private record Waiter(CompletableFuture<Optional<Turn>> turn, Timer timeout) {}

  /** One transaction's exclusive permission to retry after a conflict on a key. */
  final class Turn {
    private final Bytes key;
    private final Timer limit;
    private boolean over;

    private Turn(Bytes key) {
      this.key = key;
      this.limit = loop.schedule(TURN_DURATION_MAX, this::end);
    }

    /** Returns whether this turn is still active and is for the key {@code other}. */
    boolean isFor(Bytes other) {
      return !over && key.equals(other);
    }

    /** Passes the turn to the next waiter. Has no effect if the turn has already ended. */
    void end() {
      if (over) {
        return;
      }
      over = true;
      limit.cancel();
      Deque<Waiter> queue = queues.get(key);
      Waiter next = queue.poll();
      if (next == null) {
        queues.remove(key);
      } else {
        next.timeout.cancel();
        // Use a task to avoid deep recursion: each cancelled waiter ends its turn as soon as it
        // receives it.
        loop.execute(() -> next.turn.complete(Optional.of(new Turn(key))));
      }
    }
  }

  /**
   * Acquires the permission to retry on a key, or returns empty if another transaction holds it.
   */
  Optional<Turn> takeFree(Bytes key) {
    return queues.putIfAbsent(key, new ArrayDeque<>()) == null
        ? Optional.of(new Turn(key))
        : Optional.empty();
  }

  /**
   * Waits for the turn of a key that another transaction holds.
   *
   * @return the turn, or empty if it was not granted within the timeout
   */
  CompletableFuture<Optional<Turn>> await(Bytes key, Duration timeout) {
    Deque<Waiter> queue = queues.get(key);
    CompletableFuture<Optional<Turn>> turn = new CompletableFuture<>();
    queue.add(
        new Waiter(
            turn,
            loop.schedule(
                timeout,
                () -> {
                  queue.removeIf(waiter -> waiter.turn == turn);
                  turn.complete(Optional.empty());
                })));
    return turn;
  }
}

package io.arrowraft.kv.raw;

import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.region.Region;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.region.RegionOutcome;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.kv.retry.BackoffKind;
import io.arrowraft.runtime.Async;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Combines concurrent single-key calls to the same region into one batch request. This lowers the
 * cost per call as concurrency rises, without delaying a lone call. If a shared request cannot
 * complete all its calls, each call is retried individually. All methods are called on the client's
 * event loop.
 *
 * @param <T> argument type of a call
 * @param <V> result type of a call
 */
final class RequestCoalescer<T, V> {
  /**
   * Number of in-flight calls to a region at which new calls are queued instead of being sent
   * immediately. When the in-flight calls return, the queued calls and any newly submitted calls
   * share one request, so the store needs only one round of replication for all of them.
   */
  private static final int FEW_CALLS = 4;

  /** Maximum time that a call is queued, so that a stuck request does not block later calls. */
  private static final Duration WAIT_MAX = Duration.ofMillis(20);

  /** Strategy for sending calls of one type. */
  interface Sender<T, V> {
    Bytes key(T call);

    int byteSize(T call);

    /** Sends one call individually, including the region lookup. */
    CompletableFuture<V> sendSingle(T call, Backoff backoff);

    /** Sends the calls in one request and returns one result per call, in order. */
    CompletableFuture<RegionOutcome<List<V>>> sendBatch(
        Region region, List<T> calls, Backoff backoff);
  }

  private record Waiting<T, V>(T call, Backoff backoff, CompletableFuture<V> result) {}

  /** The queued and in-flight calls for one region. */
  private static final class Lane<T, V> {
    private final Deque<Waiting<T, V>> waiting = new ArrayDeque<>();
    private int callsInFlight;
    private boolean flushScheduled;
    private boolean timed;
  }

  private final RegionCalls calls;
  private final Sender<T, V> sender;
  private final Map<Long, Lane<T, V>> lanes = new HashMap<>();

  RequestCoalescer(RegionCalls calls, Sender<T, V> sender) {
    this.calls = calls;
    this.sender = sender;
  }

  /** Executes {@code call} within the deadline of {@code backoff} and returns its result. */
  CompletableFuture<V> call(T call, Backoff backoff) {
    Optional<Region> region = region(call);
    if (region.isEmpty()) {
      return sender.sendSingle(call, backoff);
    }
    Waiting<T, V> entry = new Waiting<>(call, backoff, new CompletableFuture<>());
    long id = region.get().id();
    Lane<T, V> lane = lanes.computeIfAbsent(id, none -> new Lane<>());
    lane.waiting.add(entry);
    if (lane.callsInFlight < FEW_CALLS) {
      scheduleFlush(id, lane);
    } else {
      scheduleDelayedFlush(id, lane);
    }
    return entry.result();
  }

  private Optional<Region> region(T call) {
    return calls.cachedRegion(KeySpace.RAW.regionKey(sender.key(call)));
  }

  /**
   * Schedules the queued calls to be sent after the tasks already on the event loop have run, so
   * that calls from those tasks join the same request.
   */
  private void scheduleFlush(long id, Lane<T, V> lane) {
    if (!lane.flushScheduled) {
      lane.flushScheduled = true;
      calls
          .loop()
          .execute(
              () -> {
                lane.flushScheduled = false;
                flush(id, lane);
              });
    }
  }

  private void scheduleDelayedFlush(long id, Lane<T, V> lane) {
    if (!lane.timed) {
      lane.timed = true;
      calls
          .loop()
          .schedule(
              WAIT_MAX,
              () -> {
                lane.timed = false;
                flush(id, lane);
              });
    }
  }

  private void flush(long id, Lane<T, V> lane) {
    while (!lane.waiting.isEmpty()) {
      send(id, lane);
    }
  }

  private void send(long id, Lane<T, V> lane) {
    List<Waiting<T, V>> group = new ArrayList<>();
    Region region = null;
    long bytes = 0;
    while (!lane.waiting.isEmpty() && group.size() < calls.options().limits().batchKeysMax()) {
      Waiting<T, V> next = lane.waiting.peekFirst();
      if (next.backoff().isCancelled()) {
        lane.waiting.removeFirst();
        next.result().cancel(false);
        continue;
      }
      bytes += sender.byteSize(next.call());
      if (!group.isEmpty() && bytes > calls.options().limits().batchBytesMax()) {
        break;
      }
      lane.waiting.removeFirst();
      Optional<Region> now = region(next.call());
      if (now.isEmpty() || now.get().id() != id) {
        // The key's region changed while the call was queued.
        completeIndividually(next);
        continue;
      }
      region = now.get();
      group.add(next);
    }
    if (group.size() == 1) {
      start(id, lane, 1);
      completeIndividually(group.get(0)).whenComplete((value, failure) -> end(id, lane, 1));
    } else if (!group.isEmpty()) {
      start(id, lane, group.size());
      sendTogether(region, group).whenComplete((done, failure) -> end(id, lane, group.size()));
    }
  }

  private void start(long id, Lane<T, V> lane, int calls) {
    lane.callsInFlight += calls;
    lanes.put(id, lane);
  }

  private void end(long id, Lane<T, V> lane, int calls) {
    lane.callsInFlight -= calls;
    if (!lane.waiting.isEmpty()) {
      if (lane.callsInFlight < FEW_CALLS) {
        scheduleFlush(id, lane);
      }
    } else if (lane.callsInFlight == 0 && !lane.flushScheduled) {
      lanes.remove(id, lane);
    }
  }

  private CompletableFuture<V> completeIndividually(Waiting<T, V> entry) {
    return completeFrom(entry, sender.sendSingle(entry.call(), entry.backoff()));
  }

  private static <T, V> CompletableFuture<V> completeFrom(
      Waiting<T, V> entry, CompletableFuture<V> response) {
    return response.whenComplete(
        (value, failure) -> Async.complete(entry.result(), value, failure));
  }

  private CompletableFuture<RegionOutcome<List<V>>> sendTogether(
      Region region, List<Waiting<T, V>> group) {
    // Use the deadline of the newest call, which has the most time left. The others are at most
    // WAIT_MAX older.
    Backoff backoff = group.get(group.size() - 1).backoff().withoutHistory();
    List<T> all = group.stream().map(Waiting::call).toList();
    return sender
        .sendBatch(region, all, backoff)
        .whenComplete(
            (outcome, failure) -> {
              if (failure != null) {
                handleGroupFailure(group, backoff, Async.cause(failure));
              } else if (outcome instanceof RegionOutcome.Success<List<V>> response) {
                for (int i = 0; i < group.size(); i++) {
                  group.get(i).result().complete(response.response().get(i));
                }
              } else if (outcome instanceof RegionOutcome.Moved<List<V>> moved) {
                group.forEach(entry -> retryMoved(entry, backoff, moved.reason()));
              }
            });
  }

  private void retryMoved(Waiting<T, V> entry, Backoff shared, String reason) {
    inheritUnknownOutcome(entry, shared, reason);
    completeFrom(
        entry,
        entry
            .backoff()
            .pause(BackoffKind.REGION_MOVED, reason)
            .thenCompose(paused -> sender.sendSingle(entry.call(), entry.backoff())));
  }

  private void handleGroupFailure(List<Waiting<T, V>> group, Backoff shared, Throwable failure) {
    for (Waiting<T, V> entry : group) {
      if (mayBeCausedByOneCall(failure)) {
        inheritUnknownOutcome(entry, shared, failure.getMessage());
        completeIndividually(entry);
      } else {
        entry.result().completeExceptionally(shared.writeFailure(failure));
      }
    }
  }

  /**
   * Returns whether a single call may have caused the batch request to fail, in which case the
   * other calls can succeed if sent individually.
   */
  private static boolean mayBeCausedByOneCall(Throwable failure) {
    return failure instanceof InvalidRequestException
        || (failure instanceof ArrowraftException known
            && known.code() == ErrorCode.RESPONSE_TOO_LARGE);
  }

  private static <T, V> void inheritUnknownOutcome(
      Waiting<T, V> entry, Backoff shared, String reason) {
    if (shared.isOutcomeUnknown()) {
      entry.backoff().noteLostRequest(reason);
    }
  }
}

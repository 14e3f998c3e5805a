package io.arrowraft.server.lockwait;

import io.arrowraft.proto.kvrpcpb.GetLockWaitInfoResponse;
import io.arrowraft.proto.kvrpcpb.RecentDeadlock;
import io.arrowraft.runtime.TimeSource;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * The recent events that explain a store's lock waits to an operator. A request that acquires its
 * locks without waiting does not use this class. Thread-safe.
 */
public final class LockHistory {
  private static final int DEADLOCKS_MAX = 32;
  private static final int CYCLE_LENGTH_MAX = 16;
  private static final int EVENTS_MAX = 1024;

  /** A client that keeps waiting after the store's timeout sends its next request within this. */
  private static final Duration RETRY = Duration.ofMillis(200);

  /** Three times the default interval of heartbeats. */
  private static final Duration ALIVE = Duration.ofSeconds(30);

  private record Event<T>(T value, long nanos) {}

  private record Heartbeat(long transaction, String caller) {}

  private final TimeSource time;
  private final Deque<Event<RecentDeadlock>> deadlocks = new ArrayDeque<>();
  private final Deque<Event<WaitFor>> timeouts = new ArrayDeque<>();
  private final Deque<Event<Heartbeat>> heartbeats = new ArrayDeque<>();

  public LockHistory(TimeSource time) {
    this.time = time;
  }

  void onDeadlock(Deadlock deadlock) {
    RecentDeadlock.Builder recent = RecentDeadlock.newBuilder().setTimeMs(time.wallMillis());
    deadlock.chain().stream()
        .limit(CYCLE_LENGTH_MAX)
        .forEach(wait -> recent.addChain(wait.toProto()));
    add(deadlocks, recent.build(), DEADLOCKS_MAX);
  }

  void onTimeout(WaitFor wait) {
    add(timeouts, wait, EVENTS_MAX);
  }

  /** Records the caller of a long transaction, which its locks do not name. */
  public void onHeartbeat(long transaction, String caller) {
    add(heartbeats, new Heartbeat(transaction, caller), EVENTS_MAX);
  }

  private synchronized <T> void add(Deque<Event<T>> events, T value, int limit) {
    if (events.size() == limit) {
      events.removeFirst();
    }
    events.addLast(new Event<>(value, time.nanos()));
  }

  /** Adds the history to a response. */
  public synchronized void addTo(GetLockWaitInfoResponse.Builder response) {
    deadlocks.forEach(deadlock -> response.addDeadlocks(deadlock.value()));
    within(timeouts, RETRY).forEach(wait -> response.addRetrying(wait.toProto()));
    within(heartbeats, ALIVE)
        .forEach(beat -> response.putCallers(beat.transaction(), beat.caller()));
  }

  private <T> List<T> within(Deque<Event<T>> events, Duration age) {
    long now = time.nanos();
    return events.stream()
        .filter(event -> now - event.nanos() <= age.toNanos())
        .map(Event::value)
        .toList();
  }
}

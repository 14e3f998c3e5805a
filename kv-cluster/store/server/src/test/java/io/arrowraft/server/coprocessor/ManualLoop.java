package io.arrowraft.server.coprocessor;

import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.Timer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** An event loop and clock that the test advances manually. */
final class ManualLoop implements EventLoop, TimeSource {
  private final NavigableMap<Long, Deque<Runnable>> due = new TreeMap<>();
  private long now;

  /** Advances the clock by {@code time} and runs every task that becomes due. */
  void advance(Duration time) {
    long end = now + time.toNanos();
    while (!due.isEmpty() && due.firstKey() <= end) {
      runNext();
    }
    now = end;
  }

  /** Runs the tasks with the earliest due time, but not the tasks that they schedule. */
  void runNext() {
    if (!due.isEmpty()) {
      now = due.firstKey();
      List.copyOf(due.remove(now)).forEach(Runnable::run);
    }
  }

  boolean isIdle() {
    return due.isEmpty();
  }

  @Override
  public Timer schedule(Duration delay, Runnable task) {
    Deque<Runnable> tasks = due.computeIfAbsent(now + delay.toNanos(), at -> new ArrayDeque<>());
    tasks.add(task);
    return () -> tasks.remove(task);
  }

  @Override
  public void execute(Runnable task) {
    schedule(Duration.ZERO, task);
  }

  @Override
  public String name() {
    return "manual";
  }

  @Override
  public boolean inLoop() {
    return true;
  }

  @Override
  public long nanos() {
    return now;
  }

  @Override
  public long wallMillis() {
    return Duration.ofNanos(now).toMillis();
  }
}

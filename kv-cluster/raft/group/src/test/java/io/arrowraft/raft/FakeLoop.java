package io.arrowraft.raft;

import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.Timer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.PriorityQueue;

/**
 * An event loop that the test advances explicitly. All loops created by the same {@code Schedule}
 * share its clock.
 */
final class FakeLoop implements EventLoop {
  /** A manual clock with its queue of tasks and timers. */
  static final class Schedule implements TimeSource {
    private record Timed(
        long atNanos, long sequence, FakeLoop loop, Runnable task, boolean[] off) {}

    private final PriorityQueue<Timed> timers =
        new PriorityQueue<>(
            Comparator.comparingLong(Timed::atNanos).thenComparingLong(Timed::sequence));
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private long nowNanos = 1;
    private long sequence;
    private FakeLoop running;

    @Override
    public long nanos() {
      return nowNanos;
    }

    @Override
    public long wallMillis() {
      return nowNanos / 1_000_000;
    }

    FakeLoop newLoop(String name) {
      return new FakeLoop(this, name);
    }

    /** Runs the queued tasks without advancing the clock. */
    void runQueued() {
      Runnable task;
      while ((task = tasks.poll()) != null) {
        task.run();
      }
    }

    /**
     * Simulates a process pause: advances the clock without running anything, so timers that expire
     * meanwhile run late.
     */
    void pause(Duration duration) {
      nowNanos += duration.toNanos();
    }

    void advance(Duration duration) {
      long end = nowNanos + duration.toNanos();
      runQueued();
      while (!timers.isEmpty() && timers.peek().atNanos() <= end) {
        Timed timed = timers.poll();
        nowNanos = Math.max(nowNanos, timed.atNanos());
        if (!timed.off()[0]) {
          timed.loop().execute(timed.task());
        }
        runQueued();
      }
      nowNanos = end;
    }
  }

  private final Schedule schedule;
  private final String name;

  private FakeLoop(Schedule schedule, String name) {
    this.schedule = schedule;
    this.name = name;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public void execute(Runnable task) {
    schedule.tasks.add(
        () -> {
          schedule.running = this;
          task.run();
          schedule.running = null;
        });
  }

  @Override
  public Timer schedule(Duration delay, Runnable task) {
    boolean[] off = {false};
    schedule.timers.add(
        new Schedule.Timed(
            schedule.nowNanos + delay.toNanos(), schedule.sequence++, this, task, off));
    return () -> off[0] = true;
  }

  /**
   * Returns whether the caller is on this loop. Test code that runs outside any task counts as
   * running on every loop.
   */
  @Override
  public boolean inLoop() {
    return schedule.running == null || schedule.running == this;
  }
}

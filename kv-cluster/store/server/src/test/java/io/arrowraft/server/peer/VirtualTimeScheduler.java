package io.arrowraft.server.peer;

import io.arrowraft.runtime.Environment;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.FaultHandler;
import io.arrowraft.runtime.LoopFactory;
import io.arrowraft.runtime.Priority;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.Timer;
import io.arrowraft.runtime.WorkerPool;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/** A virtual-time scheduler that runs all tasks sequentially on the test's thread. */
public final class VirtualTimeScheduler implements TimeSource {
  private final PriorityQueue<Task> tasks = new PriorityQueue<>();
  private final Random random;
  private long nowNanos = 1_000_000_000L;
  private long sequence;
  private Throwable fault;

  /**
   * The non-fatal failures reported so far, each confined to one replica or task. Null if the test
   * expects none, in which case the first such failure fails the test.
   */
  private List<Throwable> contained;

  private static final class Task implements Comparable<Task>, Timer {
    private final long atNanos;
    private final long sequence;
    private final NodeRun life;
    private final TestLoop loop;
    private final Runnable action;
    private boolean cancelled;

    private Task(long atNanos, long sequence, NodeRun life, TestLoop loop, Runnable action) {
      this.atNanos = atNanos;
      this.sequence = sequence;
      this.life = life;
      this.loop = loop;
      this.action = action;
    }

    @Override
    public int compareTo(Task other) {
      int byTime = Long.compare(atNanos, other.atNanos);
      return byTime != 0 ? byTime : Long.compare(sequence, other.sequence);
    }

    @Override
    public void cancel() {
      cancelled = true;
    }
  }

  /** One run of a node, from start to crash. Its scheduled tasks are dropped when it ends. */
  public static final class NodeRun {
    private boolean over;
    private Duration queueDelay = Duration.ofNanos(1_000);
    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();

    void end() {
      over = true;
    }

    /** Sets the queueing delay for subsequent tasks on the node's event loops. */
    public void setQueueDelay(Duration wait) {
      queueDelay = wait;
    }

    boolean isOver() {
      return over;
    }

    public MeterRegistry meters() {
      return meters;
    }
  }

  public VirtualTimeScheduler(long seed) {
    random = new Random(seed);
  }

  public Environment environment(NodeRun life) {
    FaultHandler faults =
        new FaultHandler() {
          @Override
          public void fatal(String component, Throwable cause) {
            fault = cause;
          }

          @Override
          public void contained(String component, Throwable cause) {
            if (contained == null) {
              fault = cause;
            } else {
              contained.add(cause);
            }
          }
        };
    return new Environment(
        this,
        component -> new Random(random.nextLong()),
        new TestLoops(life),
        faults,
        life.meters());
  }

  /** Allows failures confined to one replica or task, and returns the list that collects them. */
  List<Throwable> allowContainedFailures() {
    contained = new ArrayList<>();
    return contained;
  }

  @Override
  public long nanos() {
    return nowNanos;
  }

  @Override
  public long wallMillis() {
    return nowNanos / 1_000_000;
  }

  Random random() {
    return random;
  }

  /** Runs {@code action} after {@code delay}, regardless of node crashes. */
  public void after(Duration delay, Runnable action) {
    schedule(delay, null, null, action);
  }

  private Task schedule(Duration delay, NodeRun life, TestLoop loop, Runnable action) {
    Task task = new Task(nowNanos + delay.toNanos(), sequence++, life, loop, action);
    tasks.add(task);
    return task;
  }

  /** Runs until the condition holds; fails after {@code limit} of virtual time. */
  public void until(String what, Duration limit, BooleanSupplier condition) {
    long end = nowNanos + limit.toNanos();
    while (!condition.getAsBoolean()) {
      if (!step(end)) {
        throw new AssertionError("Timed out after " + limit + " waiting for: " + what);
      }
    }
  }

  public void run(Duration time) {
    long end = nowNanos + time.toNanos();
    boolean more = true;
    while (more) {
      more = step(end);
    }
    nowNanos = end;
  }

  public <T> T await(CompletionStage<T> stage) {
    var future = stage.toCompletableFuture();
    until("the result", Duration.ofSeconds(60), future::isDone);
    return future.join();
  }

  private boolean step(long end) {
    Task next = tasks.peek();
    if (next == null || next.atNanos > end) {
      return false;
    }
    tasks.poll();
    nowNanos = Math.max(nowNanos, next.atNanos);
    if (next.cancelled || (next.life != null && next.life.over)) {
      return true;
    }
    if (next.loop != null) {
      next.loop.running = true;
    }
    try {
      next.action.run();
    } catch (PowerCut.Lost cut) {
      if (!next.life.over) {
        throw cut;
      }
    } finally {
      if (next.loop != null) {
        next.loop.running = false;
      }
    }
    if (fault != null) {
      throw new AssertionError("A node reported a fatal error", fault);
    }
    return true;
  }

  private final class TestLoops implements LoopFactory {
    private final NodeRun life;

    private TestLoops(NodeRun life) {
      this.life = life;
    }

    @Override
    public EventLoop newLoop(String name) {
      return new TestLoop(VirtualTimeScheduler.this, life, name);
    }

    @Override
    public WorkerPool newPool(String name, int threads, int queueMax) {
      return new WorkerPool() {
        @Override
        public String name() {
          return name;
        }

        @Override
        public void execute(Runnable task, Priority priority) {
          schedule(Duration.ofNanos(10_000), life, null, task);
        }
      };
    }
  }

  private static final class TestLoop implements EventLoop {
    private final VirtualTimeScheduler world;
    private final NodeRun life;
    private final String name;
    private boolean running;

    private TestLoop(VirtualTimeScheduler world, NodeRun life, String name) {
      this.world = world;
      this.life = life;
      this.name = name;
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public void execute(Runnable task) {
      world.schedule(life.queueDelay, life, this, task);
    }

    @Override
    public Timer schedule(Duration delay, Runnable task) {
      return world.schedule(delay, life, this, task);
    }

    @Override
    public boolean inLoop() {
      return running;
    }
  }
}

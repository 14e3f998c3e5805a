package io.arrowraft.runtime.threads;

import io.arrowraft.runtime.Durations;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.FaultHandler;
import io.arrowraft.runtime.LoopFactory;
import io.arrowraft.runtime.WorkerPool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates event loops and worker pools backed by real threads. Thread-safe. */
public final class ThreadLoopFactory implements LoopFactory, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ThreadLoopFactory.class);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

  /**
   * With more cores than this, separate threads gain more by running in parallel than their
   * hand-offs cost.
   */
  private static final int SHARING_CORES_MAX = 4;

  private final String prefix;
  private final Optional<ScheduledExecutorService> ioThread;
  private final FaultHandler faults;
  private final BackgroundThreads background;
  private final List<StoppableLoop> loops = new ArrayList<>();
  private final List<ThreadWorkerPool> pools = new ArrayList<>();

  /**
   * Creates a factory.
   *
   * @param prefix the prefix of each thread's name, such as {@code store-1}
   * @param faults notified of every uncaught exception in a task
   */
  public ThreadLoopFactory(String prefix, FaultHandler faults) {
    this(prefix, faults, Optional.empty(), BackgroundThreads.unrestricted());
  }

  /**
   * Creates a factory whose {@linkplain #newIoLoop I/O loops} run on the given thread, if the
   * machine has few cores.
   *
   * @param ioThread a single-threaded executor, which must outlive this factory
   */
  public ThreadLoopFactory(
      String prefix,
      FaultHandler faults,
      Optional<ScheduledExecutorService> ioThread,
      BackgroundThreads background) {
    this.background = background;
    this.ioThread =
        ioThread.filter(any -> Runtime.getRuntime().availableProcessors() <= SHARING_CORES_MAX);
    this.prefix = prefix;
    this.faults = faults;
  }

  @Override
  public synchronized EventLoop newLoop(String name) {
    ThreadEventLoop loop = new ThreadEventLoop(prefix + "-" + name, faults);
    loops.add(loop);
    loop.start();
    return loop;
  }

  @Override
  public synchronized EventLoop newIoLoop(String name) {
    if (ioThread.isEmpty()) {
      return newLoop(name);
    }
    SharedThreadLoop loop = new SharedThreadLoop(prefix + "-" + name, ioThread.get(), faults);
    loops.add(loop);
    return loop;
  }

  @Override
  public WorkerPool newPool(String name, int threads, int queueMax) {
    return newPool(name, threads, queueMax, BackgroundThreads.unrestricted());
  }

  private synchronized WorkerPool newPool(
      String name, int threads, int queueMax, BackgroundThreads policy) {
    ThreadWorkerPool pool =
        new ThreadWorkerPool(prefix + "-" + name, threads, queueMax, faults, policy);
    if (background.lowersPriority()) {
      // A thread inherits the priority of the thread that starts it.
      pool.startAllThreads();
    }
    pools.add(pool);
    return pool;
  }

  @Override
  public WorkerPool newBackgroundPool(String name, int threads, int queueMax) {
    return newPool(name, threads, queueMax, background);
  }

  /** Stops all loops and pools. Tasks that have not started are dropped. */
  @Override
  public synchronized void close() {
    loops.forEach(StoppableLoop::close);
    pools.forEach(ThreadWorkerPool::close);
    try {
      for (StoppableLoop loop : loops) {
        if (!loop.awaitTermination(CLOSE_TIMEOUT)) {
          LOG.atWarn()
              .addKeyValue("loop", loop.name())
              .addKeyValue("bound", Durations.format(CLOSE_TIMEOUT))
              .log("Timed out waiting for an event loop to stop");
        }
      }
      for (ThreadWorkerPool pool : pools) {
        if (!pool.awaitTermination(CLOSE_TIMEOUT)) {
          LOG.atWarn()
              .addKeyValue("pool", pool.name())
              .addKeyValue("bound", Durations.format(CLOSE_TIMEOUT))
              .log("Timed out waiting for a worker pool to stop");
        }
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}

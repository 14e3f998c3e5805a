package io.arrowraft.runtime.threads;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The scheduling of the threads that must not delay a process's other work. Thread-safe.
 *
 * <p>Linux ignores the priority of a Java thread, and Java 17 cannot call {@code setpriority}, so
 * each thread runs {@code renice} once for itself.
 */
public final class BackgroundThreads {
  private static final Logger LOG = LoggerFactory.getLogger(BackgroundThreads.class);
  private static final Path OWN_TASK = Path.of("/proc/thread-self");
  private static final long RENICE_TIMEOUT_SECONDS = 10;

  /** The unused CPU time of at most this period can be spent at once. */
  private static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final int nice;
  private final double coresMax;
  private final AtomicBoolean warned = new AtomicBoolean();

  /** The time at which the limit covers the CPU time of all finished tasks. */
  private final AtomicLong paidUntilNanos = new AtomicLong(System.nanoTime());

  /**
   * Creates the policy.
   *
   * @param nice the threads' nice value on Linux; 0 leaves it unchanged
   * @param coresMax the CPU time that all threads together may use on average; 0 for no limit
   */
  public BackgroundThreads(int nice, double coresMax) {
    this.nice = nice;
    this.coresMax = coresMax;
  }

  /** Returns the policy that treats background threads like all others. */
  public static BackgroundThreads unrestricted() {
    return new BackgroundThreads(0, 0);
  }

  boolean lowersPriority() {
    return nice > 0 && Files.isSymbolicLink(OWN_TASK);
  }

  /** Lowers the priority of the calling thread. */
  void enter() {
    if (!lowersPriority()) {
      return;
    }
    try {
      String threadId = Files.readSymbolicLink(OWN_TASK).getFileName().toString();
      Process renice =
          new ProcessBuilder("renice", "-n", String.valueOf(nice), "-p", threadId)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start();
      if (!renice.waitFor(RENICE_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        renice.destroyForcibly();
        warn("it timed out");
      } else if (renice.exitValue() != 0) {
        warn("exit status " + renice.exitValue());
      }
    } catch (IOException unavailable) {
      warn(unavailable.getMessage());
    } catch (InterruptedException closing) {
      Thread.currentThread().interrupt();
    }
  }

  private void warn(String reason) {
    if (warned.compareAndSet(false, true)) {
      LOG.atWarn()
          .addKeyValue("reason", reason)
          .log("Failed to run renice, so background threads have normal priority");
    }
  }

  /** Runs a task, and then sleeps for as long as the threads are above their CPU limit. */
  void run(Runnable task) {
    if (coresMax == 0) {
      task.run();
      return;
    }
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadCpuTime();
    task.run();
    try {
      TimeUnit.NANOSECONDS.sleep(
          charge(threads.getCurrentThreadCpuTime() - before, System.nanoTime()));
    } catch (InterruptedException closing) {
      Thread.currentThread().interrupt();
    }
  }

  /** Records used CPU time, and returns the nanoseconds to sleep, which may be negative. */
  long charge(long cpuNanos, long nowNanos) {
    long cost = (long) (cpuNanos / coresMax);
    return paidUntilNanos.updateAndGet(
            paid -> Math.max(paid, nowNanos - cpuNanos - BURST_NANOS) + cost)
        - nowNanos;
  }
}

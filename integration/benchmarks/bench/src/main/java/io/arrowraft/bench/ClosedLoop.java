package io.arrowraft.bench;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.HdrHistogram.Histogram;

/**
 * A closed-loop load generator: each thread repeats an operation sequentially. Measures throughput
 * and latency.
 */
final class ClosedLoop {
  private static final long LATENCY_MICROS_MAX = 60_000_000;
  private static final long POLL_MILLIS = 1_000;
  private static final int POLLS_MAX = 40;

  private ClosedLoop() {}

  /** The operation that a client repeats. Blocks until it completes. */
  interface Operation {
    void run(SplittableRandom random);
  }

  /** State shared by all clients of a run. */
  private static final class Shared {
    private final AtomicReference<RuntimeException> failure = new AtomicReference<>();
    private volatile boolean measuring;
    private volatile boolean ended;
  }

  /**
   * Runs a load, and measures it after the warm-up.
   *
   * @param name the operation's name in the results
   * @param warmUpMillis the minimum warm-up time; the warm-up continues until JIT compilation has
   *     subsided
   * @param syncs returns the cumulative number of log syncs, or a negative number if unknown
   * @param stores the processes whose CPU time is reported; if empty, this process
   */
  static LoadResult run(
      String name,
      int clients,
      long warmUpMillis,
      long millis,
      LongSupplier syncs,
      List<ProcessHandle> stores,
      Operation operation)
      throws InterruptedException {
    Shared shared = new Shared();
    List<Histogram> histograms = new ArrayList<>();
    List<Thread> threads = new ArrayList<>();
    for (int client = 0; client < clients; client++) {
      Histogram histogram = new Histogram(LATENCY_MICROS_MAX, 3);
      SplittableRandom random = new SplittableRandom(client);
      histograms.add(histogram);
      Thread thread = new Thread(() -> work(operation, random, histogram, shared));
      thread.setName("client-" + client);
      thread.start();
      threads.add(thread);
    }
    warmUp(warmUpMillis, shared);
    long syncsBefore = syncs.getAsLong();
    long cpu = cpuNanos(stores);
    long start = System.nanoTime();
    shared.measuring = true;
    Thread.sleep(millis);
    shared.measuring = false;
    double seconds = (System.nanoTime() - start) / 1e9;
    double cpuMicros = (cpuNanos(stores) - cpu) / 1e3;
    long syncsDone = syncs.getAsLong() - syncsBefore;
    shared.ended = true;
    for (Thread thread : threads) {
      thread.join();
    }
    if (shared.failure.get() != null) {
      throw shared.failure.get();
    }
    Histogram all = new Histogram(LATENCY_MICROS_MAX, 3);
    histograms.forEach(all::add);
    long count = Math.max(1, all.getTotalCount());
    return new LoadResult(
        name,
        clients,
        all.getTotalCount() / seconds,
        all.getValueAtPercentile(50),
        all.getValueAtPercentile(99),
        cpuMicros / count,
        syncsBefore < 0 ? -1 : (double) syncsDone / count);
  }

  /**
   * Waits for the requested time, and then for a limited time until the JIT compiler is mostly
   * idle.
   */
  private static void warmUp(long millis, Shared shared) throws InterruptedException {
    Thread.sleep(millis);
    if (millis < POLL_MILLIS) {
      return;
    }
    for (int poll = 0; poll < POLLS_MAX && !shared.ended; poll++) {
      if (JitActivity.isQuietFor(POLL_MILLIS)) {
        return;
      }
    }
  }

  private static void work(
      Operation operation, SplittableRandom random, Histogram histogram, Shared shared) {
    try {
      while (!shared.ended) {
        long start = System.nanoTime();
        operation.run(random);
        long micros = (System.nanoTime() - start) / 1_000;
        if (shared.measuring) {
          histogram.recordValue(Math.min(micros, LATENCY_MICROS_MAX));
        }
      }
    } catch (RuntimeException failure) {
      shared.failure.compareAndSet(null, failure);
      shared.ended = true;
    }
  }

  /** Returns the total CPU time of the processes, or of this process if there are none. */
  static long cpuNanos(List<ProcessHandle> processes) {
    if (!processes.isEmpty()) {
      return processes.stream()
          .mapToLong(process -> process.info().totalCpuDuration().orElseThrow().toNanos())
          .sum();
    }
    return ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean())
        .getProcessCpuTime();
  }
}

package io.arrowraft.bench.olap.scale;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Measures the CPU time of Java threads, which excludes JIT compilation and garbage collection. */
final class CpuTimes {
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  private CpuTimes() {}

  /** Runs a task and returns its CPU time on this thread, in milliseconds. */
  static double ofTask(Runnable task) {
    long before = THREADS.getCurrentThreadCpuTime();
    task.run();
    return (THREADS.getCurrentThreadCpuTime() - before) / 1e6;
  }

  /**
   * Runs a task and returns the CPU time that the named threads used meanwhile, in milliseconds.
   */
  static double ofThreads(Predicate<String> names, Runnable task) {
    Map<Long, Long> before = byThread(names);
    task.run();
    return byThread(names).entrySet().stream()
            .mapToLong(
                each -> Math.max(0, each.getValue() - before.getOrDefault(each.getKey(), 0L)))
            .sum()
        / 1e6;
  }

  private static Map<Long, Long> byThread(Predicate<String> names) {
    Map<Long, Long> nanos = new TreeMap<>();
    for (ThreadInfo thread : THREADS.getThreadInfo(THREADS.getAllThreadIds())) {
      if (thread != null && names.test(thread.getThreadName())) {
        nanos.put(thread.getThreadId(), THREADS.getThreadCpuTime(thread.getThreadId()));
      }
    }
    return nanos;
  }
}

package io.arrowraft.runtime;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;

/**
 * A fault handler that counts a node's task failures in a metric and forwards them to another
 * handler. Thread-safe.
 */
public final class TaskFailures implements FaultHandler {
  private final FaultHandler delegate;
  private final Counter failed;

  public TaskFailures(FaultHandler delegate, MeterRegistry meters) {
    this.delegate = delegate;
    this.failed = counter(meters);
  }

  /** Returns the number of tasks that have failed since the node with this registry started. */
  public static long count(MeterRegistry meters) {
    return (long) counter(meters).count();
  }

  private static Counter counter(MeterRegistry meters) {
    return Counter.builder("arrowraft_runtime_failed_tasks_total")
        .description(
            "Number of tasks that failed with an unexpected exception; each stack trace is logged")
        .register(meters);
  }

  @Override
  public void fatal(String component, Throwable cause) {
    failed.increment();
    delegate.fatal(component, cause);
  }

  @Override
  public void contained(String component, Throwable cause) {
    failed.increment();
    delegate.contained(component, cause);
  }
}

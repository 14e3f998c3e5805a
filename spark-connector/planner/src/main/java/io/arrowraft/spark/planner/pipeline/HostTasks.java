package io.arrowraft.spark.planner.pipeline;

import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;
import io.arrowraft.coprocessor.engine.parallel.ParallelTasks;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs tasks on the calling thread and on the free threads of a host. */
record HostTasks(PipelineRun query) implements ParallelTasks {
  @Override
  public int threads() {
    return query.host.threads();
  }

  @Override
  public void run(int count, Task task) {
    AtomicInteger next = new AtomicInteger();
    Workers.run(
        query.host.executor(),
        Math.min(count, threads()),
        stopped -> {
          WorkMeter meter = query.meter(stopped);
          for (int index = next.getAndIncrement(); index < count; index = next.getAndIncrement()) {
            meter.check();
            task.run(index, meter);
          }
        });
  }
}

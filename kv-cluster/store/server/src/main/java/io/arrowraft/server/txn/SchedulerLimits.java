package io.arrowraft.server.txn;

import io.arrowraft.config.Configuration;
import io.arrowraft.server.flow.FlowLimits;
import io.arrowraft.server.settings.StorageSettings;
import io.arrowraft.server.settings.StoreSettings;
import io.arrowraft.server.settings.ThreadSettings;
import java.util.Objects;

/**
 * Limits of the write scheduler. A command that exceeds them is rejected with {@code ServerIsBusy}.
 *
 * @param pendingCommandsMax maximum number of waiting or running commands
 * @param pendingBytesMax maximum total size of waiting or running commands; a single command may
 *     exceed it when nothing else is pending
 * @param loops number of event loops
 * @param flow the thresholds at which commands are throttled or rejected to protect the engine
 */
public record SchedulerLimits(
    int pendingCommandsMax, long pendingBytesMax, int loops, FlowLimits flow) {
  public SchedulerLimits {
    Objects.requireNonNull(flow, "flow");
    if (pendingCommandsMax < 1 || pendingBytesMax < 1) {
      throw new IllegalArgumentException(
          "Scheduler limits must be positive: pendingCommandsMax="
              + pendingCommandsMax
              + ", pendingBytesMax="
              + pendingBytesMax);
    }
  }

  public SchedulerLimits(int pendingCommandsMax, long pendingBytesMax) {
    this(pendingCommandsMax, pendingBytesMax, 1, FlowLimits.defaults());
  }

  /** Returns the defaults, which do not depend on the machine. */
  public static SchedulerLimits defaults() {
    return from(StoreSettings.fixed());
  }

  public static SchedulerLimits from(Configuration settings) {
    return new SchedulerLimits(
        settings.get(StorageSettings.PENDING_COMMANDS),
        settings.get(StorageSettings.PENDING_BYTES),
        settings.get(ThreadSettings.SCHEDULER_THREADS),
        FlowLimits.from(settings));
  }

  public SchedulerLimits withLoops(int count) {
    return new SchedulerLimits(pendingCommandsMax, pendingBytesMax, count, flow);
  }

  public SchedulerLimits withFlow(FlowLimits other) {
    return new SchedulerLimits(pendingCommandsMax, pendingBytesMax, loops, other);
  }
}

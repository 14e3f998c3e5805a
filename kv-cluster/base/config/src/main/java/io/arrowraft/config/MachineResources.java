package io.arrowraft.config;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/** The memory and processors from which defaults are derived. */
public record MachineResources(long memoryBytes, int processors) {
  /**
   * Fixed resources (8 GiB, 2 processors) for simulations, tests and the example values in
   * configuration templates.
   */
  public static final MachineResources REFERENCE = new MachineResources(8L << 30, 2);

  /**
   * Returns the resources of the current machine. In a container, the JVM reports the cgroup
   * limits.
   */
  public static MachineResources current() {
    return new MachineResources(
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize(),
        Runtime.getRuntime().availableProcessors());
  }

  /**
   * Returns a fraction of a size, rounded down to a multiple of 2 MiB to match the JVM's heap
   * alignment.
   */
  public static long fraction(long bytes, int numerator, int denominator) {
    return (bytes / denominator * numerator + numerator) >> 21 << 21;
  }
}

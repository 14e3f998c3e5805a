package io.arrowraft.config;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The limits of a JVM's heap and direct memory. */
public record JvmSizes(long heapBytes, long directBytes) {
  /**
   * The largest G1 heap region size. The JVM rounds its heap size up to a multiple of the heap
   * region size.
   */
  private static final long HEAP_ALIGNMENT_MAX = 32L << 20;

  private static final Path HUGE_PAGES_MODE =
      Path.of("/sys/kernel/mm/transparent_hugepage/enabled");

  /** Returns the limits of this JVM. Without an explicit limit, direct memory equals the heap. */
  public static JvmSizes current() {
    long heap = option("MaxHeapSize", Runtime.getRuntime().maxMemory());
    return new JvmSizes(heap, option("MaxDirectMemorySize", heap));
  }

  private static long option(String name, long unset) {
    HotSpotDiagnosticMXBean vm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    long value = vm == null ? 0 : Long.parseLong(vm.getVMOption(name).getValue());
    return value > 0 ? value : unset;
  }

  /**
   * Returns the options that start a server's JVM with these limits. Where the kernel offers huge
   * pages, they hold the heap and the compiled code: each request runs through much code once, and
   * otherwise spends a noticeable part of its time on address translation.
   */
  public List<String> options() {
    List<String> options = new ArrayList<>();
    options.add("-Xmx" + (heapBytes >> 20) + "m");
    options.add("-XX:MaxDirectMemorySize=" + (directBytes >> 20) + "m");
    if (offersHugePages()) {
      options.add("-XX:+UseTransparentHugePages");
    }
    return options;
  }

  private static boolean offersHugePages() {
    try {
      return !Files.readString(HUGE_PAGES_MODE).contains("[never]");
    } catch (IOException unsupported) {
      return false;
    }
  }

  /**
   * Returns the configuration with its heap and direct memory sizes replaced by these limits where
   * they differ, so that memory budgets are derived from the JVM's actual limits.
   */
  public Configuration override(Configuration settings, Setting<Long> heap, Setting<Long> direct) {
    Configuration actual = settings;
    long rounding = heapBytes - actual.get(heap);
    if (rounding < 0 || rounding >= HEAP_ALIGNMENT_MAX) {
      actual = actual.withUnchecked(SettingSource.JVM, heap, heapBytes);
    }
    if (actual.get(direct) != directBytes) {
      actual = actual.withUnchecked(SettingSource.JVM, direct, directBytes);
    }
    return actual;
  }
}

package io.arrowraft.bench;

import io.arrowraft.embedded.EmbeddedCluster;
import io.arrowraft.embedded.EmbeddedOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * Runs three stores and a placement driver in a process separate from the load. Prints the
 * cluster's address, then responds to each input line, {@link #HEAP} or {@link #COMPILED}, with a
 * number.
 */
public final class ClusterMain {
  /** Precedes the placement driver's address, which is printed once the cluster is serving. */
  static final String SERVES = "serves at ";

  /** Requests the heap usage in MiB. */
  static final String HEAP = "heap";

  /** Requests the total JIT compilation time in milliseconds. */
  static final String COMPILED = "compiled";

  private ClusterMain() {}

  /**
   * @param args the data directory
   */
  public static void main(String[] args) throws IOException {
    EmbeddedCluster cluster = EmbeddedCluster.start(EmbeddedOptions.defaults(Path.of(args[0])));
    System.out.println(SERVES + cluster.pdAddress());
    BufferedReader requests =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = requests.readLine(); line != null; line = requests.readLine()) {
      System.out.println(line.equals(HEAP) ? heapMib() : JitActivity.millis());
    }
    // Standard input was closed, so the parent has exited or no longer needs the cluster.
    Runtime.getRuntime().halt(0);
  }

  /** Returns the live heap in MiB after a full GC, including in-flight requests. */
  private static long heapMib() {
    System.gc();
    long bytes = 0;
    for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
      if (pool.getType() == MemoryType.HEAP && pool.getCollectionUsage() != null) {
        bytes += pool.getCollectionUsage().getUsed();
      }
    }
    return bytes >> 20;
  }
}

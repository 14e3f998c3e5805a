package io.arrowraft.bench;

import com.sun.management.OperatingSystemMXBean;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.error.RoutingException;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.embedded.EmbeddedCluster;
import io.arrowraft.embedded.EmbeddedOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.region.KeySpace;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Measures the cost of idle regions: the CPU time and memory of three in-process stores, each with
 * a replica of every region, compared with a cluster that has a single region.
 */
public final class IdleRegionsBench {
  private static final int SPLITS_AT_ONCE = 500;
  private static final int STORES = 3;

  /**
   * Time for background work from the splits, mainly compactions, to finish once all regions
   * hibernate.
   */
  private static final int SETTLE_SECONDS = 20;

  private static final Duration SPLIT_TIMEOUT = Duration.ofMinutes(3);
  private static final Duration HIBERNATION_TIMEOUT = Duration.ofMinutes(5);

  /**
   * The number of replicas that may stay awake because they were accessed recently, such as those
   * of the first region.
   */
  private static final long AWAKE_MAX = 10;

  /**
   * @param storesShare the fraction of one core used by the stores' threads, excluding the
   *     placement driver, the JIT compiler and the garbage collector
   */
  private record Cost(double coresShare, double storesShare, long heapBytes, long residentBytes) {}

  private IdleRegionsBench() {}

  /**
   * @param args the number of regions, 10,000 by default, and the seconds to measure, 60 by default
   */
  public static void main(String[] args) throws IOException, InterruptedException {
    int regions = args.length > 0 ? Integer.parseInt(args[0]) : 10_000;
    int seconds = args.length > 1 ? Integer.parseInt(args[1]) : 60;
    Path directory = Files.createTempDirectory("arrowraft-idle");
    try (EmbeddedCluster cluster = EmbeddedCluster.start(EmbeddedOptions.defaults(directory));
        AsyncClient client = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()))) {
      client.await(client.raw().put(Bytes.wrap(new byte[] {1}), Bytes.wrap(new byte[] {1})));
      awaitHibernation(cluster);
      Cost before = measure(Math.max(10, seconds / 3));
      long since = System.nanoTime();
      split(client, regions);
      System.out.printf(
          "created %d regions in %.1f s%n", regions, (System.nanoTime() - since) / 1e9);
      awaitHibernation(cluster);
      Cost after = measure(seconds);
      System.out.println("replicas awake at the end: " + cluster.awakeReplicas());
      print("1 region", before);
      print(regions + " regions", after);
      System.out.printf(
          "per store with %d idle regions: %.2f %% of a core, %.1f KiB of heap per replica%n",
          regions,
          100 * after.storesShare() / STORES,
          (after.heapBytes() - before.heapBytes()) / 1024.0 / STORES / regions);
      cluster.check();
    }
  }

  private static void split(AsyncClient client, int regions) {
    List<Bytes> splitKeys = new ArrayList<>();
    for (int region = 1; region < regions; region++) {
      long splitKey = Long.divideUnsigned(-1L, regions) * region;
      splitKeys.add(Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(splitKey).array()));
      if (splitKeys.size() == SPLITS_AT_ONCE || region == regions - 1) {
        split(client, List.copyOf(splitKeys));
        splitKeys.clear();
      }
    }
  }

  /**
   * Splits with retries, because a busy machine may not report this many new regions within one
   * operation timeout.
   */
  private static void split(AsyncClient client, List<Bytes> splitKeys) {
    long end = System.nanoTime() + SPLIT_TIMEOUT.toNanos();
    while (true) {
      try {
        client.await(client.split(KeySpace.RAW, splitKeys));
        return;
      } catch (RoutingException late) {
        if (System.nanoTime() > end) {
          throw late;
        }
        System.out.println("retrying the split: " + late.getMessage());
      }
    }
  }

  /** Waits until the replicas hibernate, which takes longer on a busy machine. */
  private static void awaitHibernation(EmbeddedCluster cluster) throws InterruptedException {
    long since = System.nanoTime();
    Thread.sleep(SETTLE_SECONDS * 1000L);
    while (cluster.awakeReplicas() > AWAKE_MAX) {
      if (System.nanoTime() - since > HIBERNATION_TIMEOUT.toNanos()) {
        throw new IllegalStateException(
            cluster.awakeReplicas() + " replicas are not hibernating after " + HIBERNATION_TIMEOUT);
      }
      Thread.sleep(1_000);
    }
    System.out.printf(
        "replicas awake: %d, after %.0f s%n",
        cluster.awakeReplicas(), (System.nanoTime() - since) / 1e9);
    Thread.sleep(SETTLE_SECONDS * 1000L);
  }

  private static Cost measure(int seconds) throws InterruptedException, IOException {
    OperatingSystemMXBean process =
        (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    System.gc();
    long heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    long cpu = process.getProcessCpuTime();
    long since = System.nanoTime();
    Map<String, Long> threads = cpuByThread();
    Thread.sleep(seconds * 1000L);
    Map<String, Long> then = cpuByThread();
    printThreads(threads, then, System.nanoTime() - since);
    double stores = (ofStores(then) - ofStores(threads)) / (double) (System.nanoTime() - since);
    double share = (process.getProcessCpuTime() - cpu) / (double) (System.nanoTime() - since);
    return new Cost(share, stores, heap, residentBytes());
  }

  private static Map<String, Long> cpuByThread() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    Map<String, Long> cpu = new TreeMap<>();
    for (long id : threads.getAllThreadIds()) {
      ThreadInfo info = threads.getThreadInfo(id);
      if (info != null) {
        cpu.merge(info.getThreadName(), threads.getThreadCpuTime(id), Long::sum);
      }
    }
    return cpu;
  }

  private static long ofStores(Map<String, Long> cpu) {
    return cpu.entrySet().stream()
        .filter(each -> each.getKey().startsWith("store-"))
        .mapToLong(Map.Entry::getValue)
        .sum();
  }

  private static void printThreads(
      Map<String, Long> before, Map<String, Long> after, long elapsedNanos) {
    after.forEach(
        (name, cpu) -> {
          double percent = 100.0 * (cpu - before.getOrDefault(name, 0L)) / elapsedNanos;
          if (percent >= 0.2) {
            System.out.printf("  %-40s %.1f %%%n", name, percent);
          }
        });
  }

  private static long residentBytes() throws IOException {
    for (String line : Files.readAllLines(Path.of("/proc/self/status"))) {
      if (line.startsWith("VmRSS:")) {
        return Long.parseLong(line.replaceAll("\\D", "")) * 1024;
      }
    }
    return 0;
  }

  private static void print(String what, Cost cost) {
    System.out.printf(
        "%s: %.2f %% of a core for %d stores and their placement driver, heap %d MiB, resident %d"
            + " MiB%n",
        what, 100 * cost.coresShare(), STORES, cost.heapBytes() >> 20, cost.residentBytes() >> 20);
  }
}

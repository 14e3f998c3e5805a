package io.arrowraft.e2e.fault;

import static io.arrowraft.testkit.Waiting.awaitCondition;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.arrowraft.e2e.load.FaultLoad;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs one of three stores on a disk that fills up, stalls or fails. The other stores must keep
 * serving, no data may be lost, and the affected store must report the cause before it exits.
 */
@Tag("nightly")
class DiskFaultLongIT {
  private static final int DISK_MIB = 512;
  private static final Duration STALL = Duration.ofSeconds(10);
  private static final Duration FULL = Duration.ofSeconds(30);

  /** Time for the store's regions to elect new leaders and for its pending requests to time out. */
  private static final Duration WITHOUT_STORE_TIMEOUT = Duration.ofSeconds(30);

  /**
   * Longest allowed pause of a transaction whose requests hang at the faulty store. The client
   * switches to another store after five seconds per request; retrying the same store would take
   * twenty seconds.
   */
  private static final Duration GAP_MAX = Duration.ofSeconds(15);

  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  @TempDir private Path data;

  /** A fault that is injected into the store's disk. */
  private interface Fault {
    void inject(ServerNode store, LoopDisk disk, FaultLoad load) throws Exception;
  }

  @Test
  void writesContinueWhileOneDiskStalls() throws Exception {
    withStoreOn(
        disk(DISK_MIB),
        "stall",
        (store, disk, load) -> {
          disk.freeze();
          try {
            FaultSession.repeatFor(STALL, () -> {});
            FaultSession.awaitProgress(load, "writes while a disk stalls", WITHOUT_STORE_TIMEOUT);
          } finally {
            // A process that is blocked on a frozen file system cannot even be killed.
            disk.thaw();
          }
          FaultSession.awaitProgress(load, "writes after a stall", TIMEOUT);
        });
  }

  @Test
  void storeExitsOnFailedSyncWhileOthersContinue() throws Exception {
    withStoreOn(
        disk(DISK_MIB / 2),
        "failing-sync",
        (store, disk, load) -> {
          disk.exhaust();
          awaitCondition("the store to exit", TIMEOUT, () -> running(store));
          assertThat(store.output()).contains("disk");
          FaultSession.awaitProgress(load, "writes without the store", TIMEOUT);
        });
  }

  /**
   * New data is rejected before the disk is full, so the store may survive on its reserved space.
   * If it exits, it must report the reason.
   */
  @Test
  void writesContinueWhileDiskIsFullAndStoreRecoversWhenSpaceIsFreed() throws Exception {
    withStoreOn(
        disk(DISK_MIB),
        "disk-full",
        (store, disk, load) -> {
          disk.fill();
          FaultSession.awaitProgress(load, "writes while a disk is full", WITHOUT_STORE_TIMEOUT);
          FaultSession.repeatFor(FULL, () -> {});
          FaultSession.awaitProgress(load, "writes to a full disk's peers", WITHOUT_STORE_TIMEOUT);
          assertThat(load.longestGaps())
              .allSatisfy(
                  (worker, gap) ->
                      assertThat(gap)
                          .as("%s finds the new leader of its region in time", worker)
                          .isLessThan(GAP_MAX));
          if (!store.isAlive()) {
            assertThat(store.output()).contains("disk");
          }
          System.out.println(
              "disk-full: the store " + (store.isAlive() ? "kept running" : "stopped"));
          disk.empty();
          if (!store.isAlive()) {
            store.start().awaitReady();
          }
          FaultSession.awaitProgress(load, "writes with the store", TIMEOUT);
        });
  }

  private static Optional<String> running(ServerNode store) {
    return store.isAlive()
        ? Optional.of("still running, with output: " + store.output())
        : Optional.empty();
  }

  private LoopDisk disk(int backingMib) {
    try {
      return LoopDisk.open(data.resolve("loop"), DISK_MIB, backingMib);
    } catch (HostCommands.DeniedException denied) {
      assumeTrue(
          false,
          "NOTICE: disk faults are not tested, because this machine does not permit mounts or loop"
              + " devices: "
              + denied.getMessage());
      throw denied;
    }
  }

  private void withStoreOn(LoopDisk disk, String name, Fault fault) throws Exception {
    FaultCluster.Options options =
        FaultCluster.Options.of(Optional.empty(), 3).withStoreArguments("--reserve-space=16");
    try (disk;
        FaultSession session = FaultSession.of(FaultCluster.start(data, 2, options, disk.path()))) {
      ServerNode store = session.cluster().stores().get(2);
      session.runWithFault(
          new FaultLoad.WorkerCounts(name, 2, 2, 4),
          load -> fault.inject(store, disk, load),
          store::isAlive);
    }
  }
}

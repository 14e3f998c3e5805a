package io.arrowraft.cli.process;

import io.arrowraft.storage.rocks.DataDirectory;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The data directories and ports of a local cluster's processes.
 *
 * @param data the root of the data directories
 * @param stores the number of stores
 * @param placementDrivers the number of placement driver members, or 0 to use the number recorded
 *     in the data directory
 * @param ports the ports to listen on
 */
public record ClusterLayout(Path data, int stores, int placementDrivers, LocalPorts ports) {
  /** The default data directory, relative to the working directory. */
  public static final String DEFAULT_DATA_DIR = "arrowraft-data";

  private static final String HOST = "127.0.0.1";
  private static final int PORT_MAX = 65_535;
  private static final Set<Integer> PD_COUNTS = new TreeSet<>(List.of(0, 1, 3, 5));

  public ClusterLayout {
    if (stores < 1 || stores > 16) {
      throw new IllegalArgumentException(
          "--stores must be between 1 and 16, but is " + stores + ".");
    }
    if (!PD_COUNTS.contains(placementDrivers)) {
      throw new IllegalArgumentException(
          "--pd must be 1, 3 or 5, but is " + placementDrivers + ".");
    }
    int lastPdPort = ports.pd() + Math.max(1, placementDrivers) - 1;
    int lastStorePort = ports.store() + stores - 1;
    int lastStatusPort = ports.status() + stores - 1;
    requirePort("--pd-port", ports.pd());
    requirePort("--pd-port plus the number of placement drivers", lastPdPort);
    requirePort("--store-port", ports.store());
    requirePort("--store-port plus the number of stores", lastStorePort);
    requirePort("--status-port", ports.status());
    requirePort("--status-port plus the number of stores", lastStatusPort);
    requireDisjoint(
        "--pd-port", ports.pd(), lastPdPort, "store ports", ports.store(), lastStorePort);
    requireDisjoint(
        "--pd-port", ports.pd(), lastPdPort, "status ports", ports.status(), lastStatusPort);
    requireDisjoint(
        "--status-port",
        ports.status(),
        lastStatusPort,
        "store ports",
        ports.store(),
        lastStorePort);
  }

  public String pdAddress(int member) {
    return HOST + ":" + pdPort(member);
  }

  public int pdPort(int member) {
    return ports.pd() + member - 1;
  }

  public String storeAddress(int store) {
    return HOST + ":" + (ports.store() + store - 1);
  }

  public String statusAddress(int store) {
    return HOST + ":" + (ports.status() + store - 1);
  }

  /** Returns a member's name in the placement driver group. */
  public String pdName(int member) {
    return "pd-" + member;
  }

  public Path pdData(int member) {
    return data.resolve(member == 1 ? "pd" : pdName(member));
  }

  /**
   * Returns a store's display name. It uses the id assigned by the placement driver, as {@code
   * store list} and {@code store drain} do. Directories are created before an id is assigned, so
   * until then the store is named by its directory.
   */
  public String storeName(int store) {
    return DataDirectory.ownerOf(storeData(store))
        .map(owner -> "store " + Long.toUnsignedString(owner.nodeId()))
        .orElse("the store in " + storeData(store));
  }

  public Path storeData(int store) {
    return data.resolve("store-" + store);
  }

  private static void requireDisjoint(
      String option, int first, int last, String others, int othersFirst, int othersLast) {
    if (first <= othersLast && last >= othersFirst) {
      throw new IllegalArgumentException(
          "%s %d conflicts with the %s %d to %d. Choose different ports."
              .formatted(option, first, others, othersFirst, othersLast));
    }
  }

  private static void requirePort(String what, int port) {
    if (port < 1 || port > PORT_MAX) {
      throw new IllegalArgumentException(
          what + " must be between 1 and " + PORT_MAX + ", but is " + port + ".");
    }
  }
}

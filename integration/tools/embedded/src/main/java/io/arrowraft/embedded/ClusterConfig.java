package io.arrowraft.embedded;

import io.arrowraft.config.Configuration;
import io.arrowraft.config.MachineResources;
import io.arrowraft.config.Quantities;
import io.arrowraft.config.Setting;
import io.arrowraft.config.SettingCatalog;
import io.arrowraft.config.SettingSource;
import io.arrowraft.config.TlsSettings;
import io.arrowraft.pd.settings.ClusterSettings;
import io.arrowraft.pd.settings.PdSettings;
import io.arrowraft.server.settings.MemorySettings;
import io.arrowraft.server.settings.RaftSettings;
import io.arrowraft.server.settings.ServerSettings;
import io.arrowraft.server.settings.StorageSettings;
import io.arrowraft.server.settings.StoreSettings;
import io.arrowraft.server.settings.ThreadSettings;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The settings of a cluster that runs on one machine, embedded or started by {@code up}. One file
 * configures all its nodes: each key applies to the kinds of server that declare it.
 *
 * @param store the settings of each store
 * @param pd the settings of each member of the placement driver
 */
public record ClusterConfig(Configuration store, Configuration pd) {
  /** All settings of stores and of the placement driver. */
  public static final SettingCatalog CATALOG =
      StoreSettings.CATALOG.union("a store or the placement driver", PdSettings.CATALOG);

  /** Default memory of an embedded store, and of a store on a machine with up to 8 GiB. */
  private static final long SMALL_STORE_BYTES = 1L << 30;

  private static final long STORE_BYTES_MIN = 384L << 20;

  /**
   * Settings that a local cluster assigns to its nodes itself, and that users therefore cannot set.
   */
  private static final List<Setting<?>> ASSIGNED =
      List.of(
          ServerSettings.ADDRESS,
          ServerSettings.ADVERTISE_HOST,
          ServerSettings.STATUS_ADDRESS,
          ServerSettings.LABELS,
          ServerSettings.PD_ENDPOINTS,
          ServerSettings.CA_PATH,
          StorageSettings.DATA_DIR,
          PdSettings.NAME,
          PdSettings.DATA_DIR,
          PdSettings.HOST,
          PdSettings.PORT,
          PdSettings.ADVERTISE_HOST,
          PdSettings.INITIAL_CLUSTER,
          PdSettings.JOIN,
          PdSettings.CA_PATH,
          TlsSettings.CERT_PATH,
          TlsSettings.KEY_PATH,
          TlsSettings.ALLOWED_NAMES,
          TlsSettings.MEMBER_NAMES,
          TlsSettings.ADMINISTRATOR_NAMES,
          TlsSettings.MONITOR_NAMES,
          TlsSettings.CERT_OPTIONAL,
          TlsSettings.INSECURE);

  /**
   * Returns a configuration that divides a machine's memory and processors among the nodes.
   *
   * @param memoryBytes total memory of all nodes; if empty, each store gets an eighth of the
   *     machine's memory or 1 GiB, whichever is more, as far as three quarters of it suffice for
   *     all nodes. The rest remains for an SQL server, Spark and the page cache
   * @throws IllegalArgumentException if the nodes do not fit into {@code memoryBytes}
   */
  public static ClusterConfig sharing(
      MachineResources machine, int stores, int placementDrivers, OptionalLong memoryBytes) {
    long eighth = MachineResources.fraction(machine.memoryBytes(), 1, 8);
    return divide(
        machine, stores, placementDrivers, memoryBytes, Math.max(SMALL_STORE_BYTES, eighth));
  }

  /** Returns a configuration for stores in an application's JVM. Each gets at most 1 GiB. */
  static ClusterConfig embedded(MachineResources machine, int stores, int placementDrivers) {
    return divide(machine, stores, placementDrivers, OptionalLong.empty(), SMALL_STORE_BYTES);
  }

  private static ClusterConfig divide(
      MachineResources machine,
      int stores,
      int placementDrivers,
      OptionalLong memoryBytes,
      long defaultStoreBytes) {
    long pdBytes = placementDrivers * PdSettings.SMALL_MEMORY_BYTES;
    long total = memoryBytes.orElse(MachineResources.fraction(machine.memoryBytes(), 3, 4));
    long storeBytes = MachineResources.fraction(Math.max(0, total - pdBytes), 1, stores);
    if (memoryBytes.isEmpty()) {
      storeBytes = Math.max(STORE_BYTES_MIN, Math.min(defaultStoreBytes, storeBytes));
    } else if (storeBytes < STORE_BYTES_MIN || total > machine.memoryBytes()) {
      throw new IllegalArgumentException(
          "The cluster cannot use %s: its nodes need at least %s, and this machine has %s."
              .formatted(
                  Quantities.formatSize(total),
                  Quantities.formatSize(pdBytes + stores * STORE_BYTES_MIN),
                  mebibytes(machine.memoryBytes())));
    }
    return new ClusterConfig(
        StoreSettings.CATALOG
            .defaults(machine)
            .with(SettingSource.LOCAL_CLUSTER, MemorySettings.LIMIT, storeBytes)
            .with(
                SettingSource.LOCAL_CLUSTER,
                ThreadSettings.CPU_COUNT,
                Math.max(1, machine.processors() / stores)),
        PdSettings.CATALOG
            .defaults(machine)
            .with(
                SettingSource.LOCAL_CLUSTER,
                PdSettings.MEMORY_LIMIT,
                PdSettings.SMALL_MEMORY_BYTES));
  }

  /** Returns the settings that a user can set for a local cluster. */
  public static List<Setting<?>> configurable() {
    return CATALOG.settings().stream().filter(setting -> !ASSIGNED.contains(setting)).toList();
  }

  /**
   * Adds values from a source.
   *
   * @throws IllegalArgumentException for an unknown key, an invalid value, or a setting that the
   *     cluster assigns itself
   */
  public ClusterConfig with(SettingSource source, Map<String, String> values) {
    for (String key : new TreeMap<>(values).keySet()) {
      if (ASSIGNED.contains(CATALOG.require(key))) {
        throw new IllegalArgumentException(
            key
                + " cannot be set for a local cluster, which assigns names, addresses, directories,"
                + " labels and certificates to its nodes. Remove it and use the cluster's"
                + " options.");
      }
    }
    return new ClusterConfig(withOwn(store, source, values), withOwn(pd, source, values));
  }

  /**
   * Validates the store and placement driver settings, and checks that the configured memory of all
   * processes fits into the machine.
   *
   * @throws IllegalArgumentException with the reason and the remedy
   */
  public ClusterConfig validate(int stores, int placementDrivers) {
    store.validate();
    pd.validate();
    if (store
            .get(RaftSettings.STORE_HEARTBEAT)
            .compareTo(pd.get(ClusterSettings.STORE_DISCONNECT_TIME))
        >= 0) {
      throw new IllegalArgumentException(
          "%s must be less than %s. Change one of them."
              .formatted(
                  store.describe(RaftSettings.STORE_HEARTBEAT),
                  pd.describe(ClusterSettings.STORE_DISCONNECT_TIME)));
    }
    long storeBytes =
        store.get(MemorySettings.HEAP)
            + store.get(MemorySettings.DIRECT)
            + store.get(MemorySettings.BLOCK_CACHE);
    long pdBytes =
        pd.get(PdSettings.HEAP) + pd.get(PdSettings.DIRECT) + pd.get(PdSettings.BLOCK_CACHE);
    boolean enlarged = storeBytes > STORE_BYTES_MIN || pdBytes > PdSettings.SMALL_MEMORY_BYTES;
    long total = stores * storeBytes + placementDrivers * pdBytes;
    if (enlarged && total > store.machine().memoryBytes()) {
      throw new IllegalArgumentException(
          "%d stores of %s each and the placement driver need %s, but this machine has %s."
                  .formatted(
                      stores,
                      mebibytes(storeBytes),
                      mebibytes(total),
                      mebibytes(store.machine().memoryBytes()))
              + " Memory settings apply to each process; reduce them.");
    }
    return this;
  }

  /** Returns the store and placement driver settings as one configuration, for display. */
  public Configuration combined() {
    Configuration all = CATALOG.defaults(store.machine());
    for (SettingSource source :
        List.of(SettingSource.LOCAL_CLUSTER, SettingSource.FILE, SettingSource.COMMAND_LINE)) {
      all = all.with(source, pd.values(source)).with(source, store.values(source));
    }
    return all;
  }

  private static Configuration withOwn(
      Configuration settings, SettingSource source, Map<String, String> values) {
    Map<String, String> own = new TreeMap<>(values);
    own.keySet().removeIf(key -> settings.catalog().find(key).isEmpty());
    return settings.with(source, own);
  }

  private static String mebibytes(long bytes) {
    return Quantities.formatSize(bytes >> 20 << 20);
  }
}

package io.arrowraft.server.settings;

import io.arrowraft.config.Configuration;
import io.arrowraft.config.JvmSizes;
import io.arrowraft.config.MachineResources;
import io.arrowraft.config.SettingCatalog;
import io.arrowraft.config.SettingSource;
import io.arrowraft.config.TlsSettings;

/** The catalog of a store's settings. */
public final class StoreSettings {
  public static final SettingCatalog CATALOG =
      SettingCatalog.of(
          "a store",
          ServerSettings.class,
          TlsSettings.class,
          MemorySettings.class,
          ThreadSettings.class,
          StorageSettings.class,
          RaftSettings.class);

  /**
   * Machine-independent settings. They use two Raft threads and two apply threads, so that regions
   * on different threads interact even on a small machine.
   */
  private static final Configuration FIXED =
      CATALOG
          .defaults(MachineResources.REFERENCE)
          .with(SettingSource.LOCAL_CLUSTER, ThreadSettings.RAFT_THREADS, 2)
          .with(SettingSource.LOCAL_CLUSTER, ThreadSettings.APPLY_THREADS, 2)
          .with(SettingSource.LOCAL_CLUSTER, ThreadSettings.BACKGROUND_NICE, 0)
          .with(SettingSource.LOCAL_CLUSTER, StorageSettings.RESERVE_SPACE, 0L)
          .with(SettingSource.LOCAL_CLUSTER, ServerSettings.ADDRESS, "127.0.0.1:0")
          .with(SettingSource.LOCAL_CLUSTER, ServerSettings.STATUS_ADDRESS, "");

  private StoreSettings() {}

  /**
   * Returns settings that are the same on every machine, for simulations, tests and benchmarks. The
   * store listens on a free port, has no status address and reserves no disk space.
   */
  public static Configuration fixed() {
    return FIXED;
  }

  /** Returns the heap and direct memory limits for a store's JVM. */
  public static JvmSizes jvmSizes(Configuration settings) {
    return new JvmSizes(settings.get(MemorySettings.HEAP), settings.get(MemorySettings.DIRECT));
  }

  /** Returns the settings with the heap and direct memory sizes of the running JVM. */
  public static Configuration inJvm(Configuration settings, JvmSizes actual) {
    return actual.override(settings, MemorySettings.HEAP, MemorySettings.DIRECT);
  }
}

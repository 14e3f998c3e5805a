package io.arrowraft.cli;

import io.arrowraft.cli.process.ProcessMeters;
import io.arrowraft.cli.store.BackupGauges;
import io.arrowraft.dashboard.main.DashboardExtension;
import io.arrowraft.hosted.HostedServices;
import io.arrowraft.pd.main.PdProcess;
import io.arrowraft.pd.settings.PdConfig;
import io.arrowraft.runtime.FaultHandler;
import io.arrowraft.server.main.StoreProcess;
import io.arrowraft.server.settings.MemorySettings;
import io.arrowraft.server.settings.ServerSettings;
import io.arrowraft.server.settings.StoreSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A placement driver and one store in the test's process. Each exports the same metrics as a
 * standalone process.
 */
public final class OneStoreCluster implements AutoCloseable {
  private static final String HOST = "127.0.0.1";

  private final AtomicReference<Throwable> fault = new AtomicReference<>();

  private final PdProcess pd;
  private final Path directory;
  private StoreProcess store;

  public OneStoreCluster(Path directory) {
    this.directory = directory;
    pd =
        PdProcess.start(
            directory.resolve("pd"),
            PdConfig.defaults(HOST, 0).withReplicas(1),
            (component, cause) -> fault.compareAndSet(null, cause),
            ProcessMeters.prometheus());

    startStore();
  }

  /** Starts the store, also after {@link #stopStore}. */
  public void startStore() {
    store =
        startStore(directory, pd.address(), (component, cause) -> fault.compareAndSet(null, cause));
  }

  static StoreProcess startStore(Path directory, String pdAddress, FaultHandler faults) {
    return StoreProcess.start(
        directory.resolve("store"),
        StoreSettings.fixed()
            .with(ServerSettings.STATUS_ADDRESS, HOST + ":0")
            .with(ServerSettings.PD_ENDPOINTS, List.of(pdAddress))
            .with(MemorySettings.BLOCK_CACHE, 16L << 20),
        faults,
        ProcessMeters.prometheus(),
        level -> {},
        new HostedServices(List.of(BackupGauges::install)));
  }

  /** Serves the dashboard from the placement driver, as a standalone process does. */
  public OneStoreCluster withDashboard() {
    pd.extend(DashboardExtension::new);
    return this;
  }

  public String pdAddress() {
    return pd.address();
  }

  String storeAddress() {
    return store.node().address();
  }

  public String storeStatusAddress() {
    return store.statusAddress();
  }

  public void stopPd() {
    pd.close();
  }

  public void stopStore() {
    store.close();
  }

  @Override
  public void close() {
    store.close();
    pd.close();

    if (fault.get() != null) {
      throw new IllegalStateException("A node reported a fatal error", fault.get());
    }
  }
}

package io.arrowraft.embedded.fuzz;

import io.arrowraft.pd.main.PdProcess;
import io.arrowraft.pd.settings.PdConfig;
import io.arrowraft.rpc.http.Telemetry;
import io.arrowraft.runtime.FaultHandler;
import io.arrowraft.runtime.threads.OpenResources;
import io.arrowraft.server.main.StoreProcess;
import io.arrowraft.server.settings.MemorySettings;
import io.arrowraft.server.settings.ServerSettings;
import io.arrowraft.server.settings.StoreSettings;
import io.arrowraft.server.settings.ThreadSettings;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The nodes under attack, wired as in a process each, which tell what they could not handle. */
final class FuzzedCluster implements AutoCloseable {
  private static final String HOST = "127.0.0.1";
  private static final int STORES = 3;

  private final OpenResources opened = new OpenResources();
  private final List<StoreProcess> stores = new ArrayList<>();
  private final Collection<String> stopped = new ConcurrentLinkedQueue<>();
  private final Collection<String> contained = new ConcurrentLinkedQueue<>();
  private final PdProcess pd;

  /** Starts on new or used directories, and waits until all nodes serve. */
  FuzzedCluster(Path directory) {

    try {
      pd =
          opened.add(
              PdProcess.start(
                  directory.resolve("pd"),
                  PdConfig.defaults(HOST, 0),
                  faults("pd"),
                  Telemetry.unexposed(new SimpleMeterRegistry())));
      for (int i = 1; i <= STORES; i++) {

        stores.add(
            opened.add(
                StoreProcess.start(
                    directory.resolve("store-" + i),
                    StoreSettings.fixed()
                        .with(ThreadSettings.RAFT_THREADS, 1)
                        .with(ThreadSettings.APPLY_THREADS, 1)
                        .with(ServerSettings.STATUS_ADDRESS, HOST + ":0")
                        .with(ServerSettings.PD_ENDPOINTS, List.of(pd.address()))
                        .with(MemorySettings.BLOCK_CACHE, 32L << 20),
                    faults("store-" + i),
                    Telemetry.unexposed(new SimpleMeterRegistry()))));
      }
    } catch (RuntimeException failure) {
      opened.close();
      throw failure;
    }
  }

  private FaultHandler faults(String node) {
    return new FaultHandler() {
      @Override
      public void fatal(String component, Throwable cause) {
        stopped.add(node + ": " + component + ": " + FuzzLog.shortTrace(cause));
      }

      @Override
      public void contained(String component, Throwable cause) {
        contained.add(node + ": " + component + ": " + FuzzLog.shortTrace(cause));
      }
    };
  }

  String pdAddress() {
    return pd.address();
  }

  /** Where services may be: of all nodes. */
  List<String> addresses() {
    List<String> addresses = new ArrayList<>();
    addresses.add(pd.address());
    stores.forEach(store -> addresses.add(store.node().address()));
    return addresses;
  }

  /** Where routes over HTTP are. */
  List<String> httpAddresses() {
    List<String> addresses = new ArrayList<>();
    addresses.add(pd.address());
    stores.forEach(store -> addresses.add(store.statusAddress()));
    return addresses;
  }

  /** Nodes that have met a fault after which their processes would have ended. */
  Collection<String> stopped() {
    return stopped;
  }

  /** Failures that ended what they were met in: none of them should have come so far. */
  Collection<String> contained() {
    return contained;
  }

  @Override
  public void close() {
    opened.close();
  }
}

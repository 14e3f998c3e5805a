package io.arrowraft.embedded.fuzz;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.Bytes;
import io.arrowraft.pd.main.PdProcess;
import io.arrowraft.pd.settings.PdConfig;
import io.arrowraft.proto.metapb.PeerRole;
import io.arrowraft.rpc.http.Telemetry;
import io.arrowraft.runtime.FaultHandler;
import io.arrowraft.runtime.rpc.ClusterIdentity;
import io.arrowraft.runtime.threads.OpenResources;
import io.arrowraft.server.main.StoreProcess;
import io.arrowraft.server.settings.MemorySettings;
import io.arrowraft.server.settings.ServerSettings;
import io.arrowraft.server.settings.StoreSettings;
import io.arrowraft.server.settings.ThreadSettings;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;

/**
 * The cluster under test. Each node is wired as a standalone process and reports its unhandled
 * errors.
 */
final class FuzzedCluster implements AutoCloseable {
  private static final String HOST = "127.0.0.1";
  private static final int STORES = 3;

  private final OpenResources opened = new OpenResources();
  private final List<StoreProcess> stores = new ArrayList<>();
  private final Queue<String> faults = new ConcurrentLinkedQueue<>();
  private final PdProcess pd;
  private final PdProcess spare;

  /** Starts the cluster in a new or existing directory, and waits until all nodes are serving. */
  FuzzedCluster(Path directory) {

    try {
      pd = startPd(directory, "pd");
      spare = startPd(directory, "spare");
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

  private PdProcess startPd(Path directory, String name) {
    return opened.add(
        PdProcess.start(
            directory.resolve(name),
            PdConfig.defaults(HOST, 0),
            faults(name),
            Telemetry.unexposed(new SimpleMeterRegistry())));
  }

  private static String trace(Throwable failure) {
    StringWriter text = new StringWriter();
    failure.printStackTrace(new PrintWriter(text));
    return text.toString().lines().limit(20).collect(Collectors.joining("\n"));
  }

  private FaultHandler faults(String node) {
    return new FaultHandler() {
      @Override
      public void fatal(String component, Throwable cause) {
        faults.add(node + " would stop: " + component + ": " + trace(cause));
      }

      @Override
      public void contained(String component, Throwable cause) {
        faults.add(node + ": " + component + ": " + trace(cause));
      }
    };
  }

  String pdAddress() {
    return pd.address();
  }

  /**
   * A second placement driver, without real stores, for requests that change topology or settings.
   */
  PdProcess spare() {
    return spare;
  }

  long clusterId() {
    return pd.clusterId();
  }

  /**
   * Returns the cluster identity that the node at {@code address} requires in requests from other
   * nodes.
   */
  ClusterIdentity identityAt(String address) {
    return ClusterIdentity.of((address.equals(spare.address()) ? spare : pd).clusterId());
  }

  String storeAddress(long id) {
    return stores.stream()
        .map(StoreProcess::node)
        .filter(node -> node.storeId() == id)
        .findFirst()
        .orElseThrow()
        .address();
  }

  String statusAddress() {
    return stores.get(0).statusAddress();
  }

  /** Waits until the first region has a voter on every store. */
  void awaitReplicas(AsyncClient client) {
    Fuzzer.retrying("the replicas of the first region")
        .until(
            () -> client.await(client.placement().region(Bytes.EMPTY)).orElseThrow().peers(),
            peers ->
                peers.stream().filter(peer -> peer.getRole() == PeerRole.Voter).count() >= STORES);
  }

  /** Removes and returns the faults that the nodes have reported. The nodes keep running. */
  List<String> takeFaults() {
    List<String> taken = new ArrayList<>();
    for (String each = faults.poll(); each != null; each = faults.poll()) {
      taken.add(each);
    }
    return taken;
  }

  @Override
  public void close() {
    opened.close();
  }
}

package io.arrowraft.pd.main;

import io.arrowraft.pd.http.ClusterRecords;
import io.arrowraft.pd.http.ClusterStatus;
import io.arrowraft.rpc.http.HttpHandler;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.security.SecurityOptions;
import io.micrometer.core.instrument.MeterRegistry;

/**
 * A component that runs inside a placement driver process and serves the paths below {@code
 * /dashboard}. It may use modules on which the placement driver must not depend, such as the
 * client. Requests reach the leader's extension, or the local one if there is no leader.
 */
public interface PdExtension extends HttpHandler, AutoCloseable {
  /**
   * The services that a member provides to its extension.
   *
   * @param address the member's advertised {@code host:port}
   * @param rpc sends requests as a member of the cluster
   */
  record Host(
      String address,
      SecurityOptions security,
      RpcClient rpc,
      ClusterStatus.Reader status,
      ClusterRecords records,
      MeterRegistry meters) {}

  /** Starts an extension. It is called on a background thread once the member is serving. */
  @FunctionalInterface
  interface Factory {
    PdExtension start(Host host);
  }

  /** Stops the extension. Must not wait for the cluster. */
  @Override
  void close();
}

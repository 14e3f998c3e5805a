package io.arrowraft.client;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.error.RoutingException;
import io.arrowraft.client.options.ClientOptions;
import io.micrometer.core.instrument.MeterRegistry;

/** Connects to a cluster. */
public final class Arrowraft {
  private Arrowraft() {}

  /**
   * Connects with the default options.
   *
   * @param pdAddresses comma-separated {@code host:port} addresses of one or more members of the
   *     placement driver
   * @throws RoutingException if no member responds
   */
  public static Database connect(String pdAddresses) {
    return connect(ClientOptions.of(pdAddresses));
  }

  /**
   * Connects with the given addresses, timeouts and TLS settings.
   *
   * @throws RoutingException if no member of the placement driver responds
   */
  public static Database connect(ClientOptions options) {
    return new Database(AsyncClient.connect(options));
  }

  /** Same as {@link #connect(ClientOptions)}, and reports the client's metrics to a registry. */
  public static Database connect(ClientOptions options, MeterRegistry meters) {
    return new Database(AsyncClient.connect(options, meters));
  }
}

package io.arrowraft.client.options;

import io.arrowraft.runtime.Priority;
import io.arrowraft.runtime.rpc.AddressMapping;
import io.arrowraft.runtime.security.SecurityOptions;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Configuration of a client.
 *
 * @param pdAddresses {@code host:port} of one or more members of the placement driver
 * @param lostResponses how to handle a raw write whose response was lost
 * @param reads which replicas serve reads
 * @param zone the client's zone, as in the stores' label {@code zone}; empty by default. Scans
 *     prefer the replicas in this zone, and so do stale reads and {@link ReadPreference#NEAREST}
 * @param batchedCommands whether requests to the same store share a stream (TiKV's BatchCommands);
 *     if false, each request is a unary call
 * @param priority priority of this client's requests at a store, relative to other clients. Use low
 *     for a long job that runs alongside an application, and high for a few latency-sensitive
 *     requests
 * @param waitsForBusyStores whether every operation waits for busy stores up to {@link
 *     Timeouts#stall}, which suits batch applications; bulk loads, imports and distributed
 *     transactions always do
 * @param applicationName the caller under which the stores list this client's queries and slow
 *     requests; at most 200 characters, and empty by default
 * @param security security settings for all connections
 * @param addressMapping for a cluster behind NAT, maps each advertised {@code host:port} to the
 *     {@code host:port} to connect to, or a host to a host for all ports
 */
@RecordBuilder
public record ClientOptions(
    List<String> pdAddresses,
    Timeouts timeouts,
    LockTimes locks,
    Limits limits,
    CommitModes commits,
    LostResponsePolicy lostResponses,
    ReadPreference reads,
    String zone,
    boolean batchedCommands,
    Priority priority,
    boolean waitsForBusyStores,
    String applicationName,
    SecurityOptions security,
    Map<String, String> addressMapping)
    implements ClientOptionsBuilder.With {
  private static final int APPLICATION_NAME_MAX = 200;

  /** Validates the components. */
  public ClientOptions {
    pdAddresses = List.copyOf(pdAddresses);
    if (pdAddresses.isEmpty()) {
      throw new IllegalArgumentException("pdAddresses must contain at least one address");
    }
    for (String address : pdAddresses) {
      checkAddress(address);
    }
    if (applicationName.length() > APPLICATION_NAME_MAX) {
      throw new IllegalArgumentException(
          "applicationName has %d characters, and the limit is %d"
              .formatted(applicationName.length(), APPLICATION_NAME_MAX));
    }
    Objects.requireNonNull(timeouts, "timeouts");
    Objects.requireNonNull(locks, "locks");
    Objects.requireNonNull(limits, "limits");
    Objects.requireNonNull(commits, "commits");
    Objects.requireNonNull(lostResponses, "lostResponses");
    Objects.requireNonNull(reads, "reads");
    Objects.requireNonNull(zone, "zone");
    Objects.requireNonNull(priority, "priority");
    Objects.requireNonNull(security, "security");
    addressMapping = new AddressMapping(addressMapping).entries();
  }

  /**
   * Returns the default options for a cluster.
   *
   * @param pdAddresses comma-separated {@code host:port} addresses of the placement driver
   */
  public static ClientOptions of(String pdAddresses) {
    return new ClientOptions(
        List.of(pdAddresses.trim().split("\\s*,\\s*")),
        Timeouts.defaults(),
        LockTimes.defaults(),
        Limits.defaults(),
        CommitModes.twoPhase(),
        LostResponsePolicy.SURFACE,
        ReadPreference.LEADER,
        "",
        true,
        Priority.NORMAL,
        false,
        "",
        SecurityOptions.none(),
        Map.of());
  }

  private static void checkAddress(String address) {
    int colon = address.lastIndexOf(':');
    boolean valid = colon > 0 && colon < address.length() - 1;
    if (valid) {
      try {
        int port = Integer.parseInt(address.substring(colon + 1));
        valid = port > 0 && port < 65536;
      } catch (NumberFormatException notANumber) {
        valid = false;
      }
    }
    if (!valid) {
      throw new IllegalArgumentException(
          "Invalid placement driver address \"" + address + "\": expected host:port");
    }
  }
}

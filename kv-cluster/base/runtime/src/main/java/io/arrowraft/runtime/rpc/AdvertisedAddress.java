package io.arrowraft.runtime.rpc;

import java.util.regex.Pattern;

/** Validates and builds a server's advertised address, which may differ from its listen address. */
public final class AdvertisedAddress {
  /** Matches the common spellings of the wildcard address. */
  private static final Pattern WILDCARD = Pattern.compile("|0\\.0\\.0\\.0|\\[?(::|0(:0){7})]?|\\*");

  private AdvertisedAddress() {}

  /**
   * Checks that the advertised host is a valid host name or address and not a wildcard.
   *
   * @param host the listen host
   * @param advertisedHost the advertised host; if empty, {@code host} is advertised
   */
  public static void require(String host, String advertisedHost) {
    String advertised = advertisedHost.isEmpty() ? host : advertisedHost;
    if (WILDCARD.matcher(advertised).matches()) {
      throw new IllegalArgumentException(
          "Cannot advertise the wildcard address '"
              + advertised
              + "'. Set --advertise-host to the host name or address at which other nodes and"
              + " clients can reach this server.");
    }
    if (!RpcAddress.isHost(advertised.replaceAll("^\\[(.*)]$", "$1"))) {
      throw new IllegalArgumentException(
          "Cannot advertise '"
              + advertised
              + "' because it is not a valid host name or address. Check --advertise-host.");
    }
  }

  /**
   * Returns the {@code host:port} to advertise.
   *
   * @param bound the {@code host:port} on which the server listens; empty if the endpoint is
   *     disabled
   * @param advertisedHost replaces the host of {@code bound}, unless empty
   */
  public static String of(String bound, String advertisedHost) {
    return advertisedHost.isEmpty() || bound.isEmpty()
        ? bound
        : advertisedHost + bound.substring(bound.lastIndexOf(':'));
  }
}

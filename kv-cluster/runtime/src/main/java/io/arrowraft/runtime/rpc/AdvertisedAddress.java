package io.arrowraft.runtime.rpc;

import java.util.regex.Pattern;

/** The address that others are told for a server, which need not be the one that it listens at. */
public final class AdvertisedAddress {
  /** Every address of the machine, in the ways in which people write it. */
  private static final Pattern WILDCARD = Pattern.compile("|0\\.0\\.0\\.0|\\[?(::|0(:0){7})]?|\\*");

  private AdvertisedAddress() {}

  /**
   * Refuses a server that nobody could reach by what they are told.
   *
   * @param host where it listens
   * @param advertisedHost what others are told; empty: {@code host}
   */
  public static void require(String host, String advertisedHost) {
    String told = advertisedHost.isEmpty() ? host : advertisedHost;
    if (WILDCARD.matcher(told).matches()) {
      throw new IllegalArgumentException(
          "nobody can be told to reach this server at '"
              + told
              + "', which stands for every address of a machine; name the host by which others"
              + " reach it (--advertise-host)");
    }
    if (!RpcAddress.isHost(told.replaceAll("^\\[(.*)]$", "$1"))) {
      throw new IllegalArgumentException(
          "nobody can reach this server at '"
              + told
              + "', which is no host name or address (--advertise-host)");
    }
  }

  /**
   * What others are told.
   *
   * @param bound {@code host:port} where the server listens; empty if the endpoint is disabled
   * @param advertisedHost in place of its host; empty: none
   */
  public static String of(String bound, String advertisedHost) {
    return advertisedHost.isEmpty() || bound.isEmpty()
        ? bound
        : advertisedHost + bound.substring(bound.lastIndexOf(':'));
  }
}

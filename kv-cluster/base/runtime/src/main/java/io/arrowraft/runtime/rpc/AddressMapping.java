package io.arrowraft.runtime.rpc;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * Translates the addresses that nodes advertise into addresses that a client can reach, for a
 * cluster behind NAT or port forwarding. Only the destination of the TCP connection changes: TLS
 * still verifies the advertised name.
 *
 * @param entries maps {@code host:port} to {@code host:port}, or {@code host} to {@code host} for
 *     all ports. An entry with a port takes precedence
 */
public record AddressMapping(Map<String, String> entries) {
  public static final AddressMapping NONE = new AddressMapping(Map.of());

  /**
   * Validates and normalizes the entries.
   *
   * @throws IllegalArgumentException if an entry is malformed
   */
  public AddressMapping {
    Map<String, String> normalized = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    entries.forEach((advertised, reachable) -> add(normalized, advertised, reachable));
    entries = Collections.unmodifiableMap(normalized);
  }

  /**
   * Parses comma-separated {@code ADVERTISED=REACHABLE} entries. A blank string maps nothing.
   *
   * @throws IllegalArgumentException if an entry is malformed
   */
  public static AddressMapping parse(String text) {
    Map<String, String> entries = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    for (String entry : text.split(",", -1)) {
      if (!entry.isBlank()) {
        String[] sides = entry.split("=", 2);
        add(entries, sides[0].strip(), sides.length == 2 ? sides[1].strip() : "");
      }
    }
    return new AddressMapping(entries);
  }

  /** Returns the address to connect to, which is {@code advertised} if no entry matches. */
  public RpcAddress reachable(RpcAddress advertised) {
    String exact = entries.get(advertised.toString());
    return exact != null
        ? RpcAddress.parse(exact)
        : new RpcAddress(
            entries.getOrDefault(advertised.host(), advertised.host()), advertised.port());
  }

  private static void add(Map<String, String> entries, String advertised, String reachable) {
    String previous;
    try {
      previous =
          isHost(advertised) && isHost(reachable)
              ? entries.put(withoutBrackets(advertised), withoutBrackets(reachable))
              : entries.put(
                  RpcAddress.parse(advertised).toString(), RpcAddress.parse(reachable).toString());
    } catch (IllegalArgumentException malformed) {
      throw new IllegalArgumentException(
          "Invalid address mapping '%s=%s': expected HOST:PORT=HOST:PORT or HOST=HOST, such as store-1:20160=gateway:30161"
              .formatted(advertised, reachable),
          malformed);
    }
    if (previous != null) {
      throw new IllegalArgumentException(
          "The address %s is mapped twice. Remove one of the entries.".formatted(advertised));
    }
  }

  /** Returns whether the string is a host without a port. An IPv6 address has several colons. */
  private static boolean isHost(String text) {
    return !text.matches("[^:]*:[^:]*") && RpcAddress.isHost(withoutBrackets(text));
  }

  private static String withoutBrackets(String host) {
    return host.replaceFirst("^\\[(.*)]$", "$1");
  }
}

package io.arrowraft.runtime.rpc;

import java.util.regex.Pattern;

/**
 * The network address of a node. Parse every externally supplied address with this class, so that
 * malformed addresses are never stored.
 *
 * @param host a host name or IP address; IPv6 without brackets
 */
public record RpcAddress(String host, int port) {
  /** Matches host names. Allows underscores, which DNS permits and Docker Compose uses. */
  private static final Pattern NAME =
      Pattern.compile("(?=.{1,253}$)[A-Za-z0-9_-]{1,63}(\\.[A-Za-z0-9_-]{1,63})*\\.?");

  private static final Pattern IPV6 = Pattern.compile("[0-9A-Fa-f.]*:[0-9A-Fa-f:.]*(%[\\w.-]+)?");
  private static final int PORT_MAX = 65_535;

  /**
   * Parses {@code host:port}.
   *
   * @throws IllegalArgumentException if the address is malformed; the message describes the
   *     expected format
   */
  public static RpcAddress parse(String text) {
    int colon = text.lastIndexOf(':');
    String host = colon < 0 ? "" : text.substring(0, colon);
    if (host.startsWith("[") && host.endsWith("]")) {
      host = host.substring(1, host.length() - 1);
    }
    int port = portOf(text.substring(colon + 1));
    if (!isHost(host) || port < 1 || port > PORT_MAX) {
      throw new IllegalArgumentException(
          "Invalid address '" + text + "': expected host:port, such as 127.0.0.1:2379");
    }
    return new RpcAddress(host, port);
  }

  /** Returns whether the string is a syntactically valid host name or IP address. */
  public static boolean isHost(String host) {
    return NAME.matcher(host).matches() || IPV6.matcher(host).matches();
  }

  private static int portOf(String digits) {
    return digits.matches("[0-9]{1,5}") ? Integer.parseInt(digits) : -1;
  }

  @Override
  public String toString() {
    return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
  }
}

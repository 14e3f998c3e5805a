package io.arrowraft.rpc.http;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Protects against cross-site request forgery. A browser on this machine can reach every local
 * port, and any web page can make it send a request such as a {@code text/plain} form post. Only
 * the {@code Origin} header shows which site made the request.
 *
 * <p>Modifying requests are therefore accepted only from pages served by this server. Without TLS,
 * the host must be an IP address or {@code localhost}, to prevent DNS rebinding. Clients other than
 * browsers send no {@code Origin} and are unaffected.
 */
public final class CsrfGuard {
  private static final Pattern ADDRESS =
      Pattern.compile("(localhost|\\d{1,3}(\\.\\d{1,3}){3}|\\[[0-9a-fA-F:.]+])(:\\d{1,5})?");

  private CsrfGuard() {}

  /**
   * Returns an error response if the request modifies state and comes from a web page of another
   * origin.
   *
   * @param host the {@code Host} header, or null
   * @param origin the {@code Origin} header, or null
   */
  public static Optional<HttpResult> check(String method, String host, String origin) {
    boolean reads = method.equals("GET") || method.equals("HEAD") || method.equals("OPTIONS");
    if (reads || origin == null) {
      return Optional.empty();
    }
    boolean own =
        host != null
            && (origin.equals("https://" + host)
                || (origin.equals("http://" + host) && ADDRESS.matcher(host).matches()));
    return own
        ? Optional.empty()
        : Optional.of(
            HttpResult.error(
                403,
                "Modifying requests from the origin "
                    + origin
                    + " are not allowed. Use `arrowraft ctl`, or open the page through this"
                    + " server's IP address or localhost."));
  }
}

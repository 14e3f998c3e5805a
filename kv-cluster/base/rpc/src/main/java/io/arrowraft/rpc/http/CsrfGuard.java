package io.arrowraft.rpc.http;

import io.arrowraft.runtime.security.SecurityOptions;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Protects against requests that a web page of another site makes through a browser, which can
 * reach every local port.
 *
 * <p>Any page can send a request such as a {@code text/plain} form post, so a modifying request
 * must have this server as its {@code Origin}, or none. With DNS rebinding, the page's own host
 * name resolves to this server, and the page can also read the responses. Without TLS, the {@code
 * Host} must therefore be an IP address, {@code localhost} or a configured name.
 */
public final class CsrfGuard {
  private static final Pattern ADDRESS =
      Pattern.compile("localhost|\\d{1,3}(\\.\\d{1,3}){3}|\\[[0-9a-f:.]+]");

  /** Load balancers and Prometheus use names of their own for these paths, which have no data. */
  private static final Set<String> PROBES =
      Set.of("/metrics", "/health", "/live", "/ready", "/status");

  private final SecurityOptions security;

  public CsrfGuard(SecurityOptions security) {
    this.security = security;
  }

  /**
   * Returns an error response if the request may come from a web page of another site.
   *
   * @param host the {@code Host} header, or null
   * @param origin the {@code Origin} header, or null
   */
  public Optional<HttpResult> check(String method, String uri, String host, String origin) {
    boolean reads = method.equals("GET") || method.equals("HEAD") || method.equals("OPTIONS");
    if (host != null && !security.hasTls() && !(reads && PROBES.contains(uri)) && !isOwn(host)) {
      return reject(
          "Without TLS, this server does not serve the host name %s. Use its IP address, or add the name to the setting security.http-hosts.",
          host);
    }
    return reads || origin == null || List.of("http://" + host, "https://" + host).contains(origin)
        ? Optional.empty()
        : reject(
            "Modifying requests from the origin %s are not allowed. Use this server's own pages, or `arrowraft ctl`.",
            origin);
  }

  private boolean isOwn(String host) {
    String name = host.replaceFirst(":\\d{1,5}$", "").toLowerCase(Locale.ROOT);
    return ADDRESS.matcher(name).matches()
        || security.httpHosts().stream().anyMatch(name::equalsIgnoreCase);
  }

  private static Optional<HttpResult> reject(String message, String value) {
    return Optional.of(HttpResult.error(403, message.formatted(value)));
  }
}

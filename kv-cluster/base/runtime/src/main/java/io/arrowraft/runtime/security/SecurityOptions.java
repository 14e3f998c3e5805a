package io.arrowraft.runtime.security;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * TLS and authorization settings of a node or a client. The files are reloaded when they change.
 *
 * @param caPath PEM file with the cluster's CA certificates; empty disables TLS. Corresponds to
 *     TiKV's {@code security.ca-path}
 * @param certPath PEM file with this process's certificate chain; empty for a client without a
 *     certificate
 * @param keyPath PEM file with the unencrypted PKCS #8 private key
 * @param names maps callers' certificates to roles; used only by servers
 * @param insecure whether a server may listen on a non-loopback address without TLS
 * @param httpHosts the host names by which a server without TLS may be addressed in HTTP requests
 */
public record SecurityOptions(
    String caPath,
    String certPath,
    String keyPath,
    CertificateNames names,
    boolean insecure,
    List<String> httpHosts) {
  public SecurityOptions {
    Objects.requireNonNull(names, "names");
    httpHosts = List.copyOf(httpHosts);
    if (certPath.isEmpty() != keyPath.isEmpty()) {
      throw new IllegalArgumentException(
          "cert-path and key-path must be set together, but cert-path is '%s' and key-path is '%s'"
              .formatted(certPath, keyPath));
    }
    if (caPath.isEmpty() && !certPath.isEmpty()) {
      throw new IllegalArgumentException(
          "cert-path is '%s', but ca-path is not set. Set ca-path to the file with the CA certificates."
              .formatted(certPath));
    }
  }

  /** Returns options without TLS, with which servers may listen only on loopback addresses. */
  public static SecurityOptions none() {
    return of("", "", "");
  }

  /** Returns options that enable TLS unless {@code caPath} is empty. */
  public static SecurityOptions of(String caPath, String certPath, String keyPath) {
    return new SecurityOptions(
        caPath, certPath, keyPath, CertificateNames.defaults(), /* insecure= */ false, List.of());
  }

  public SecurityOptions withNames(CertificateNames others) {
    return new SecurityOptions(caPath, certPath, keyPath, others, insecure, httpHosts);
  }

  /** Returns a copy that sets whether a server may listen on any address without TLS. */
  public SecurityOptions withInsecure(boolean allowed) {
    return new SecurityOptions(caPath, certPath, keyPath, names, allowed, httpHosts);
  }

  /** Returns a copy with further host names, such as the advertised one. */
  public SecurityOptions plusHttpHosts(String... more) {
    return new SecurityOptions(
        caPath,
        certPath,
        keyPath,
        names,
        insecure,
        Stream.concat(httpHosts.stream(), Stream.of(more)).toList());
  }

  public boolean hasTls() {
    return !caPath.isEmpty();
  }

  /** Returns the URL scheme of this node's endpoints. */
  public String scheme() {
    return hasTls() ? "https" : "http";
  }

  /**
   * Checks that a server has a certificate if TLS is enabled, and otherwise that it listens on a
   * loopback address or is explicitly marked insecure.
   *
   * @param listening the address about to be bound; an unresolved address passes, because binding
   *     it fails anyway
   */
  public void requireSafe(InetSocketAddress listening) {
    if (hasTls() && certPath.isEmpty()) {
      throw new IllegalArgumentException(
          "A server with ca-path also needs a certificate. Set cert-path and key-path.");
    }
    boolean thisMachine = listening.isUnresolved() || listening.getAddress().isLoopbackAddress();
    if (!hasTls() && !insecure && !thisMachine) {
      throw new IllegalArgumentException(
          "Cannot listen on %s without TLS: anyone who can reach this address could read and modify all data."
                  .formatted(listening.getHostString())
              + " Set --ca-path, --cert-path and --key-path, or pass --insecure if the network is"
              + " trusted.");
    }
  }
}

package io.arrowraft.rpc.grpc.tls;

import io.arrowraft.runtime.security.SecurityOptions;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/**
 * Tracks when the certificates of a server expire. It reloads the files under the same conditions
 * as the server's TLS context, so a renewal that the server has rejected does not count.
 * Thread-safe.
 */
public final class CertificateExpiry implements AutoCloseable {
  private record Times(Instant chain, Instant authority) {}

  private final CertificateReloader<Times> times;

  /**
   * Loads the certificates.
   *
   * @param options must name a certificate
   * @throws IllegalArgumentException if a file is missing or invalid; the message names the file
   */
  public CertificateExpiry(SecurityOptions options) {
    this.times = new CertificateReloader<>(options, CertificateExpiry::read);
  }

  /** Returns when the first certificate of the server's chain expires. */
  public Instant chain() {
    return times.get().chain();
  }

  /** Returns when the CA certificate that has signed the server's chain expires. */
  public Instant authority() {
    return times.get().authority();
  }

  private static Times read(PemFiles files) {
    files.privateKey(); // Throws if only the certificate or only the key has been replaced.
    // During a change of the CA, the file also has certificates on which this server does not rely.
    List<X509Certificate> issuers = files.issuers();
    return new Times(
        expiries(files.chain()).get(0),
        expiries(issuers.isEmpty() ? files.authorities() : issuers).stream()
            .max(Comparator.naturalOrder())
            .orElseThrow());
  }

  private static List<Instant> expiries(List<X509Certificate> certificates) {
    return certificates.stream().map(each -> each.getNotAfter().toInstant()).sorted().toList();
  }

  @Override
  public void close() {
    times.close();
  }
}

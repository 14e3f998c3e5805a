package io.arrowraft.rpc.grpc.tls;

import io.arrowraft.runtime.security.SecurityOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.net.ssl.SSLContext;

/**
 * The certificate of a server whose clients have none, such as an SQL server. It is reloaded when
 * its files change. Thread-safe.
 */
public final class ServerCertificate implements AutoCloseable {
  private final CertificateReloader<SSLContext> contexts;

  /**
   * Loads a certificate chain and its key from PEM files.
   *
   * @throws IllegalArgumentException if a file is missing or invalid; the message names the file
   */
  public ServerCertificate(String certPath, String keyPath) {
    if (!Files.isReadable(Path.of(certPath))) {
      throw new IllegalArgumentException(
          "cert-path: the file " + certPath + " does not exist or cannot be read.");
    }
    // No peer is verified, so the chain takes the place of the authorities.
    this.contexts =
        new CertificateReloader<>(
            SecurityOptions.of(certPath, certPath, keyPath), TlsContexts::jdkServer);
  }

  /** Returns the context for a new connection. */
  public SSLContext context() {
    return contexts.get();
  }

  @Override
  public void close() {
    contexts.close();
  }
}

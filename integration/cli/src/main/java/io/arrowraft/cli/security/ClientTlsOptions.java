package io.arrowraft.cli.security;

import io.arrowraft.rpc.grpc.GrpcTransportOptions;
import io.arrowraft.rpc.grpc.tls.TlsContexts;
import io.arrowraft.runtime.security.SecurityOptions;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import javax.net.ssl.HttpsURLConnection;
import picocli.CommandLine.Option;

/** TLS options of a command that calls a cluster: certificates, if the cluster asks for them. */
public final class ClientTlsOptions {
  static final String CA = "ARROWRAFT_CA_PATH";
  static final String CERT = "ARROWRAFT_CERT_PATH";
  static final String KEY = "ARROWRAFT_KEY_PATH";

  @Option(
      names = "--ca-path",
      defaultValue = "${env:" + CA + ":-}",
      paramLabel = "FILE",
      description = {
        "For a cluster with TLS: certificates of those who sign for it, in PEM",
        "(default: $" + CA + ")."
      })
  private String caPath;

  @Option(
      names = "--cert-path",
      defaultValue = "${env:" + CERT + ":-}",
      paramLabel = "FILE",
      description = "The own certificate, in PEM (default: $" + CERT + ").")
  private String certPath;

  @Option(
      names = "--key-path",
      defaultValue = "${env:" + KEY + ":-}",
      paramLabel = "FILE",
      description = "Its key, in PEM and PKCS #8 (default: $" + KEY + ").")
  private String keyPath;

  /** As if these files had been named. */
  static ClientTlsOptions of(SecurityOptions security) {
    ClientTlsOptions options = new ClientTlsOptions();
    options.caPath = security.caPath();
    options.certPath = security.certPath();
    options.keyPath = security.keyPath();
    return options;
  }

  public SecurityOptions security() {
    return SecurityOptions.of(caPath, certPath, keyPath);
  }

  /** For calls to stores. */
  public GrpcTransportOptions transport() {
    return GrpcTransportOptions.defaults().withSecurity(security());
  }

  /**
   * A connection for one request over HTTP, not opened yet. Of the JDK's two clients this one costs
   * a command of a moment a tenth of the processor time.
   *
   * @throws IllegalArgumentException if {@code address} cannot be one
   */
  public HttpURLConnection http(String address, String path) throws IOException {
    SecurityOptions options = security();
    URI uri = URI.create(options.scheme() + "://" + address + path);
    if (uri.getHost() == null) {
      throw new IllegalArgumentException("no host in " + uri);
    }
    HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
    if (connection instanceof HttpsURLConnection secured) {
      secured.setSSLSocketFactory(TlsContexts.ofJdk(options).getSocketFactory());
    }
    return connection;
  }

  /** What a connection that broke may mean. */
  public String explain(IOException broken) {
    return broken.getMessage()
        + (security().hasTls()
            ? ""
            : "; if this cluster speaks TLS, give --ca-path, --cert-path and --key-path");
  }
}

package io.arrowraft.cli.security;

import io.arrowraft.rpc.grpc.GrpcTransportOptions;
import io.arrowraft.rpc.grpc.tls.TlsContexts;
import io.arrowraft.runtime.rpc.AddressMapping;
import io.arrowraft.runtime.rpc.RpcAddress;
import io.arrowraft.runtime.security.SecurityOptions;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import picocli.CommandLine.Option;

/**
 * The transport options of a command that connects to a cluster. They are needed only if the
 * cluster uses TLS or is behind NAT.
 */
public final class ClientTlsOptions {
  static final String CA = "ARROWRAFT_CA_PATH";
  static final String CERT = "ARROWRAFT_CERT_PATH";
  static final String KEY = "ARROWRAFT_KEY_PATH";

  @Option(
      names = "--ca-path",
      defaultValue = "${env:" + CA + ":-}",
      paramLabel = "FILE",
      description = {
        "PEM file with the CA certificates to trust, if the cluster uses TLS",
        "(default: $" + CA + ")."
      })
  private String caPath;

  @Option(
      names = "--cert-path",
      defaultValue = "${env:" + CERT + ":-}",
      paramLabel = "FILE",
      description = "PEM file with the client certificate (default: $" + CERT + ").")
  private String certPath;

  @Option(
      names = "--key-path",
      defaultValue = "${env:" + KEY + ":-}",
      paramLabel = "FILE",
      description =
          "PEM file with the client's private key, in PKCS #8 format (default: $" + KEY + ").")
  private String keyPath;

  @Option(
      names = "--address-mapping",
      defaultValue = "${env:ARROWRAFT_ADDRESS_MAPPING:-}",
      paramLabel = "ADVERTISED=REACHABLE,...",
      description =
          "Where to connect for each address that a node advertises, if the cluster is behind NAT"
              + " (default: $ARROWRAFT_ADDRESS_MAPPING).")
  private String addressMapping = "";

  /** Creates options as if the files of {@code security} had been given on the command line. */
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

  public AddressMapping addressMapping() {
    return AddressMapping.parse(addressMapping);
  }

  /** Returns the transport options for RPCs to stores. */
  public GrpcTransportOptions transport() {
    return GrpcTransportOptions.defaults()
        .withSecurity(security())
        .withAddressMapping(addressMapping());
  }

  /**
   * Creates an unopened HTTP connection for one request. For a short-lived command, {@code
   * HttpURLConnection} uses a tenth of the CPU time of the JDK's {@code HttpClient}.
   *
   * @throws IllegalArgumentException if {@code address} is not a valid address
   */
  public HttpURLConnection http(String address, String path) throws IOException {
    SecurityOptions options = security();
    URI uri = URI.create(options.scheme() + "://" + address + path);
    if (uri.getHost() == null) {
      throw new IllegalArgumentException("The URI " + uri + " has no host.");
    }
    RpcAddress advertised = RpcAddress.parse(address);
    RpcAddress reachable = addressMapping().reachable(advertised);
    if (!options.hasTls()) {
      return (HttpURLConnection) URI.create("http://" + reachable + path).toURL().openConnection();
    }
    // The URL keeps the advertised host, against which the certificate is verified.
    HttpsURLConnection connection = (HttpsURLConnection) uri.toURL().openConnection();
    SSLSocketFactory sockets = TlsContexts.ofJdk(options).getSocketFactory();
    connection.setSSLSocketFactory(
        reachable.equals(advertised) ? sockets : new RedirectingSocketFactory(sockets, reachable));
    return connection;
  }

  /** Describes a connection failure, adding a hint about the TLS options if none were given. */
  public String explain(IOException failure) {
    return failure.getMessage()
        + (security().hasTls()
            ? ""
            : "; if the cluster uses TLS, specify --ca-path, --cert-path and --key-path");
  }
}

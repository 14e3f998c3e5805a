package io.arrowraft.rpc.grpc.tls;

import io.arrowraft.runtime.security.SecurityOptions;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolNames;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.JdkSslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;

/** Builds TLS contexts from PEM files. */
public final class TlsContexts {
  /**
   * The server's ALPN configuration. It prefers HTTP/1.1, because gRPC clients offer only HTTP/2,
   * so a client that offers both protocols is a plain HTTP client. {@code SharedPort} then detects
   * which protocol is in use.
   */
  private static final ApplicationProtocolConfig PROTOCOLS =
      new ApplicationProtocolConfig(
          ApplicationProtocolConfig.Protocol.ALPN,
          ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
          ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
          ApplicationProtocolNames.HTTP_1_1,
          ApplicationProtocolNames.HTTP_2);

  private TlsContexts() {}

  /**
   * Builds a context for the JDK's HTTP client.
   *
   * @throws IllegalArgumentException if a file is missing or invalid; the message names the file
   */
  public static SSLContext ofJdk(SecurityOptions options) {
    SslContextBuilder builder = SslContextBuilder.forClient().sslProvider(SslProvider.JDK);
    return ((JdkSslContext) build(identify(builder, PemFiles.read(options)))).context();
  }

  static SSLContext jdkServer(PemFiles files) {
    SslContextBuilder builder = SslContextBuilder.forServer(files.privateKey(), files.chain());
    return ((JdkSslContext) build(builder.sslProvider(SslProvider.JDK))).context();
  }

  static SslContext client(PemFiles files) {
    return build(identify(GrpcSslContexts.configure(SslContextBuilder.forClient()), files));
  }

  static SslContext server(PemFiles files) {
    return build(
        GrpcSslContexts.configure(SslContextBuilder.forServer(files.privateKey(), files.chain()))
            .applicationProtocolConfig(PROTOCOLS)
            .trustManager(files.authorities())
            .clientAuth(
                files.options().names().required() ? ClientAuth.REQUIRE : ClientAuth.OPTIONAL));
  }

  private static SslContextBuilder identify(SslContextBuilder builder, PemFiles files) {
    builder.trustManager(files.authorities());
    return files.hasIdentity() ? builder.keyManager(files.privateKey(), files.chain()) : builder;
  }

  private static SslContext build(SslContextBuilder builder) {
    try {
      return builder.build();
    } catch (SSLException failure) {
      throw new IllegalArgumentException(
          "The TLS certificates cannot be used: " + failure.getMessage(), failure);
    }
  }
}

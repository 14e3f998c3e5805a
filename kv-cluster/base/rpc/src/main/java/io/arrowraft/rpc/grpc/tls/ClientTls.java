package io.arrowraft.rpc.grpc.tls;

import io.arrowraft.runtime.security.SecurityOptions;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolNegotiator;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;

/**
 * The TLS context for outgoing connections. A channel keeps the same context for its lifetime, so
 * this class delegates each new connection to the most recently loaded certificates.
 */
public final class ClientTls extends SslContext implements AutoCloseable {
  private final CertificateReloader<SslContext> current;

  /**
   * Loads the certificates.
   *
   * @throws IllegalArgumentException if a file is missing or invalid; the message names the file
   */
  public ClientTls(SecurityOptions options) {
    this.current = new CertificateReloader<>(options, TlsContexts::client);
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator) {
    return current.get().newEngine(allocator);
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator, String host, int port) {
    return current.get().newEngine(allocator, host, port);
  }

  @Override
  public boolean isClient() {
    return true;
  }

  @Override
  public List<String> cipherSuites() {
    return current.get().cipherSuites();
  }

  @Override
  @SuppressWarnings("deprecation") // SslContext requires this method.
  public ApplicationProtocolNegotiator applicationProtocolNegotiator() {
    return current.get().applicationProtocolNegotiator();
  }

  @Override
  public SSLSessionContext sessionContext() {
    return current.get().sessionContext();
  }

  /** Stops reloading certificates. Open connections are unaffected. */
  @Override
  public void close() {
    current.close();
  }
}

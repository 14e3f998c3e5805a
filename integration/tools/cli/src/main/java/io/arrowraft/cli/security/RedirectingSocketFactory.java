package io.arrowraft.cli.security;

import io.arrowraft.runtime.rpc.RpcAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import javax.net.ssl.SSLSocketFactory;

/**
 * Connects an {@code HttpsURLConnection} to another address than that of its URL. The connection
 * requests an unconnected socket, connects it, and then requests TLS on top of it for the URL's
 * host. It does not use the methods that return a connected socket.
 */
final class RedirectingSocketFactory extends SSLSocketFactory {
  private final SSLSocketFactory tls;
  private final RpcAddress destination;

  RedirectingSocketFactory(SSLSocketFactory tls, RpcAddress destination) {
    this.tls = tls;
    this.destination = destination;
  }

  @Override
  public Socket createSocket() {
    return new Socket() {
      @Override
      public void connect(SocketAddress advertised, int timeout) throws IOException {
        super.connect(new InetSocketAddress(destination.host(), destination.port()), timeout);
      }
    };
  }

  @Override
  public Socket createSocket(Socket socket, String host, int port, boolean autoClose)
      throws IOException {
    return tls.createSocket(socket, host, port, autoClose);
  }

  @Override
  public Socket createSocket(String host, int port) throws IOException {
    throw unsupported();
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress local, int localPort)
      throws IOException {
    throw unsupported();
  }

  @Override
  public Socket createSocket(InetAddress host, int port) throws IOException {
    throw unsupported();
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort)
      throws IOException {
    throw unsupported();
  }

  private IOException unsupported() {
    return new IOException("The connection cannot be redirected to " + destination);
  }

  @Override
  public String[] getDefaultCipherSuites() {
    return tls.getDefaultCipherSuites();
  }

  @Override
  public String[] getSupportedCipherSuites() {
    return tls.getSupportedCipherSuites();
  }
}

package io.arrowraft.rpc.grpc.tls;

import io.arrowraft.runtime.security.Caller;
import io.arrowraft.runtime.security.CertificateNames;
import io.arrowraft.runtime.security.SecurityOptions;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Provides TLS for incoming connections and identifies their callers. Thread-safe. */
public final class ServerTls implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ServerTls.class);

  private final SecurityOptions options;
  private final CertificateReloader<Identity> current;
  private volatile String lastLogged = "";

  /** The server's TLS context and the common name of its certificate. */
  private record Identity(SslContext context, String name) {
    static Identity of(PemFiles files) {
      return new Identity(TlsContexts.server(files), commonName(files.chain().get(0)));
    }
  }

  /**
   * Loads the certificates.
   *
   * @throws IllegalArgumentException if a file is missing or invalid; the message names the file
   */
  public ServerTls(SecurityOptions options) {
    this.options = options;
    this.current = new CertificateReloader<>(options, Identity::of);
  }

  /** Creates the TLS handler for a new connection. */
  public SslHandler newHandler(ByteBufAllocator allocator) {
    return current.get().context().newHandler(allocator);
  }

  /** Returns the mapping of certificates to roles. */
  public CertificateNames names() {
    return options.names();
  }

  /** Returns the caller of a connection whose handshake has completed. */
  public Caller caller(SSLSession session) {
    return options.names().caller(peerName(session), current.get().name());
  }

  /**
   * Closes a connection whose handshake failed. Logs the reason, because the client receives little
   * detail. Consecutive identical failures from one host are logged once.
   */
  public void reject(Channel connection, Throwable cause) {
    String why = cause.toString();
    if (!(hostOf(connection) + why).equals(lastLogged)) {
      lastLogged = hostOf(connection) + why;
      LOG.atInfo()
          .addKeyValue("peer", connection.remoteAddress())
          .addKeyValue("cause", why)
          .log("Rejected a connection because its TLS handshake failed");
    }
    connection.close();
  }

  private static String hostOf(Channel connection) {
    return connection.remoteAddress() instanceof InetSocketAddress peer ? peer.getHostString() : "";
  }

  private static String peerName(SSLSession session) {
    try {
      Certificate[] chain = session.getPeerCertificates();
      return commonName((X509Certificate) chain[0]);
    } catch (SSLPeerUnverifiedException none) {
      return "";
    }
  }

  /** Returns the common name of the certificate's subject, or an empty string if it has none. */
  static String commonName(X509Certificate certificate) {
    try {
      for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
        Attribute name = part.toAttributes().get("CN");
        if (name != null) {
          return String.valueOf(name.get());
        }
      }
      return "";
    } catch (NamingException malformed) {
      return "";
    }
  }

  /** Stops reloading certificates. Open connections are unaffected. */
  @Override
  public void close() {
    current.close();
  }
}

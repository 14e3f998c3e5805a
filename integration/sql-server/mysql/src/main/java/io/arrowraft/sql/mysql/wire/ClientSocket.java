package io.arrowraft.sql.mysql.wire;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The blocking socket of a client. It has no socket timeout, which would add two system calls to
 * each read and would not cover writes. Instead, {@link #check} closes it when a deadline passes.
 */
public final class ClientSocket implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ClientSocket.class);
  private static final long NEVER = Long.MAX_VALUE;
  private static final int TRANSFER_BYTES_MAX = 64 * 1_024;

  private final Socket socket;
  private final long origin = System.nanoTime();
  private final long transferNanos;
  private volatile WatchedInput watched;
  private InputStream in;
  private OutputStream out;
  private boolean encrypted;
  private long idleNanos;
  private boolean idle;

  // Both deadlines are in nanoseconds since the origin.
  private volatile long transferDeadline = NEVER;
  private volatile long handshakeDeadline = NEVER;

  /**
   * @param transferTimeout how long a request or response may make no progress
   */
  public ClientSocket(Socket socket, Duration transferTimeout) throws IOException {
    this.socket = socket;
    this.transferNanos = transferTimeout.toNanos();
    socket.setTcpNoDelay(true);
    socket.setKeepAlive(true);
    useStreamsOf(socket);
  }

  private void useStreamsOf(Socket layer) throws IOException {
    watched = new WatchedInput(layer.getInputStream(), this::close);
    in = watched;
    out = layer.getOutputStream();
  }

  /** Performs the TLS handshake. */
  public void startTls(SSLContext context) throws IOException {
    SSLSocket tls = (SSLSocket) context.getSocketFactory().createSocket(socket, null, true);
    tls.startHandshake();
    useStreamsOf(tls);
    encrypted = true;
  }

  public boolean isEncrypted() {
    return encrypted;
  }

  public InetSocketAddress address() {
    return (InetSocketAddress) socket.getRemoteSocketAddress();
  }

  /** Limits the total time until {@link #endHandshake}. */
  public void beginHandshake(Duration timeout) {
    handshakeDeadline = now() + timeout.toNanos();
  }

  /** Also starts buffering, which earlier could have consumed the start of the TLS handshake. */
  public void endHandshake() {
    handshakeDeadline = NEVER;
    if (!(in instanceof BufferedInputStream)) {
      in = new BufferedInputStream(watched);
    }
  }

  /** Marks the start of a command that may take long, and that does not read from the socket. */
  public void beginCommand() {
    watched.setBusy(true);
  }

  /** Lets the running command read from the socket, until the next {@link #beginCommand}. */
  public void beginUpload() {
    watched.setBusy(false);
  }

  /** Ends a command, and sets how long the client may take to begin the next one. */
  public void awaitCommand(long timeoutNanos) {
    watched.setBusy(false);
    idleNanos = timeoutNanos;
    idle = true;
  }

  /** Reads at least one byte. */
  int read(byte[] target, int offset, int length) throws IOException {
    transferDeadline = now() + (idle ? idleNanos : transferNanos);
    idle = false;
    int count = in.read(target, offset, length);
    transferDeadline = NEVER;
    return count;
  }

  void write(byte[] source, int offset, int length) throws IOException {
    for (int done = 0; done < length; done += TRANSFER_BYTES_MAX) {
      transferDeadline = now() + transferNanos;
      out.write(source, offset + done, Math.min(TRANSFER_BYTES_MAX, length - done));
    }
    transferDeadline = NEVER;
  }

  public PacketReader reader(ConnectionMemory memory) {
    return new PacketReader(this::read, memory);
  }

  public PacketWriter writer() {
    return new PacketWriter(this::write);
  }

  /** Enforces the deadlines, and watches long commands. The server's timer calls it. */
  public void check(Executor threads) {
    if (now() > Math.min(transferDeadline, handshakeDeadline)) {
      LOG.atDebug().addKeyValue("client", address()).log("Closing a connection that timed out");
      close();
    } else {
      watched.check(threads);
    }
  }

  private long now() {
    return System.nanoTime() - origin;
  }

  /** Any thread may call it. */
  public boolean isClosed() {
    return socket.isClosed();
  }

  /** Closes the TCP connection, which never blocks, unlike closing TLS. Any thread may call it. */
  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException failure) {
      LOG.atDebug().setCause(failure).log("Failed to close a client's socket");
    }
  }
}

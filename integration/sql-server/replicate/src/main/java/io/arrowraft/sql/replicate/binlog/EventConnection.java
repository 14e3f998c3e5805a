package io.arrowraft.sql.replicate.binlog;

import com.github.shyiko.mysql.binlog.BinaryLogClient;
import com.github.shyiko.mysql.binlog.event.Event;
import com.github.shyiko.mysql.binlog.event.EventHeaderV4;
import com.github.shyiko.mysql.binlog.event.EventType;
import com.github.shyiko.mysql.binlog.event.deserialization.ChecksumType;
import com.github.shyiko.mysql.binlog.event.deserialization.EventDeserializer;
import com.github.shyiko.mysql.binlog.io.ByteArrayInputStream;
import com.github.shyiko.mysql.binlog.network.SSLMode;
import com.github.shyiko.mysql.binlog.network.ServerException;
import com.github.shyiko.mysql.binlog.network.protocol.command.DumpBinaryLogCommand;
import com.github.shyiko.mysql.binlog.network.protocol.command.QueryCommand;
import io.arrowraft.runtime.Durations;
import io.arrowraft.sql.replicate.source.ReplicationException;
import io.arrowraft.sql.replicate.source.SourceAddress;
import io.arrowraft.sql.replicate.source.SourceAddress.SslMode;
import io.arrowraft.sql.replicate.source.SourceException;
import io.arrowraft.sql.replicate.source.SourcePosition;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

/**
 * Receives the events after a position into a queue. The library only connects and splits the
 * stream into packets: it would continue after an event that it cannot parse, and its reconnection
 * can skip the rest of a transaction.
 */
final class EventConnection extends BinaryLogClient implements AutoCloseable {
  /** The library logs each connection under this name. The reference keeps the level in effect. */
  private static final Logger LIBRARY_LOG = Logger.getLogger(EventConnection.class.getName());

  private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(1);
  private static final Duration SILENCE_MAX = Duration.ofSeconds(30);

  /** The queue stays full while a large transaction is committed or an index is built. */
  private static final Duration STALL_MAX = Duration.ofDays(1);

  private static final int QUEUE_BYTES = 16 << 20;
  private static final int EVENT_OVERHEAD_BYTES = 128;
  private static final int CANNOT_READ_BINLOG = 1236;

  static {
    LIBRARY_LOG.setLevel(Level.SEVERE);
  }

  private final SourceAddress address;
  private final SourcePosition start;
  private final Socket socket = new Socket();
  private final BlockingQueue<RawEvent> queue = new LinkedBlockingQueue<>();
  private final Semaphore capacity = new Semaphore(QUEUE_BYTES);
  private final Thread receiver = new Thread(this::receive, "binlog-receiver");

  /** Completes with the first failure. */
  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();

  EventConnection(SourceAddress address, SourcePosition start) {
    super(address.host(), address.port(), address.user(), address.password());
    this.address = address;
    this.start = start;
    setKeepAlive(false);
    // The source disconnects a replica when another one with the same id connects.
    setServerId(ThreadLocalRandom.current().nextLong(1L << 30, 1L << 31));
    setConnectTimeout(SILENCE_MAX.toMillis());
    setHeartbeatInterval(HEARTBEAT_INTERVAL.toMillis());
    setNetWriteTimeout(STALL_MAX.toSeconds());
    setSocketFactory(
        () -> {
          socket.setSoTimeout((int) SILENCE_MAX.toMillis());
          return socket;
        });
    if (address.sslMode().compareTo(SslMode.VERIFY_CA) >= 0) {
      setSSLMode(SSLMode.REQUIRED);
      setSslSocketFactory(this::verified);
    } else {
      setSSLMode(SSLMode.valueOf(address.sslMode().name()));
    }
    if (start instanceof SourcePosition.FileOffset at) {
      setBinlogFilename(at.file());
      setBinlogPosition(at.offset());
    } else {
      setGtidSet(start.text());
    }
    setEventDeserializer(new Enqueuer());
    registerLifecycleListener(
        new AbstractLifecycleListener() {
          @Override
          public void onCommunicationFailure(BinaryLogClient client, Exception cause) {
            failure.complete(cause);
          }
        });
    receiver.setDaemon(true);
    receiver.start();
  }

  private SSLSocket verified(Socket plain) throws SocketException {
    try {
      KeyStore trusted = null;
      if (address.certificates().isPresent()) {
        trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        try (InputStream file = Files.newInputStream(address.certificates().get())) {
          for (Certificate each :
              CertificateFactory.getInstance("X.509").generateCertificates(file)) {
            trusted.setCertificateEntry("authority-" + trusted.size(), each);
          }
        }
      }
      TrustManagerFactory trust =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(trusted);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      SSLSocket secure =
          (SSLSocket)
              context.getSocketFactory().createSocket(plain, address.host(), address.port(), true);
      SSLParameters parameters = secure.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm(
          address.sslMode() == SslMode.VERIFY_IDENTITY ? "HTTPS" : null);
      secure.setSSLParameters(parameters);
      return secure;
    } catch (GeneralSecurityException | IOException cause) {
      throw disconnection(cause);
    }
  }

  /** Records a failure, and returns the only kind of exception at which the library stops. */
  private SocketException disconnection(Throwable cause) {
    failure.complete(cause);
    return new SocketException(cause.toString());
  }

  /** Unlike the library, this makes the server verify every position, including the empty one. */
  @Override
  protected void requestBinaryLogStreamMaria(long serverId) throws IOException {
    channel.write(
        new QueryCommand(
            "SET @mariadb_slave_capability = 4, @slave_gtid_strict_mode = 1, @slave_connect_state = '"
                + start.text()
                + "'"));
    checkError(channel.read());
    channel.write(new DumpBinaryLogCommand(serverId, "", 0L, false));
  }

  private void receive() {
    try {
      connect();
      failure.complete(new EOFException("the server has closed the connection"));
    } catch (IOException | RuntimeException | Error cause) {
      failure.complete(cause);
    }
  }

  private final class Enqueuer extends EventDeserializer {
    private boolean checksums;

    @Override
    @SuppressWarnings("deprecation") // The first event precedes the one that has this information.
    public void setChecksumType(ChecksumType type) {
      checksums = type != ChecksumType.NONE;
    }

    @Override
    public Event nextEvent(ByteArrayInputStream in) throws IOException {
      try {
        RawEvent event =
            Objects.requireNonNull(RawEvent.read(in, checksums), "the stream has ended");
        if (event.isFormatDescription()) {
          checksums = event.body()[event.body().length - 1] != 0;
        }
        if (!capacity.tryAcquire(weight(event), STALL_MAX.toSeconds(), TimeUnit.SECONDS)) {
          throw new IOException("no event was applied for " + Durations.format(STALL_MAX));
        }
        queue.add(event);
      } catch (IOException | RuntimeException | InterruptedException cause) {
        throw disconnection(cause);
      }
      EventHeaderV4 opaque = new EventHeaderV4();
      opaque.setEventType(EventType.UNKNOWN);
      return new Event(opaque, null);
    }
  }

  private static int weight(RawEvent event) {
    return Math.min(QUEUE_BYTES, event.body().length + EVENT_OVERHEAD_BYTES);
  }

  /** Returns the next event, or null if none arrives in time. */
  RawEvent poll(long nanos) throws InterruptedException {
    Throwable cause = failure.getNow(null);
    RawEvent event = queue.poll(cause == null ? nanos : 0, TimeUnit.NANOSECONDS);
    if (event != null) {
      capacity.release(weight(event));
    } else if (cause instanceof Error fatal) {
      throw fatal;
    } else if (cause instanceof ServerException error
        && error.getErrorCode() == CANNOT_READ_BINLOG) {
      throw new ReplicationException(
          "The source cannot send its binlog after %s, which may have been purged. Run the command with --copy-again. The source reports: %s",
          start.describe(), error.getMessage());
    } else if (cause != null) {
      throw new SourceException(
          "Cannot read the binlog of " + address + ": " + cause.getMessage(), cause);
    }
    return event;
  }

  @Override
  public void close() {
    receiver.interrupt();
    try {
      socket.close();
    } catch (IOException cause) {
      throw new SourceException("Cannot close the connection to " + address, cause);
    }
  }
}

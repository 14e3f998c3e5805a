package io.arrowraft.sql.mysql;

import io.arrowraft.config.Configuration;
import io.arrowraft.rpc.grpc.tls.ServerCertificate;
import io.arrowraft.sql.SqlEngine;
import io.arrowraft.sql.binlog.capture.BinlogWriter;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.mysql.wire.ClientSocket;
import io.arrowraft.sql.mysql.wire.PacketMemoryPool;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the MySQL protocol for an engine. Thread-safe. */
public final class MySqlServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MySqlServer.class);
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(25);
  private static final Duration ACCEPT_RETRY_DELAY = Duration.ofMillis(100);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);
  private static final int BACKLOG = 1_024;

  private final ServerResources resources;
  private final ServerSocket listener;
  private final BinlogWriter binlog;
  private final Set<MySqlConnection> connections = ConcurrentHashMap.newKeySet();

  /** Has at most two threads for each connection, and one that accepts them. */
  private final ExecutorService threads = Executors.newCachedThreadPool(daemons("mysql-"));

  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(daemons("mysql-timer-"));

  private MySqlServer(ServerResources resources, ServerSocket listener) {
    this.resources = resources;
    this.listener = listener;
    this.binlog =
        new BinlogWriter(
            resources.engine().context(),
            resources.settings().get(SqlSettings.HOST) + ":" + listener.getLocalPort());
  }

  /**
   * Listens on the address in the engine's settings.
   *
   * @throws IllegalArgumentException if the TLS settings are invalid, or if other machines could
   *     connect while an administrator has no password
   * @throws UncheckedIOException if the address cannot be bound
   */
  public static MySqlServer start(SqlEngine engine) {
    Configuration settings = engine.context().settings();
    InetSocketAddress address =
        new InetSocketAddress(settings.get(SqlSettings.HOST), settings.get(SqlSettings.MYSQL_PORT));
    if (!address.isUnresolved()) {
      engine.accounts().requireSafeToListen(address.getAddress());
    }
    long started = System.nanoTime();
    ServerResources resources =
        new ServerResources(
            engine,
            certificate(settings),
            PasswordKey.OF_PROCESS,
            new PacketMemoryPool(settings.get(SqlSettings.PACKET_MEMORY_MAX)),
            () -> TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - started),
            new LongAdder());
    MySqlServer server;
    try {
      server = new MySqlServer(resources, listen(address));
    } catch (IOException failure) {
      resources.certificate().ifPresent(ServerCertificate::close);
      throw new UncheckedIOException(
          "Cannot listen on %s:%d for the MySQL protocol: %s. Choose another host or port."
              .formatted(address.getHostString(), address.getPort(), failure.getMessage()),
          failure);
    }
    long interval = CHECK_INTERVAL.toMillis();
    server.timer.scheduleWithFixedDelay(server::check, interval, interval, TimeUnit.MILLISECONDS);
    server.threads.execute(server::acceptAll);
    server.binlog.start();
    return server;
  }

  private static Optional<ServerCertificate> certificate(Configuration settings) {
    String chain = settings.get(SqlSettings.TLS_CERT_PATH);
    String key = settings.get(SqlSettings.TLS_KEY_PATH);
    if (chain.isEmpty() && key.isEmpty() && !settings.get(SqlSettings.REQUIRE_SECURE_TRANSPORT)) {
      return Optional.empty();
    }
    if (chain.isEmpty() || key.isEmpty()) {
      throw new IllegalArgumentException(
          "TLS needs both %s and %s, but they are '%s' and '%s'."
              .formatted(SqlSettings.TLS_CERT_PATH, SqlSettings.TLS_KEY_PATH, chain, key));
    }
    return Optional.of(new ServerCertificate(chain, key));
  }

  private static ServerSocket listen(InetSocketAddress address) throws IOException {
    ServerSocket listener = new ServerSocket();
    try {
      listener.setReuseAddress(true);
      listener.bind(address, BACKLOG);
      return listener;
    } catch (IOException failure) {
      listener.close();
      throw failure;
    }
  }

  private static ThreadFactory daemons(String prefix) {
    AtomicInteger count = new AtomicInteger();
    return task -> {
      Thread thread = new Thread(task, prefix + count.incrementAndGet());
      thread.setDaemon(true);
      return thread;
    };
  }

  /** Returns the port on which the server listens. */
  public int port() {
    return listener.getLocalPort();
  }

  /** Returns the number of open connections, including those that have not authenticated. */
  int connectionCount() {
    return connections.size();
  }

  /** Returns the bytes that connections have reserved. */
  long reservedBytes() {
    return resources.memory().reservedBytes();
  }

  private void acceptAll() {
    while (!listener.isClosed()) {
      try {
        admit(listener.accept());
      } catch (IOException | RuntimeException | OutOfMemoryError failure) {
        if (!listener.isClosed()) {
          // Usually the process has run out of files or threads, until some connections end.
          LOG.warn("Failed to accept a MySQL connection", failure);
          LockSupport.parkNanos(ACCEPT_RETRY_DELAY.toNanos());
        }
      }
    }
  }

  private void admit(Socket accepted) throws IOException {

    MySqlConnection connection = null;
    try {
      Duration timeout = resources.settings().get(SqlSettings.WRITE_TIMEOUT);
      connection = new MySqlConnection(resources, new ClientSocket(accepted, timeout));
      start(connection);
    } catch (IOException | RuntimeException | OutOfMemoryError failure) {
      if (connection != null) {
        connections.remove(connection);
        connection.disconnect();
      }
      accepted.close();
      throw failure;
    }
  }

  private void start(MySqlConnection connection) {
    connections.add(connection);
    threads.execute(
        () -> {
          try {
            connection.run();
          } finally {
            connections.remove(connection);
          }
        });
  }

  private void check() {
    for (MySqlConnection connection : connections) {
      try {
        connection.check(threads);
      } catch (RuntimeException | OutOfMemoryError failure) {
        // An exception would cancel all later checks.
        if (!threads.isShutdown()) {
          LOG.error("Failed to check a MySQL connection", failure);
        }
      }
    }
  }

  /** Closes the port, so that a load balancer retries on another server. */
  public void stopAccepting() {
    try {
      listener.close();
    } catch (IOException failure) {
      throw new UncheckedIOException("Failed to close the MySQL port", failure);
    }
  }

  /** Closes all connections and waits for their sessions to end. It does not close the engine. */
  @Override
  public void close() {
    try {
      stopAccepting();
      // No connection can start after this call.
      threads.shutdown();
      connections.forEach(MySqlConnection::disconnect);
      if (!threads.awaitTermination(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
        LOG.atWarn()
            .addKeyValue("connections", connections.size())
            .log("Some MySQL connections did not end in time");
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } finally {
      timer.shutdownNow();
      binlog.close();
      resources.certificate().ifPresent(ServerCertificate::close);
    }
  }
}

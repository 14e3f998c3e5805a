package io.arrowraft.sql.flight;

import io.arrowraft.config.Configuration;
import io.arrowraft.rpc.grpc.PartialRequests;
import io.arrowraft.sql.SqlEngine;
import io.arrowraft.sql.config.SqlSettings;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.NettyServerBuilder;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.arrow.flight.FlightServer;
import org.apache.arrow.flight.Location;

/** Serves Arrow Flight SQL. */
public final class FlightSqlServer implements AutoCloseable {
  private static final int CALLS_PER_CONNECTION_MAX = 128;
  private static final int HEADER_BYTES_MAX = 16 << 10;

  /** The bytes that gRPC queues for one result before the statement is paused. */
  private static final int SEND_QUEUE_BYTES = 2 << 20;

  /** Interval of the pings that detect a client whose machine has failed. */
  private static final int KEEP_ALIVE_SECONDS = 60;

  private final FlightResources resources;
  private final FlightSessions sessions;
  private final FlightServer server;

  private FlightSqlServer(FlightResources resources, FlightSessions sessions, FlightServer server) {
    this.resources = resources;
    this.sessions = sessions;
    this.server = server;
  }

  /**
   * Listens on the address in the engine's settings.
   *
   * @throws IllegalArgumentException if the settings do not allow listening there
   * @throws UncheckedIOException if the port is in use or a certificate is unreadable
   */
  public static FlightSqlServer start(SqlEngine engine) {
    Configuration settings = engine.context().settings();
    String host = settings.get(SqlSettings.HOST);
    int port = settings.get(SqlSettings.FLIGHT_PORT);
    FlightResources resources = FlightResources.create(engine);
    try {
      engine.accounts().requireSafeToListen(InetAddress.getByName(host));
      FlightSessions sessions = new FlightSessions(resources);
      FlightServer server = listener(resources, sessions).build().start();
      return new FlightSqlServer(resources, sessions, server);
    } catch (IOException failure) {
      resources.close();
      Throwable reason = failure.getCause() == null ? failure : failure.getCause();
      throw new UncheckedIOException(
          "Cannot serve Flight SQL on %s:%d: %s. Check the settings host, flight.port and tls.*."
              .formatted(host, port, reason.getMessage()),
          failure);
    } catch (RuntimeException failure) {
      resources.close();
      throw failure;
    }
  }

  private static FlightServer.Builder listener(FlightResources resources, FlightSessions sessions)
      throws IOException {
    Configuration settings = resources.settings();
    Authentication authentication = new Authentication(resources.engine(), sessions);
    BudgetNegotiator negotiator =
        new BudgetNegotiator(negotiator(settings), resources.engine().connections());
    Consumer<NettyServerBuilder> transport =
        grpc ->
            grpc.protocolNegotiator(negotiator)
                .addTransportFilter(authentication)
                .intercept(new UploadFailures())
                .intercept(authentication)
                .maxConcurrentCallsPerConnection(CALLS_PER_CONNECTION_MAX)
                .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS);
    FlightServer.Builder builder =
        FlightServer.builder()
            .allocator(resources.allocator())
            .producer(new SqlProducer(resources))
            .executor(resources.workers())
            .maxInboundMessageSize(Math.toIntExact(settings.get(SqlSettings.FLIGHT_MESSAGE_MAX)))
            .setMaxHeaderListSize(HEADER_BYTES_MAX)
            .backpressureThreshold(SEND_QUEUE_BYTES)
            .transportHint("grpc.builderConsumer", transport.andThen(PartialRequests::install));
    String host = settings.get(SqlSettings.HOST);
    int port = settings.get(SqlSettings.FLIGHT_PORT);
    // The negotiator provides TLS.
    return builder.location(Location.forGrpcInsecure(host, port));
  }

  private static ProtocolNegotiator negotiator(Configuration settings) throws IOException {
    String certificate = settings.get(SqlSettings.TLS_CERT_PATH);
    if (!certificate.isEmpty()) {
      try (InputStream chain = new FileInputStream(certificate);
          InputStream key = new FileInputStream(settings.get(SqlSettings.TLS_KEY_PATH))) {
        return InternalProtocolNegotiators.serverTls(GrpcSslContexts.forServer(chain, key).build());
      }
    }
    if (settings.get(SqlSettings.REQUIRE_SECURE_TRANSPORT)) {
      throw new IllegalArgumentException(
          "tls.require-secure-transport is set, but the server has no certificate. Set"
              + " tls.cert-path and tls.key-path.");
    }
    return InternalProtocolNegotiators.serverPlaintext();
  }

  /** Returns the port on which the server listens. */
  public int port() {
    return server.getPort();
  }

  /** Returns the direct memory that results and uploads occupy, in bytes. */
  long allocatedBytes() {
    return resources.allocator().getAllocatedMemory();
  }

  /** Closes all sessions and connections, but not the engine. */
  @Override
  public void close() {
    server.shutdown();
    sessions.close();
    try {
      server.close();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    resources.close();
  }
}

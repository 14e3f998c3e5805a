package io.arrowraft.rpc.grpc;

import io.arrowraft.runtime.rpc.AddressMapping;
import io.arrowraft.runtime.security.SecurityOptions;
import java.time.Duration;
import java.util.Objects;

/**
 * Settings of the gRPC transport.
 *
 * @param ioThreads number of threads for socket I/O
 * @param inboundMessageBytesMax maximum size of a received message
 * @param flowControlWindowBytes flow control window of one stream
 * @param requestWindowBytes flow control window from a client to a server. Keep it small: if an
 *     overloaded server buffers more unread requests than it can process within their deadline,
 *     every response is late. Requests that wait on the client instead are dropped when they time
 *     out
 * @param callsPerConnectionMax maximum number of concurrent calls per connection. The client
 *     rejects further unary calls, which would only time out on the server. Raft peers share the
 *     I/O threads with clients, so all outstanding client calls must be read within a fraction of
 *     an election timeout and completed well within their deadline. With a limit four times the
 *     default, working off those calls took two seconds on a CPU-starved machine, and every
 *     response was late
 * @param keepAlive interval between keepalive pings on an idle connection
 * @param shutdownTimeout how long closing waits for channels and threads
 * @param security TLS settings for all connections
 * @param addressMapping where a client connects to reach an advertised address
 */
public record GrpcTransportOptions(
    int ioThreads,
    int inboundMessageBytesMax,
    int flowControlWindowBytes,
    int requestWindowBytes,
    int callsPerConnectionMax,
    Duration keepAlive,
    Duration shutdownTimeout,
    SecurityOptions security,
    AddressMapping addressMapping) {
  public GrpcTransportOptions {
    Objects.requireNonNull(security, "security");
    if (ioThreads < 1) {
      throw new IllegalArgumentException("ioThreads must be at least 1 but is " + ioThreads);
    }
    if (callsPerConnectionMax < 1) {
      throw new IllegalArgumentException(
          "callsPerConnectionMax must be at least 1 but is " + callsPerConnectionMax);
    }
    if (inboundMessageBytesMax < 1 << 20) {
      throw new IllegalArgumentException(
          "inboundMessageBytesMax must be at least 1 MiB but is " + inboundMessageBytesMax);
    }
  }

  /**
   * The number of CPU cores for each I/O thread in the default configuration. It is more than one
   * because a process has several I/O thread groups and also needs CPU for other work.
   */
  private static final int PROCESSORS_PER_IO_THREAD = 4;

  /**
   * Returns the defaults: messages of up to 64 MiB, a flow control window of 4 MiB (64 KiB for
   * client requests), a keepalive ping every 10 s, and one I/O thread per four cores. Concentrating
   * traffic on few threads reduces the number of system calls.
   */
  public static GrpcTransportOptions defaults() {
    return new GrpcTransportOptions(
        Math.max(1, Runtime.getRuntime().availableProcessors() / PROCESSORS_PER_IO_THREAD),
        64 << 20,
        4 << 20,
        64 << 10,
        1_024,
        Duration.ofSeconds(10),
        Duration.ofSeconds(5),
        SecurityOptions.none(),
        AddressMapping.NONE);
  }

  public GrpcTransportOptions withIoThreads(int threads) {
    return new GrpcTransportOptions(
        threads,
        inboundMessageBytesMax,
        flowControlWindowBytes,
        requestWindowBytes,
        callsPerConnectionMax,
        keepAlive,
        shutdownTimeout,
        security,
        addressMapping);
  }

  public GrpcTransportOptions withSecurity(SecurityOptions other) {
    return new GrpcTransportOptions(
        ioThreads,
        inboundMessageBytesMax,
        flowControlWindowBytes,
        requestWindowBytes,
        callsPerConnectionMax,
        keepAlive,
        shutdownTimeout,
        other,
        addressMapping);
  }

  public GrpcTransportOptions withAddressMapping(AddressMapping mapping) {
    return new GrpcTransportOptions(
        ioThreads,
        inboundMessageBytesMax,
        flowControlWindowBytes,
        requestWindowBytes,
        callsPerConnectionMax,
        keepAlive,
        shutdownTimeout,
        security,
        mapping);
  }
}

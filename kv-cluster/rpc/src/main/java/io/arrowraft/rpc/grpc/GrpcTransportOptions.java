package io.arrowraft.rpc.grpc;

import io.arrowraft.runtime.security.SecurityOptions;
import java.time.Duration;
import java.util.Objects;

/**
 * Settings of the gRPC transport.
 *
 * @param ioThreads threads that read and write sockets
 * @param inboundMessageBytesMax the largest message taken
 * @param flowControlWindowBytes how much may be under way on one stream
 * @param requestWindowBytes the same from a client to a server. What a server has not read grows
 *     old unseen: with more of it than is done within a deadline, a full server answers nobody in
 *     time, however long it works. What waits at the client is given up when it is late
 * @param callsPerConnectionMax calls that one client connection may have under way at a server; the
 *     client refuses to send further unary ones, which could only wait there until they are late.
 *     Peers share the I/O threads with clients, so that what clients have under way must be read
 *     within a fraction of an election's time, and answered well within its deadline: four times as
 *     many took two seconds on a machine that was short of processors, and every answer came late
 * @param keepAlive how often an idle connection is probed
 * @param shutdownBound how long closing waits for channels and threads
 * @param security of every connection
 */
public record GrpcTransportOptions(
    int ioThreads,
    int inboundMessageBytesMax,
    int flowControlWindowBytes,
    int requestWindowBytes,
    int callsPerConnectionMax,
    Duration keepAlive,
    Duration shutdownBound,
    SecurityOptions security) {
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

  /** Processors for each I/O thread: a process has several groups of them, and other work to do. */
  private static final int PROCESSORS_PER_IO_THREAD = 4;

  /**
   * Messages of up to 64 MiB, windows of 4 MiB and 64 KiB, a probe each 10 s, and as few I/O
   * threads as the machine needs: what arrives on one thread is read, and answered, with fewer
   * system calls.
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
        SecurityOptions.none());
  }

  public GrpcTransportOptions withIoThreads(int threads) {
    return new GrpcTransportOptions(
        threads,
        inboundMessageBytesMax,
        flowControlWindowBytes,
        requestWindowBytes,
        callsPerConnectionMax,
        keepAlive,
        shutdownBound,
        security);
  }

  public GrpcTransportOptions withSecurity(SecurityOptions other) {
    return new GrpcTransportOptions(
        ioThreads,
        inboundMessageBytesMax,
        flowControlWindowBytes,
        requestWindowBytes,
        callsPerConnectionMax,
        keepAlive,
        shutdownBound,
        other);
  }
}

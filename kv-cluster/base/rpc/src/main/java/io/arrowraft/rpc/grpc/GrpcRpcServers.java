package io.arrowraft.rpc.grpc;

import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.rpc.budget.ConnectionBudget;
import io.arrowraft.rpc.grpc.tls.ServerTls;
import io.arrowraft.rpc.http.CsrfGuard;
import io.arrowraft.rpc.http.HttpHandler;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcServer;
import io.arrowraft.runtime.rpc.RpcServers;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.security.AuditLog;
import io.arrowraft.runtime.threads.OpenResources;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.grpc.MetricCollectingServerInterceptor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Creates gRPC servers. Thread-safe. */
public final class GrpcRpcServers implements RpcServers {
  private final String name;
  private final GrpcTransportOptions options;
  private final TimeSource time;
  private final Optional<HttpHandler> http;
  private final Optional<MeterRegistry> meters;

  /** The shared I/O threads. If empty, each server starts its own. */
  private final Optional<IoThreads> shared;

  private final ConnectionBudget budget;

  /**
   * Creates a server factory.
   *
   * @param name the prefix of the I/O threads' names
   * @param time the clock used to convert callers' timeouts into deadlines for handlers
   */
  public GrpcRpcServers(String name, GrpcTransportOptions options, TimeSource time) {
    this(
        name,
        options,
        time,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        ConnectionBudget.forMemory(Runtime.getRuntime().maxMemory(), time));
  }

  private GrpcRpcServers(
      String name,
      GrpcTransportOptions options,
      TimeSource time,
      Optional<HttpHandler> http,
      Optional<MeterRegistry> meters,
      Optional<IoThreads> shared,
      ConnectionBudget budget) {
    this.budget = budget;
    this.name = name;
    this.options = options;
    this.time = time;
    this.http = http;
    this.meters = meters;
    this.shared = shared;
  }

  /** Returns a copy whose servers use the given threads, which must outlive them. */
  public GrpcRpcServers withThreads(IoThreads threads) {
    return new GrpcRpcServers(name, options, time, http, meters, Optional.of(threads), budget);
  }

  /** Returns a copy whose servers also serve HTTP/1.1 on their gRPC port. */
  public GrpcRpcServers withHttp(HttpHandler handler) {
    return new GrpcRpcServers(name, options, time, Optional.of(handler), meters, shared, budget);
  }

  /** Returns a copy whose servers record call counts and latencies per method. */
  public GrpcRpcServers withMeters(MeterRegistry registry) {
    return new GrpcRpcServers(name, options, time, http, Optional.of(registry), shared, budget);
  }

  /** Returns a copy whose servers share the given budget. */
  public GrpcRpcServers withBudget(ConnectionBudget ofProcess) {
    return new GrpcRpcServers(name, options, time, http, meters, shared, ofProcess);
  }

  @Override
  public RpcServer bind(String host, int port, List<RpcService> services) {
    InetSocketAddress listening = new InetSocketAddress(host, port);
    options.security().requireSafe(listening);
    OpenResources opened = new OpenResources();
    AuditLog audit = opened.add(new AuditLog(time));
    try {
      InternalProtocolNegotiator.ProtocolNegotiator negotiator =
          options.security().hasTls()
              ? new TlsNegotiator(opened.add(new ServerTls(options.security())), negotiator(audit))
              : negotiator(audit);
      IoThreads ioThreads =
          shared.orElseGet(
              () ->
                  opened.add(
                      IoThreads.start(
                          name + "-server-io", options.ioThreads(), options.shutdownTimeout())));
      Server server = server(listening, negotiator, ioThreads, services, audit);
      server.start();
      return new Bound(server, host + ":" + server.getPort(), opened, options.shutdownTimeout());
    } catch (IOException rejected) {
      opened.close();
      throw new RpcException(
          RpcStatus.UNAVAILABLE,
          "Cannot listen on %s:%d: %s. Choose another port, or stop the process that is using it."
              .formatted(host, port, rootMessage(rejected)),
          rejected);
    } catch (RuntimeException rejected) {
      opened.close();
      throw rejected;
    }
  }

  private Server server(
      InetSocketAddress listening,
      InternalProtocolNegotiator.ProtocolNegotiator negotiator,
      IoThreads ioThreads,
      List<RpcService> services,
      AuditLog audit) {
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(listening)
            .channelType(IoThreads.serverChannelType())
            .bossEventLoopGroup(ioThreads.group())
            .workerEventLoopGroup(ioThreads.group())
            .protocolNegotiator(
                new InboundLimitNegotiator(negotiator, options.flowControlWindowBytes(), budget))
            .directExecutor()
            .maxInboundMessageSize(options.inboundMessageBytesMax())
            .flowControlWindow(options.requestWindowBytes())
            .maxConcurrentCallsPerConnection(options.callsPerConnectionMax())
            .permitKeepAliveTime(1, TimeUnit.SECONDS)
            .permitKeepAliveWithoutCalls(true)
            .addService(
                RequestMarshaller.checked(
                    new HealthStatusManager().getHealthService().bindService()));
    PartialRequests.install(builder);
    meters.ifPresent(
        registry -> builder.intercept(new MetricCollectingServerInterceptor(registry)));
    services.forEach(service -> builder.addService(definition(service, ioThreads, audit)));
    return builder.build();
  }

  private InternalProtocolNegotiator.ProtocolNegotiator negotiator(AuditLog audit) {
    return http.isPresent()
        ? new SharedPort(http.get(), new CsrfGuard(options.security()), audit)
        : InternalProtocolNegotiators.serverPlaintext();
  }

  private ServerServiceDefinition definition(
      RpcService service, IoThreads ioThreads, AuditLog audit) {
    ServerServiceDefinition.Builder builder = ServerServiceDefinition.builder(service.name());
    service
        .bindings()
        .values()
        .forEach(binding -> add(builder, AuditedCalls.of(binding), ioThreads, audit));
    return builder.build();
  }

  private <Q, R> void add(
      ServerServiceDefinition.Builder builder,
      RpcService.Binding<Q, R> binding,
      IoThreads ioThreads,
      AuditLog audit) {
    builder.addMethod(
        RequestMarshaller.checked(RpcMethods.descriptor(binding.method())),
        binding.unary() != null
            ? new UnaryServerCall<>(binding.unary(), time, ioThreads, audit)
            : new StreamServerCall<>(
                new StreamQuota<>(binding.stream(), StreamQuota.STREAMS_MAX),
                time,
                ioThreads,
                audit));
  }

  private static String rootMessage(Throwable failure) {
    Throwable root = failure;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    return root.getMessage();
  }

  private record Bound(
      Server server, String address, OpenResources opened, Duration shutdownTimeout)
      implements RpcServer {
    @Override
    public void close(Duration grace) {
      server.shutdown();
      try {
        if (grace.isZero() || !server.awaitTermination(grace.toMillis(), TimeUnit.MILLISECONDS)) {
          server.shutdownNow();
          server.awaitTermination(shutdownTimeout.toMillis(), TimeUnit.MILLISECONDS);
        }
      } catch (InterruptedException interrupted) {
        server.shutdownNow();
        Thread.currentThread().interrupt();
      }
      opened.close();
    }
  }
}

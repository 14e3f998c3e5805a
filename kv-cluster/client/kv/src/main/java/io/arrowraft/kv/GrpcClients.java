package io.arrowraft.kv;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.RoutingException;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.pd.client.PdException;
import io.arrowraft.rpc.grpc.GrpcRpcClient;
import io.arrowraft.rpc.grpc.GrpcTransportOptions;
import io.arrowraft.runtime.Environment;
import io.arrowraft.runtime.FaultHandler;
import io.arrowraft.runtime.rpc.AddressMapping;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.threads.BackgroundThreads;
import io.arrowraft.runtime.threads.SystemRandom;
import io.arrowraft.runtime.threads.SystemTime;
import io.arrowraft.runtime.threads.ThreadLoopFactory;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates clients that use real threads and gRPC connections. Each client has an event loop, a few
 * encoder threads that exit when idle, and the transport's I/O threads. Closing the client stops
 * all of them.
 */
public final class GrpcClients {
  private static final Logger LOG = LoggerFactory.getLogger(GrpcClients.class);

  private GrpcClients() {}

  /** Creates a client on an environment and a transport, which {@code afterClose} releases. */
  public interface Factory<C extends KvClient> {
    C create(Environment environment, RpcClient rpc, ClientOptions options, Runnable afterClose);
  }

  /**
   * Connects to the cluster and waits for the first response from the placement driver.
   *
   * @param meters registry for the client's metrics
   * @throws RoutingException if no placement driver responds at the configured addresses
   */
  public static <C extends KvClient> C connect(
      ClientOptions options, MeterRegistry meters, Factory<C> factory) {
    CompletableFuture<Throwable> fault = new CompletableFuture<>();
    FaultHandler faults =
        (component, cause) -> {
          fault.complete(cause);
          LOG.error(
              "A client component stopped after a fatal error: component={}", component, cause);
        };
    // Create the transport first, because it throws if the certificates are missing or invalid.
    GrpcRpcClient rpc =
        new GrpcRpcClient(
            "arrowraft",
            GrpcTransportOptions.defaults()
                .withSecurity(options.security())
                .withAddressMapping(new AddressMapping(options.addressMapping())));
    ThreadLoopFactory loops =
        new ThreadLoopFactory(
            "arrowraft", faults, rpc.ioThreads().onlyThread(), BackgroundThreads.unrestricted());
    Environment environment =
        new Environment(SystemTime.INSTANCE, new SystemRandom(), loops, faults, meters);
    C client =
        factory.create(
            environment,
            rpc,
            options,
            () -> {
              // Close the loops first: they may still send requests, which needs the transport's
              // threads.
              loops.close();
              rpc.close();
            });
    fault.thenAccept(((KvClient) client)::fail);
    try {
      client.await(client.placement().clusterId());
      return client;
    } catch (PdException error) {
      client.close();
      throw error.retryable()
          ? new RoutingException(
              ErrorCode.PLACEMENT_UNREACHABLE,
              error.getMessage()
                  + (options.security().hasTls()
                      ? ""
                      : " (If the cluster uses TLS, configure TLS for the client.)"),
              error)
          : new InvalidRequestException(ErrorCode.REQUEST_REFUSED, error.getMessage(), error);
    } catch (RuntimeException failed) {
      client.close();
      throw failed;
    }
  }
}

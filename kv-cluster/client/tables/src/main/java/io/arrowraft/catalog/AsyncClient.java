package io.arrowraft.catalog;

import io.arrowraft.catalog.lease.SchemaLeases;
import io.arrowraft.catalog.lease.TableIdFence;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.RoutingException;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.GrpcClients;
import io.arrowraft.kv.KvClient;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.Environment;
import io.arrowraft.runtime.rpc.RpcClient;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A client for one cluster, with the key-value API and the tables. Operations are asynchronous; use
 * {@link #await} to block for a result.
 */
public final class AsyncClient extends KvClient {
  private static final Duration ESTIMATE_TIMEOUT = Duration.ofSeconds(1);

  private final Tables tables;

  /**
   * Creates a client on an environment and a transport that the caller continues to own. Intended
   * for simulated clusters and for processes that share threads and connections.
   */
  public AsyncClient(Environment environment, RpcClient rpc, ClientOptions options) {
    this(environment, rpc, options, () -> {});
  }

  /**
   * Creates a client on the given environment and transport.
   *
   * @param afterClose releases the environment and the transport after this client has closed
   */
  public AsyncClient(
      Environment environment, RpcClient rpc, ClientOptions options, Runnable afterClose) {
    super(environment, rpc, options, TableIdFence::new, afterClose);
    this.tables =
        new Tables(
            transactions(),
            new SchemaLeases(calls(), placement()),
            imports(),
            encoders(),
            this::estimateRowCount);
  }

  /**
   * Connects over gRPC and waits for the first response from the placement driver. The client
   * starts and owns its threads.
   *
   * @throws RoutingException with {@link ErrorCode#PLACEMENT_UNREACHABLE} if no placement driver
   *     responds at the configured addresses
   */
  public static AsyncClient connect(ClientOptions options) {
    return connect(options, new CompositeMeterRegistry());
  }

  /** Same as {@link #connect(ClientOptions)}, with a registry for the client's metrics. */
  public static AsyncClient connect(ClientOptions options, MeterRegistry meters) {
    return GrpcClients.connect(options, meters, AsyncClient::new);
  }

  /** Returns the API for creating and opening tables by name. */
  public Tables tables() {
    return tables;
  }

  /** Returns the record of the last backup and of running backups and restores. */
  public BackupStatus backupStatus() {
    return new BackupStatus(transactions());
  }

  /**
   * Returns the placement driver's estimate of the row count of a range, or 0 if none is available.
   */
  private CompletableFuture<Long> estimateRowCount(KeyRange range) {
    return Async.within(
            placement()
                .rangeStatistics(
                    KeySpace.TRANSACTIONAL.regionKey(Bytes.wrap(range.start().toByteArray())),
                    KeySpace.TRANSACTIONAL.regionKey(Bytes.wrap(range.end().toByteArray()))),
            ESTIMATE_TIMEOUT,
            calls().loop(),
            () -> new IllegalStateException("Timed out waiting for range statistics"))
        .handle((statistics, failure) -> failure == null ? statistics.approximateKeys() : 0L);
  }
}

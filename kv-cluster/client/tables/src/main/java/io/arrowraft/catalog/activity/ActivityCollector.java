package io.arrowraft.catalog.activity;

import com.google.protobuf.InvalidProtocolBufferException;
import io.arrowraft.catalog.activity.ClusterActivity.ServerReport;
import io.arrowraft.kv.KvClient;
import io.arrowraft.pd.client.StoreInfo;
import io.arrowraft.proto.kvrpcpb.GetLockWaitInfoRequest;
import io.arrowraft.proto.kvrpcpb.GetLockWaitInfoResponse;
import io.arrowraft.proto.pd.SqlCollectRequest;
import io.arrowraft.proto.pd.SqlCollectResponse;
import io.arrowraft.proto.pd.SqlReport;
import io.arrowraft.proto.pd.SqlReportRequest;
import io.arrowraft.proto.pd.SqlServerInfo;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** One collection of the reports of the SQL servers and, optionally, of the stores' lock waits. */
public final class ActivityCollector {
  private static final RpcMethod<GetLockWaitInfoRequest, GetLockWaitInfoResponse> LOCK_WAITS =
      RpcMethods.of(TikvGrpc.getGetLockWaitInfoMethod());

  private final KvClient client;
  private final Duration timeout;

  // Guarded by this.
  private final List<ServerReport> servers = new ArrayList<>();
  private final GetLockWaitInfoResponse.Builder locks = GetLockWaitInfoResponse.newBuilder();
  private final List<String> warnings = new ArrayList<>();

  /**
   * Prepares a collection.
   *
   * @param timeout for each server and store. The collection takes at most three times as long
   */
  public ActivityCollector(KvClient client, Duration timeout) {
    this.client = client;
    this.timeout = timeout;
  }

  /** Collects once. */
  public CompletableFuture<ClusterActivity> collect(SqlReportRequest request, boolean withLocks) {
    return send(request, withLocks, 0).thenApply(all -> result());
  }

  /**
   * Collects once, for an SQL server. Its own report does not depend on the cluster, and is built
   * while the other requests are in flight.
   */
  public CompletableFuture<ClusterActivity> collect(
      SqlReportRequest request, boolean withLocks, SqlServerInfo self, Supplier<SqlReport> own) {
    CompletableFuture<?> others = send(request, withLocks, self.getId());
    add(new ServerReport(self, own.get()));
    return others.thenApply(all -> result());
  }

  private CompletableFuture<?> send(SqlReportRequest request, boolean withLocks, long except) {
    SqlCollectRequest.Builder relayed =
        SqlCollectRequest.newBuilder()
            .setRequest(request)
            .setTimeoutMs(timeout.toMillis())
            .setExceptServer(except);
    CompletableFuture<?> ofServers =
        receive(
            "The list of SQL servers",
            client.placement().collectSqlReports(relayed.build()),
            this::addAll);
    return withLocks ? CompletableFuture.allOf(ofServers, collectLocks()) : ofServers;
  }

  private CompletableFuture<Void> collectLocks() {
    List<CompletableFuture<?>> calls = new ArrayList<>();
    return receive(
            "The list of stores",
            client.placement().stores(),
            stores -> stores.forEach(store -> calls.add(collectLocks(store))))
        .thenCompose(listed -> CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new)));
  }

  private CompletableFuture<Void> collectLocks(StoreInfo store) {
    GetLockWaitInfoRequest request = GetLockWaitInfoRequest.getDefaultInstance();
    return receive(
        "Store " + store.id(),
        client.calls().rpc().call(store.address(), LOCK_WAITS, request, timeout),
        response -> {
          locks.mergeFrom(response);
          if (response.hasRegionError() || !response.getError().isEmpty()) {
            warn("Store " + store.id(), "it rejected the request");
          }
        });
  }

  private <T> CompletableFuture<Void> receive(
      String source, CompletableFuture<T> call, Consumer<T> consumer) {
    return Async.within(
            call,
            timeout.multipliedBy(2),
            client.calls().loop(),
            () -> new RpcException(RpcStatus.DEADLINE_EXCEEDED, "no response"))
        .handle(
            (response, failure) -> {
              call.cancel(false);
              synchronized (this) {
                if (failure == null) {
                  consumer.accept(response);
                } else {
                  warn(source, describe(Async.cause(failure)));
                }
              }
              return null;
            });
  }

  private static String describe(Throwable failure) {
    return failure instanceof RpcException rpc
        ? "the request failed with " + rpc.status()
        : String.valueOf(failure.getMessage());
  }

  private void addAll(SqlCollectResponse response) {
    if (response.getNewLeader()) {
      warnings.add("The placement driver has a new leader, so SQL servers may be missing.");
    }
    for (SqlCollectResponse.Entry entry : response.getEntriesList()) {
      String problem = entry.getProblem();
      SqlReport report = null;
      try {
        report = problem.isEmpty() ? SqlReport.parseFrom(entry.getReport()) : null;
      } catch (InvalidProtocolBufferException invalid) {
        problem = "its report is invalid";
      }
      if (report == null) {
        warn("SQL server " + entry.getServer().getAddress(), problem);
      }
      add(new ServerReport(entry.getServer(), report));
    }
  }

  private synchronized void add(ServerReport server) {
    servers.add(server);
    if (server.report() != null && server.report().getTruncated()) {
      warnings.add(
          "The report of SQL server %s is too large, and omits its least active entries."
              .formatted(server.server().getAddress()));
    }
  }

  private void warn(String source, String problem) {
    warnings.add(source + " is unavailable (" + problem + "), so the result is incomplete.");
  }

  private synchronized ClusterActivity result() {
    servers.sort(Comparator.comparing(each -> each.server().getAddress()));
    return new ClusterActivity(
        List.copyOf(servers), locks.build(), warnings.stream().sorted().toList());
  }
}

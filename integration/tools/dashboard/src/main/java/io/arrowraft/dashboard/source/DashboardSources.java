package io.arrowraft.dashboard.source;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.label.KeyLabels;
import io.arrowraft.pd.http.ClusterRecords;
import io.arrowraft.pd.http.ClusterStatus;
import io.arrowraft.pd.main.PdExtension;
import io.arrowraft.pd.member.MemberCalls;
import io.arrowraft.proto.pd.SqlCollectRequest;
import io.arrowraft.proto.pd.SqlCollectResponse;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcClient;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** The sources that all pages share. */
public final class DashboardSources {
  private static final Duration CATALOG_MAX_AGE = Duration.ofSeconds(2);

  private final EventLoop loop;
  private final TimeSource time;
  private final PdExtension.Host host;
  private final Supplier<AsyncClient> client;
  private final CachedSource<KeyLabels> catalog;
  private final CachedSource<RecordedBackups> backups;
  private final CachedSource<SqlCollectResponse> sqlServers;

  /**
   * Creates the sources. No request is sent until a page needs it.
   *
   * @param client creates the client on first use, without blocking
   */
  public DashboardSources(
      EventLoop loop, TimeSource time, PdExtension.Host host, Supplier<AsyncClient> client) {
    this.loop = loop;
    this.time = time;
    this.host = host;
    this.client = client;
    this.catalog = fromCatalog(KeyLabels::read);
    this.sqlServers =
        fromCatalog(
            connected ->
                connected
                    .placement()
                    .collectSqlReports(SqlCollectRequest.newBuilder().setTimeoutMs(500).build()));
    this.backups = fromCatalog(connected -> RecordedBackups.read(connected, time));
  }

  public EventLoop loop() {
    return loop;
  }

  public TimeSource time() {
    return time;
  }

  /** Returns a client for requests to stores, as a member of the cluster. */
  public RpcClient rpc() {
    return host.rpc();
  }

  /** Returns the metrics of this placement driver member. */
  public MeterRegistry meters() {
    return host.meters();
  }

  /** Returns the placement driver's state. Fails if this member is not the leader. */
  public CompletableFuture<ClusterStatus> cluster() {
    return Async.on(loop, host.status().status(loop));
  }

  /** Returns only the stores, which is cheaper. Fails if this member is not the leader. */
  public CompletableFuture<List<ClusterStatus.StoreEntry>> stores() {
    return Async.on(loop, host.status().stores());
  }

  /** Checks the health of the placement driver's members. */
  public CompletableFuture<List<MemberCalls.Health>> members() {
    return Async.on(loop, host.status().members());
  }

  /** Returns the last known SQL servers, with empty reports. Never fails. */
  public CompletableFuture<List<SqlCollectResponse.Entry>> sqlServers() {
    return sqlServers
        .get()
        .thenApply(known -> known.orElse(SqlCollectResponse.getDefaultInstance()).getEntriesList());
  }

  /** Returns the address of this member. */
  public String address() {
    return host.address();
  }

  /** Accesses the replicated records. The result completes on the dashboard's event loop. */
  public <T> CompletableFuture<T> records(Function<ClusterRecords, CompletableFuture<T>> call) {
    return Async.on(loop, call.apply(host.records()));
  }

  /** Runs a query that has a deadline of its own, bypassing the caches. */
  public <T> CompletableFuture<T> query(Function<AsyncClient, CompletableFuture<T>> query) {
    return Async.on(
        loop,
        CompletableFuture.completedFuture(client).thenApply(Supplier::get).thenCompose(query));
  }

  /** Returns the tables. Use {@code orElse(KeyLabels.NONE)} to continue without a catalog. */
  public CompletableFuture<Observed<KeyLabels>> catalog() {
    return catalog.get();
  }

  /** Returns the last backup, and the backups and restores in progress. */
  public CompletableFuture<Observed<RecordedBackups>> backups() {
    return backups.get();
  }

  /** Creates a cache of a query that reads the catalog. */
  public <T> CachedSource<T> fromCatalog(Function<AsyncClient, CompletableFuture<T>> query) {
    return cached(CATALOG_MAX_AGE, () -> query.apply(client.get()));
  }

  /** Creates a cache of a query that has a deadline of its own. */
  public <T> CachedSource<T> cached(Duration maxAge, Supplier<CompletableFuture<T>> query) {
    return new CachedSource<>(loop, time, maxAge, query);
  }
}

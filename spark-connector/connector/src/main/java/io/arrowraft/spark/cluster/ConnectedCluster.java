package io.arrowraft.spark.cluster;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.change.SchemaJob;
import io.arrowraft.catalog.name.CatalogNames;
import io.arrowraft.catalog.view.ViewDefinition;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.coprocessor.plan.PlanCodec;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.coprocessor.read.IndexLookupReader;
import io.arrowraft.coprocessor.read.ReadLimits;
import io.arrowraft.coprocessor.read.ReadRequest;
import io.arrowraft.coprocessor.read.RegionSlice;
import io.arrowraft.coprocessor.read.TableReader;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.coprocessor.QueryTag;
import io.arrowraft.kv.coprocessor.ReplicaRouting;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.txn.ClusterTime;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.spark.cluster.history.ClusterHistory;
import io.arrowraft.spark.cluster.history.StoredHistory;
import io.arrowraft.spark.planner.cluster.ScanHost;
import io.arrowraft.spark.planner.cluster.connection.ClusterStatistics;
import io.arrowraft.spark.planner.cluster.connection.RangeSizes;
import io.arrowraft.spark.planner.cluster.connection.SharedClients;
import io.arrowraft.spark.planner.cluster.connection.SparkCallers;
import io.arrowraft.spark.planner.columnar.BatchSource;
import io.arrowraft.spark.planner.columnar.ReadTask;
import io.arrowraft.spark.planner.error.ClusterFailures;
import io.arrowraft.spark.planner.options.ClusterLocation;
import io.arrowraft.spark.planner.options.HoldTimes;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import io.arrowraft.spark.write.transaction.CommitMarker;
import io.arrowraft.spark.write.transaction.DistributedRowTransaction;
import io.arrowraft.spark.write.transaction.RowTransaction;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** A {@link TikvCluster} that is reached through its placement driver addresses. Thread-safe. */
public final class ConnectedCluster implements TikvCluster {
  private final ClusterLocation location;
  private final ScanHost host;
  private final boolean stale;

  private ConnectedCluster(ClusterLocation location, ScanHost host, boolean stale) {
    this.stale = stale;
    this.location = location;
    this.host = host;
  }

  /**
   * Connects to the cluster at the given location. Only scans and writes require an active Spark
   * session.
   *
   * @throws RuntimeException {@code TikvException.Code#NO_PLACEMENT_DRIVER} if no placement driver
   *     responds
   */
  public static TikvCluster at(ClusterLocation location) {
    return at(location, ScanHost.SPARK);
  }

  /** Like {@link #at(ClusterLocation)}, for scans that run in the given host. */
  public static TikvCluster at(ClusterLocation location, ScanHost host) {
    return at(location, host, false);
  }

  /**
   * Like {@link #at(ClusterLocation, ScanHost)}.
   *
   * @param stale whether scans and estimates of tables are stale reads, which avoid requests to
   *     other zones
   */
  public static TikvCluster at(ClusterLocation location, ScanHost host, boolean stale) {
    SharedClients.instance().to(location);
    return new ConnectedCluster(location, host, stale);
  }

  @Override
  public ScanHost host() {
    return host;
  }

  private <T> T call(Function<AsyncClient, CompletionStage<T>> request) {
    return ClusterFailures.translated(() -> await(request));
  }

  private <T> T await(Function<AsyncClient, CompletionStage<T>> request) {
    AsyncClient client = SharedClients.instance().to(location).client();
    return client.await(request.apply(client));
  }

  @Override
  public long timestamp() {
    return call(AsyncClient::timestamp).value();
  }

  @Override
  public long timestampAt(long millis) {
    return call(client -> new ClusterTime(client.transactions()).timestampAt(millis)).value();
  }

  @Override
  public List<String> namespaces() {
    return call(client -> client.tables().namespaces().list());
  }

  @Override
  public List<TableName> tables() {
    return call(client -> client.tables().tables());
  }

  @Override
  public List<TableName> tables(String namespace) {
    return call(client -> client.tables().tables(namespace));
  }

  @Override
  public Optional<TableSchema> table(TableName name) {
    return found(client -> client.tables().latestSchema(name));
  }

  @Override
  public Optional<TableSchema> tableAt(TableName name, long timestamp) {
    return found(
        client -> client.tables().schema(client.snapshotAt(new Timestamp(timestamp)), name));
  }

  private Optional<TableSchema> found(Function<AsyncClient, CompletionStage<TableSchema>> request) {
    try {
      return Optional.of(await(request));
    } catch (ArrowraftException rejected) {
      if (rejected.code() == ErrorCode.UNKNOWN_TABLE
          || rejected.code() == ErrorCode.UNKNOWN_NAMESPACE) {
        return Optional.empty();
      }
      throw ClusterFailures.translate(rejected);
    } catch (CancellationException interrupted) {
      throw ClusterFailures.translate(interrupted);
    }
  }

  @Override
  public Optional<ViewDefinition> view(TableName name, OptionalLong timestamp) {
    return call(
        client ->
            snapshot(client, timestamp).thenCompose(at -> client.tables().views().find(at, name)));
  }

  @Override
  public List<TableName> views(String namespace) {
    return call(client -> client.snapshot().thenCompose(now -> CatalogNames.views(now, namespace)));
  }

  @Override
  public List<TableName> spellings(TableName name, OptionalLong timestamp) {
    return call(
        client -> snapshot(client, timestamp).thenCompose(at -> CatalogNames.spellings(at, name)));
  }

  private static CompletableFuture<SnapshotReader> snapshot(
      AsyncClient client, OptionalLong timestamp) {
    return timestamp.isPresent()
        ? CompletableFuture.completedFuture(client.snapshotAt(new Timestamp(timestamp.getAsLong())))
        : client.snapshot();
  }

  @Override
  public boolean createTable(TableDefinition definition) {
    return call(
        client -> client.tables().createTableIfAbsent(definition, ClusterCatalog.nameMatching()));
  }

  @Override
  public boolean replaceTable(TableDefinition definition) {
    return runIfTableExists(
        client -> client.tables().alter().replaceTable(definition).thenCompose(SchemaJob::done));
  }

  @Override
  public boolean dropTable(TableName name) {
    return runIfTableExists(client -> client.tables().dropTable(name.toString()));
  }

  /** Runs an operation on a table. Returns false if the table does not exist. */
  private boolean runIfTableExists(Function<AsyncClient, CompletionStage<Void>> work) {
    try {
      await(work);
      return true;
    } catch (ArrowraftException rejected) {
      if (rejected.code() == ErrorCode.UNKNOWN_TABLE) {
        return false;
      }
      throw ClusterFailures.translate(rejected);
    }
  }

  @Override
  public RowTransaction write(TableSchema table, long timestamp, int shares) {
    return DistributedRowTransaction.begin(location, table, timestamp, shares);
  }

  @Override
  public Optional<RowTransaction> writeOnce(
      TableSchema table, long timestamp, int shares, CommitMarker batch) {
    return DistributedRowTransaction.beginOnce(location, table, timestamp, shares, batch);
  }

  @Override
  public List<RegionSlice> regions(List<KeyRange> ranges, ReplicaRouting routing) {
    return requestRegions(ranges, routing).get();
  }

  /**
   * Spark needs current regions, because it derives tasks and broadcasts from them. A host that
   * reads each scan as one task uses them only for estimates, and its reader locates the regions
   * itself.
   */
  @Override
  public Supplier<List<RegionSlice>> requestRegions(List<KeyRange> ranges, ReplicaRouting routing) {
    RangeSizes sizes = SharedClients.instance().to(location).regions();
    CompletableFuture<List<RegionSlice>> regions =
        stale
            ? sizes.cached(ranges)
            : host.regionsPerTask().isPresent()
                ? sizes.recent(ranges, routing)
                : sizes.current(ranges, routing);
    return () -> call(client -> regions);
  }

  @Override
  public CompletableFuture<Hold> holdVersions(String service, long timestamp, HoldTimes times) {
    return SharedClients.instance()
        .to(location)
        .client()
        .serviceSafePoint(service, new Timestamp(timestamp))
        .keepAlive(times.orphaned(), times.atMost())
        .thenApply(hold -> hold::close);
  }

  @Override
  public boolean registerSafePoint(String service, long timestamp, Duration timeToLive) {
    AsyncClient client = SharedClients.instance().to(location).client();
    return ClusterFailures.translated(
        () ->
            client.await(
                client.serviceSafePoint(service, new Timestamp(timestamp)).register(timeToLive)));
  }

  /**
   * Tests whether versions at the timestamp are retained by trying to register a service safe point
   * there. Comparing with the GC safe point is not reliable, because the GC safe point advances
   * some time after registrations start being rejected.
   */
  @Override
  public boolean isRetained(long timestamp) {
    // Include the timestamp in the id: service safe points have owners, and another user may
    // already own a fixed id.
    return registerSafePoint("spark-probe-" + timestamp, timestamp, Duration.ZERO);
  }

  @Override
  public Map<String, String> namespace(String namespace) {
    return call(client -> client.tables().namespaces().properties(namespace));
  }

  @Override
  public boolean acceptsImport(TableSchema table) {
    KeyRange rows = TableKeys.tableRange(table.tableId());
    Timestamp now = new Timestamp(timestamp());
    try {
      return await(client -> client.snapshotAt(now).scan(rows.start(), rows.end(), 1))
          .pairs()
          .isEmpty();
    } catch (RuntimeException failure) {
      // A user that may insert but not read can still append in a transaction.
      if (failure instanceof ArrowraftException denied
          && denied.code() == ErrorCode.PERMISSION_DENIED) {
        return false;
      }
      throw ClusterFailures.translate(failure);
    }
  }

  @Override
  public ClusterCatalog catalog() {
    return new ClusterCatalog(location);
  }

  @Override
  public KeyValueSource pairs(KeySpace space) {
    return new KeyValueSource(location, space);
  }

  @Override
  public ClusterStatistics statistics() {
    ClusterStatistics statistics = SharedClients.instance().to(location).statistics();
    return stale ? statistics.stale() : statistics;
  }

  @Override
  public ClusterHistory history() {
    return new StoredHistory(location);
  }

  @Override
  public BatchSource batches(TikvReadOptions options) {
    BatchSource stores =
        new StoreBatchSource(
            location,
            options.prefetchBatches(),
            options.timeout().toSeconds(),
            stale ? ReplicaRouting.STALE : options.routing(),
            host.regionsPerTask().orElse(0),
            host.acceptsDictionaries(),
            host.query().orElse(null));
    return host.uncommitted()
        .<BatchSource>map(
            rows ->
                task -> rows.open(task, stores, SharedClients.instance().to(location).allocator()))
        .orElse(stores);
  }

  @Override
  public String address() {
    return location.pdAddresses();
  }

  @Override
  public boolean isSameAs(TikvCluster other) {
    return TikvCluster.super.isSameAs(other)
        || (other instanceof ConnectedCluster connected && id() == connected.id());
  }

  private long id() {
    return call(client -> client.placement().clusterId());
  }

  /**
   * Batch source that reads from the stores. It is sent to executors, so it contains only plain
   * values.
   *
   * @param streams the number of regions to read at the same time, or 0 for the default
   * @param query null for the query of the Spark job that reads
   */
  private record StoreBatchSource(
      ClusterLocation location,
      int prefetchBatches,
      long timeoutSeconds,
      ReplicaRouting routing,
      int streams,
      boolean dictionaries,
      QueryTag query)
      implements BatchSource {
    private static final long serialVersionUID = 1L;

    /**
     * Number of concurrent streams for queries served from column chunk headers, where round trips
     * are the only significant cost.
     */
    private static final int CHEAP_STREAMS = 16;

    @Override
    public TableReader open(ReadTask task) {
      TableReader scan = new ClusterFailures.Reader(ClusterFailures.translated(() -> reader(task)));
      return task.lookupPlan().length == 0
          ? scan
          : new IndexLookupReader(
              TableKeys.tableIdOf(task.ranges().get(0)).orElseThrow(),
              scan,
              rows -> open(ReadTask.of(task.lookupPlan(), rows, task.timestamp())));
    }

    private TableReader reader(ReadTask task) {
      PlanRequest plan =
          PlanCodec.decode(task.plan()).withAcceptsDictionaries(dictionaries && !task.ofIndex());
      ReadLimits limits =
          ReadLimits.defaults()
              .withPrefetchBatches(prefetchBatches)
              .withTimeout(Duration.ofSeconds(timeoutSeconds));
      if (streams > 0) {
        // The first regions often satisfy a limit, so such a read starts with few streams.
        boolean limited = plan.plan().steps().stream().anyMatch(PlanStep.Limit.class::isInstance);
        limits =
            limits
                .withStreamsMax(streams)
                .withStreamsFirst(limited ? limits.streamsFirst() : streams);
      }
      return SharedClients.instance()
          .to(location)
          .readers()
          .open(
              new ReadRequest(
                  plan,
                  task.keyRanges(),
                  new Timestamp(task.timestamp()),
                  plan.onlyIfCheap()
                      ? limits.withStreamsFirst(CHEAP_STREAMS).withStreamsMax(CHEAP_STREAMS)
                      : limits,
                  routing,
                  query == null ? SparkCallers.currentQuery() : query));
    }
  }
}

package io.arrowraft.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.dashboard.page.PageServer;
import io.arrowraft.dashboard.source.DashboardSources;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.pd.flow.HotRegion;
import io.arrowraft.pd.flow.Rates;
import io.arrowraft.pd.gc.GarbageCollection;
import io.arrowraft.pd.history.History;
import io.arrowraft.pd.http.ClusterRecords;
import io.arrowraft.pd.http.ClusterStatus;
import io.arrowraft.pd.job.JobRegistry;
import io.arrowraft.pd.main.PdExtension;
import io.arrowraft.pd.member.MemberCalls;
import io.arrowraft.pd.operator.OperatorProgress;
import io.arrowraft.pd.placement.PrimaryZones;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.settings.EffectiveSettings;
import io.arrowraft.pd.settings.PdSettings;
import io.arrowraft.pd.settings.ScheduleConfig;
import io.arrowraft.pd.state.NotLeaderException;
import io.arrowraft.pd.state.PdState;
import io.arrowraft.pd.state.ServiceSafePointRecord;
import io.arrowraft.pd.store.StoreStatus;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.metapb.Store;
import io.arrowraft.proto.metapb.StoreLabel;
import io.arrowraft.proto.pdpb.StoreStats;
import io.arrowraft.rpc.http.HttpHandler;
import io.arrowraft.rpc.http.HttpRequest;
import io.arrowraft.rpc.http.HttpResult;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStream;
import io.arrowraft.runtime.security.Caller;
import io.arrowraft.runtime.threads.SystemTime;
import io.arrowraft.runtime.threads.ThreadLoopFactory;
import io.arrowraft.table.row.TableKeys;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** A placement driver and stores whose state a test sets directly. */
public final class FakePlacement
    implements ClusterStatus.Reader, ClusterRecords, RpcClient, AutoCloseable {
  public final List<ClusterStatus.StoreEntry> stores =
      new ArrayList<>(List.of(store(1, true), store(2, true), store(3, true)));
  public final List<RegionInfo> regions = new ArrayList<>();
  public final List<HotRegion> hotReads = new ArrayList<>();
  public final List<HotRegion> hotWrites = new ArrayList<>();
  public final List<OperatorProgress> operators = new ArrayList<>();
  public final List<ServiceSafePointRecord> services = new ArrayList<>();
  public final List<JobRegistry.Entry> jobs = new ArrayList<>();

  /** The response to each type of request, by store address. Other requests never complete. */
  public final Map<String, Object> responses = new ConcurrentHashMap<>();

  public final List<MemberCalls.Health> members = new ArrayList<>();
  public final List<History.Entry> history = new CopyOnWriteArrayList<>();
  public volatile boolean leads = true;

  private final ThreadLoopFactory loops = new ThreadLoopFactory("test", (component, cause) -> {});
  private HttpHandler server;

  public static ClusterStatus.StoreEntry store(long id, boolean connected) {
    return store(id, connected, false);
  }

  public static ClusterStatus.StoreEntry store(long id, boolean connected, boolean enforcesGrants) {
    Store meta =
        Store.newBuilder()
            .setId(id)
            .setAddress("store" + id)
            .setEnforcesGrants(enforcesGrants)
            .addLabels(
                StoreLabel.newBuilder().setKey("zone").setValue("<img src=x onerror=alert(1)>"))
            .build();
    StoreStats stats = StoreStats.newBuilder().setCapacity(1000).setAvailable(600).build();
    return new ClusterStatus.StoreEntry(
        new StoreStatus(meta, stats, Duration.ZERO, Duration.ZERO),
        connected ? "Up" : "Disconnected",
        connected,
        false,
        1,
        1,
        0,
        Rates.NONE,
        Rates.NONE);
  }

  /** Adds regions of 1 MiB and 1,000 keys that split a table by its integer primary key. */
  public void addRegions(long tableId, int count) {
    for (int i = 0; i < count; i++) {
      Region.Builder region =
          Region.newBuilder()
              .setId(regions.size() + 1)
              .setStartKey(
                  bound(
                      i == 0
                          ? TableKeys.tablePrefix(tableId)
                          : TableKeys.rowKey(tableId, i * 1000L)))
              .setEndKey(
                  bound(
                      i == count - 1
                          ? TableKeys.tablePrefix(tableId + 1)
                          : TableKeys.rowKey(tableId, (i + 1) * 1000L)));
      stores.forEach(
          store -> region.addPeers(Peer.newBuilder().setId(store.id()).setStoreId(store.id())));
      regions.add(
          new RegionInfo(
              region.build(),
              Optional.of(region.getPeers(0)),
              1,
              List.of(),
              List.of(),
              1 << 20,
              1000));
    }
  }

  private static ByteString bound(byte[] key) {
    return ByteString.copyFrom(Memcomparable.encode(Bytes.wrap(key)));
  }

  public DashboardSources sources(Supplier<AsyncClient> client) {
    PdExtension.Host host =
        new PdExtension.Host("pd", null, this, this, this, new SimpleMeterRegistry());
    return new DashboardSources(loops.newLoop("pages"), SystemTime.INSTANCE, host, client);
  }

  /** Starts the dashboard. */
  public FakePlacement serve(Supplier<AsyncClient> client) {
    DashboardSources sources = sources(client);
    server = new PageServer(Dashboard.pages(sources), sources.loop(), SystemTime.INSTANCE);
    return this;
  }

  public HttpResult get(String uri) {
    return get(uri, Caller.UNCHECKED);
  }

  public HttpResult get(String uri, Caller caller) {
    HttpRequest parsed = HttpRequest.of("GET", uri, "");
    return server
        .handle(new HttpRequest("GET", parsed.segments(), parsed.query(), "", caller))
        .toCompletableFuture()
        .join();
  }

  public JsonNode json(String path) throws IOException {
    HttpResult result = get(path + (path.contains("?") ? "&" : "?") + "format=json");
    assertThat(result.status()).as(result.body()).isEqualTo(200);
    return new ObjectMapper().readTree(result.body());
  }

  @Override
  public CompletableFuture<ClusterStatus> status(Executor executor) {
    ClusterStatus.Gc gc =
        new ClusterStatus.Gc(
            new GarbageCollection.Progress(0, 0, 0, 0), List.copyOf(services), List.of());
    ScheduleConfig config = new EffectiveSettings(new PdState(), PdSettings.fixed()).config();
    return stores()
        .thenApply(
            all ->
                new ClusterStatus(
                    all, regions, hotReads, hotWrites, operators, List.of(), gc, jobs, config));
  }

  @Override
  public CompletableFuture<List<ClusterStatus.StoreEntry>> stores() {
    return leads
        ? CompletableFuture.completedFuture(List.copyOf(stores))
        : CompletableFuture.failedFuture(new NotLeaderException("not the leader"));
  }

  @Override
  public CompletableFuture<List<MemberCalls.Health>> members() {
    return CompletableFuture.completedFuture(List.copyOf(members));
  }

  @Override
  public CompletableFuture<List<History.Entry>> history(History.Kind kind) {
    return stores()
        .thenApply(leader -> history.stream().filter(each -> each.kind() == kind).toList());
  }

  @Override
  public CompletableFuture<Void> addHistory(List<History.Entry> entries) {
    return stores().thenRun(() -> history.addAll(entries));
  }

  @Override
  public CompletableFuture<Void> setPrimaryZones(List<PrimaryZones.Range> ranges) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletableFuture<Map<Long, String>> storeAddresses() {
    return CompletableFuture.completedFuture(
        stores.stream()
            .collect(
                Collectors.toMap(ClusterStatus.StoreEntry::id, ClusterStatus.StoreEntry::address)));
  }

  public void respond(long store, String method, Object response) {
    responses.put("store" + store + method, response);
  }

  @Override
  @SuppressWarnings("unchecked")
  public <Q, R> CompletableFuture<R> call(
      String address, RpcMethod<Q, R> method, Q request, Duration timeout) {
    R response = (R) responses.get(address + method.name());
    return response == null
        ? new CompletableFuture<>()
        : CompletableFuture.completedFuture(response);
  }

  @Override
  public <Q, R> RpcStream<Q> open(
      String address, RpcMethod<Q, R> method, Duration timeout, RpcReceiver<R> receiver) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void close() {
    loops.close();
  }
}

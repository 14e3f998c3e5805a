package io.arrowraft.pd.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.arrowraft.pd.gc.GarbageCollection;
import io.arrowraft.pd.member.MemberCalls;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.service.LeaderState;
import io.arrowraft.pd.settings.ClusterSettings;
import io.arrowraft.pd.settings.PdConfig;
import io.arrowraft.pd.settings.ScheduleConfig;
import io.arrowraft.pd.store.StoreStatus;
import io.arrowraft.pd.unsaferecovery.UnsafeRecovery;
import io.arrowraft.proto.metapb.Store;
import io.arrowraft.proto.metapb.StoreState;
import io.arrowraft.rpc.http.HttpHandler;
import io.arrowraft.rpc.http.HttpRequest;
import io.arrowraft.rpc.http.HttpResult;
import io.arrowraft.rpc.http.HttpRoutes;
import io.arrowraft.rpc.http.Telemetry;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TaskFailures;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.ProtocolVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Serves the administrative HTTP API of one placement driver member. */
public final class PdHttp implements HttpHandler {
  private static final String VERSION = ProtocolVersion.CURRENT.toString();

  private final Forwarding forwarding;
  private final LeaderState leader;
  private final Telemetry telemetry;
  private final PdGauges gauges;
  private final GcGauges gcGauges;
  private final TimeSource time;
  private final HttpTasks tasks;
  private final HttpRoutes routes;
  private volatile HttpHandler dashboard;

  /**
   * Creates the handler and registers all routes.
   *
   * @param members provides the member list and calls to other members
   * @param loop event loop that owns {@code leader}
   * @param pool executor that writes the responses; rejects tasks when it is full
   */
  public PdHttp(
      PdConfig config,
      MemberCalls members,
      LeaderState leader,
      EventLoop loop,
      Executor pool,
      TimeSource time,
      Telemetry telemetry) {
    this.forwarding = new Forwarding(members);
    this.leader = leader;
    this.telemetry = telemetry;
    this.gauges = new PdGauges(telemetry.meters());
    this.gcGauges = new GcGauges(telemetry.meters());
    this.time = time;
    this.tasks = new HttpTasks(leader, loop, pool);
    HttpRoutes.Builder builder = HttpRoutes.builder();
    new MemberRoutes(members, loop).add(builder, time);
    addCluster(builder);
    new StoreRoutes(leader, tasks, time).add(builder);
    new UnsafeRecoveryRoutes(new UnsafeRecovery(leader, members.client(), loop, time), tasks)
        .add(builder);
    new RegionRoutes(leader, tasks).add(builder);
    new OperatorRoutes(leader, loop, tasks).add(builder);
    new SchedulerRoutes(leader, tasks).add(builder);
    new ConfigRoutes(config, leader, tasks).add(builder);
    new RuleRoutes(leader, tasks).add(builder);
    new HotRoutes(leader, tasks).add(builder);
    new GcRoutes(leader, tasks, time).add(builder);
    new KeyspaceRoutes(leader.keyspaces(), tasks).add(builder);
    this.routes = builder.build();
    this.dashboard = routes;
  }

  @Override
  public CompletionStage<HttpResult> handle(HttpRequest request) {
    return forwarding.handle(request, direct());
  }

  /** Returns a handler that never forwards, for requests already forwarded by another member. */
  public HttpHandler direct() {
    return request -> (Forwarding.isForDashboard(request) ? dashboard : routes).handle(request);
  }

  /** Serves the paths below {@code /dashboard} with a handler. */
  public void mountDashboard(HttpHandler handler) {
    dashboard = handler;
  }

  private void addCluster(HttpRoutes.Builder builder) {
    builder
        .get(
            Paths.API + "/version",
            (request, parts) ->
                tasks.onAnyMember(() -> true, any -> Json.object().put("version", VERSION)))
        .get("/diagnostics", telemetry.diagnosticsRoute())
        .get(
            "/diagnostics/stores",
            (request, parts) ->
                tasks.onAnyMember(
                    () -> List.copyOf(leader.state().stores()), PdHttp::storeAddresses))
        .get("/metrics", (request, parts) -> tasks.plain(this::snapshot, this::metrics))
        .get(
            Paths.API + "/cluster",
            (request, parts) -> tasks.onLeader(this::cluster, cluster -> cluster))
        .get(
            Paths.API + "/cluster/status",
            (request, parts) -> tasks.onLeader(this::status, status -> status));
  }

  private static JsonNode storeAddresses(List<Store> stores) {
    ObjectNode root = Json.object();
    ArrayNode list = root.putArray("stores");
    for (Store store : stores) {
      if (store.getState() != StoreState.Tombstone) {
        list.addObject()
            .put("id", store.getId())
            .put("address", store.getAddress())
            .put("status_address", store.getStatusAddress());
      }
    }
    return root;
  }

  private JsonNode cluster() {
    return Json.object()
        .put("id", Json.unsigned(leader.state().clusterId()))
        .put(
            "max_peer_count",
            leader.scheduling().settings().config().get(ClusterSettings.MAX_REPLICAS));
  }

  private JsonNode status() {
    ObjectNode status = Json.object().put("is_initialized", leader.state().bootstrapped());
    status
        .put("regions", leader.regions().size())
        .put("stores", leader.stores().all().stream().filter(StoreStatus::isPresent).count())
        .put("operators", leader.controller().size())
        .put("failed_tasks", TaskFailures.count(telemetry.meters()));
    return status;
  }

  /** A snapshot of the leader's state for computing metrics. */
  private record MetricsSnapshot(
      boolean serving,
      List<StoreStatus> stores,
      List<RegionInfo> regions,
      RegionHealth health,
      ScheduleConfig config,
      GarbageCollection.Progress gc,
      int services,
      int operators) {}

  private MetricsSnapshot snapshot() {
    boolean serving = leader.serving();
    gauges.refreshEnded(leader.controller()::ended);
    return new MetricsSnapshot(
        serving,
        serving ? leader.stores().all() : List.of(),
        serving ? new ArrayList<>(leader.regions().all()) : List.of(),
        new RegionHealth(leader),
        leader.scheduling().settings().config(),
        leader.gc().progress(),
        leader.state().serviceSafePoints().size(),
        serving ? leader.controller().size() : 0);
  }

  private HttpResult metrics(MetricsSnapshot snapshot) {
    gauges.refresh(
        snapshot.serving(),
        new RegionCounts(
            snapshot.regions().stream().map(snapshot.health()::current).toList(),
            snapshot.config().get(ClusterSettings.MAX_REPLICAS)),
        snapshot.stores(),
        snapshot.config(),
        snapshot.operators());
    gcGauges.refresh(
        snapshot.serving(),
        snapshot.gc(),
        snapshot.services(),
        snapshot.config(),
        time.wallMillis());
    return HttpResult.metrics(telemetry.exposition().get());
  }
}

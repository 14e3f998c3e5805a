package io.arrowraft.pd.service;

import io.arrowraft.proto.keyspacepb.KeyspaceGrpc;
import io.arrowraft.proto.pd.GarbageCollectionGrpc;
import io.arrowraft.proto.pd.JobsGrpc;
import io.arrowraft.proto.pd.ReportJobRequest;
import io.arrowraft.proto.pd.ReportJobResponse;
import io.arrowraft.proto.pd.SchemaLeasesGrpc;
import io.arrowraft.proto.pd.SqlServersGrpc;
import io.arrowraft.proto.pd.StatisticsGrpc;
import io.arrowraft.proto.pdpb.PDGrpc;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcService;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Builds the {@code pdpb.PD} service and the additional services that accompany it. */
public final class PdService {
  /** Arrowraft-specific services whose requests carry the cluster id, as {@code PD} requests do. */
  public static final Set<String> FOR_CLIENTS =
      Set.of(
          StatisticsGrpc.SERVICE_NAME,
          GarbageCollectionGrpc.SERVICE_NAME,
          JobsGrpc.SERVICE_NAME,
          SqlServersGrpc.SERVICE_NAME,
          SchemaLeasesGrpc.SERVICE_NAME);

  private PdService() {}

  /**
   * Creates the services of one member.
   *
   * @param members queried on each request, because the address is known only after the port is
   *     bound
   * @param loop event loop that owns {@code leader}
   */
  public static List<RpcService> of(
      Members members, LeaderState leader, RpcClient client, EventLoop loop, TimeSource time) {
    RegionVisibility visibility = new RegionVisibility(leader, client, loop);
    return List.of(
        placement(members, leader, visibility, loop, time),
        statistics(leader, visibility, loop),
        gc(leader, loop),
        schemaLeases(leader, loop),
        jobs(leader, loop),
        sqlServers(leader, loop, time),
        keyspaces(leader, loop));
  }

  private static RpcService jobs(LeaderState leader, EventLoop loop) {
    RpcService.Builder service = RpcService.named(JobsGrpc.SERVICE_NAME);
    new PdRpcBindings(service, leader, loop)
        .always(
            JobsGrpc.getReportJobMethod(),
            ReportJobRequest::getHeader,
            (request, ok, call) -> {
              leader.jobs().record(request.getJob(), call.caller().identity());
              return CompletableFuture.completedFuture(
                  ReportJobResponse.newBuilder().setHeader(ok).build());
            });
    return service.build();
  }

  private static RpcService sqlServers(LeaderState leader, EventLoop loop, TimeSource time) {
    RpcService.Builder service = RpcService.named(SqlServersGrpc.SERVICE_NAME);
    new SqlServerRelay(loop, time, leader.stores()::leadingSinceNanos)
        .bind(new PdRpcBindings(service, leader, loop));
    return service.build();
  }

  private static RpcService keyspaces(LeaderState leader, EventLoop loop) {
    RpcService.Builder service = RpcService.named(KeyspaceGrpc.SERVICE_NAME);
    new KeyspaceHandlers(leader).bind(new PdRpcBindings(service, leader, loop));
    return service.build();
  }

  private static RpcService statistics(
      LeaderState leader, RegionVisibility visibility, EventLoop loop) {
    RpcService.Builder service = RpcService.named(StatisticsGrpc.SERVICE_NAME);
    PdRpcBindings bindings = new PdRpcBindings(service, leader, loop);
    new StatisticsHandlers(leader.regions()).bind(bindings, visibility);
    new RecoveryHistory(leader).bind(bindings, visibility);
    new RewriteHistory(leader).bind(bindings, visibility);
    TimestampHandlers.bindClockLeads(bindings);
    return service.build();
  }

  private static RpcService schemaLeases(LeaderState leader, EventLoop loop) {
    RpcService.Builder service = RpcService.named(SchemaLeasesGrpc.SERVICE_NAME);
    new SchemaLeaseHandlers(leader).bind(new PdRpcBindings(service, leader, loop));
    return service.build();
  }

  private static RpcService gc(LeaderState leader, EventLoop loop) {
    RpcService.Builder service = RpcService.named(GarbageCollectionGrpc.SERVICE_NAME);
    new GcHandlers(leader.gc()).bind(new PdRpcBindings(service, leader, loop));
    return service.build();
  }

  private static RpcService placement(
      Members members,
      LeaderState leader,
      RegionVisibility visibility,
      EventLoop loop,
      TimeSource time) {
    RpcService.Builder service = RpcService.named(PDGrpc.SERVICE_NAME);
    PdRpcBindings bindings = new PdRpcBindings(service, leader, loop);
    new MemberHandlers(members).bind(bindings);
    ClientClassifier clients = new ClientClassifier();
    new TimestampHandlers(leader, clients).bind(bindings);
    new ClusterHandlers(leader).bind(bindings);
    new StoreHandlers(leader, time).bind(bindings);
    new RoutingHandlers(visibility, clients).bind(bindings);
    new QueryRegionHandler(leader, visibility, clients).bind(bindings);
    new HeartbeatHandlers(leader).bind(bindings);
    new SplitHandlers(leader, loop, time).bind(bindings);
    new ScatterHandlers(leader).bind(bindings);
    new SafePointHandlers(leader, time).bind(bindings);
    return service.build();
  }
}

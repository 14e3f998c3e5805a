package io.arrowraft.pd;

import io.arrowraft.pd.etcd.rpc.EtcdService;
import io.arrowraft.pd.http.ClusterStatusReader;
import io.arrowraft.pd.http.PdHttp;
import io.arrowraft.pd.member.AcknowledgedEntries;
import io.arrowraft.pd.member.ClusterVersionUpdater;
import io.arrowraft.pd.member.GroupBootstrap;
import io.arrowraft.pd.member.MemberCalls;
import io.arrowraft.pd.member.MemberChanges;
import io.arrowraft.pd.member.MemberDirectory;
import io.arrowraft.pd.member.MemberJoiner;
import io.arrowraft.pd.member.MemberMeters;
import io.arrowraft.pd.member.MemberService;
import io.arrowraft.pd.member.MembershipMaintainer;
import io.arrowraft.pd.rebuild.AllocationGate;
import io.arrowraft.pd.replication.ReplicatedState;
import io.arrowraft.pd.replication.ReplicatedStateCallbacks;
import io.arrowraft.pd.service.LeaderState;
import io.arrowraft.pd.service.Member;
import io.arrowraft.pd.service.PdService;
import io.arrowraft.pd.service.RecoveryRecordHandlers;
import io.arrowraft.pd.settings.EffectiveSettings;
import io.arrowraft.pd.settings.PdConfig;
import io.arrowraft.pd.state.IdPool;
import io.arrowraft.pd.state.PdState;
import io.arrowraft.pd.tso.TimestampMeters;
import io.arrowraft.pd.tso.TimestampService;
import io.arrowraft.proto.pd.RecoveryRecordsGrpc;
import io.arrowraft.proto.route.RoutesGrpc;
import io.arrowraft.raft.grpc.RaftRpcService;
import io.arrowraft.rpc.http.HttpHandler;
import io.arrowraft.rpc.http.Telemetry;
import io.arrowraft.rpc.limits.RequestLimits;
import io.arrowraft.rpc.route.ClusterNodes;
import io.arrowraft.rpc.route.Forwarder;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.Environment;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.WorkerPool;
import io.arrowraft.runtime.rpc.ClusterIdentity;
import io.arrowraft.runtime.rpc.ProtocolVersion;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcServer;
import io.arrowraft.runtime.rpc.RpcServers;
import io.arrowraft.runtime.rpc.RpcService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One member of the placement driver. The server process, the embedded cluster and the simulator
 * all use the same constructor with different dependencies. An instance can be started and stopped
 * only once.
 */
public final class PlacementDriver {
  private static final Logger LOG = LoggerFactory.getLogger(PlacementDriver.class);
  private static final Duration STOP_GRACE = Duration.ofMillis(200);

  /** Maximum time that a stopping leader waits for the leadership transfer. */
  private static final Duration LEADER_TRANSFER_TIMEOUT = Duration.ofMillis(1500);

  private static final int BLOCKING_TASKS_MAX = 64;

  private final PdConfig config;
  private final EventLoop loop;
  private final WorkerPool pool;
  private final RpcServers servers;
  private final RpcClient client;
  private final LeaderState leader;
  private final ReplicatedState log;
  private final AllocationGate allocations;
  private final Leadership leadership;
  private final Environment environment;
  private final MemberDirectory directory;
  private final MemberChanges changes;
  private final MembershipMaintainer keeper;
  private final EtcdService etcd;
  private final Forwarder forwarder;
  private final GroupBootstrap founding;
  private final AcknowledgedEntries acknowledged;
  private final ClusterIdentity cluster = new ClusterIdentity();
  private final PdState state = new PdState();
  private final CompletableFuture<Long> started = new CompletableFuture<>();
  private volatile RpcServer server;
  private volatile PdHttp http;

  /**
   * Creates a member, which is idle until {@link #start} is called.
   *
   * @param client RPC client for the other members; closed by the caller
   * @param storage log and engine, opened and closed by the caller
   */
  public PlacementDriver(
      PdConfig config,
      Environment environment,
      RpcServers servers,
      RpcClient client,
      ReplicatedState.Storage storage) {
    config.requireReachable();
    this.config = config;
    this.environment = environment;
    this.servers = servers;
    this.client = cluster.attachTo(client);
    this.loop = environment.loops().newLoop("pd");
    this.pool = environment.loops().newPool("pd-blocking", 1, BLOCKING_TASKS_MAX);
    this.log =
        new ReplicatedState(
            state,
            config.group(),
            new ReplicatedState.Ports(environment, loop, pool, this.client),
            storage,
            new StateCallbacks());
    this.allocations =
        new AllocationGate(
            state, log, environment.time(), environment.random().generator("pd-tokens"));
    this.leader =
        LeaderState.of(
            state,
            log,
            new TimestampService(
                config.timestamps(),
                state,
                allocations,
                loop,
                environment.time(),
                config.waitersMax(),
                new TimestampMeters(environment.meters())),
            new IdPool(allocations, config.waitersMax()),
            new EffectiveSettings(state, config.settings()),
            environment.time(),
            environment.random().generator("pd-schedule"));
    this.leadership =
        new Leadership(leader, config, loop, environment.random().generator("pd-cluster-id"));
    this.directory = new MemberDirectory(config, this::address, log, leader);
    this.forwarder =
        new Forwarder(
            client,
            ClusterNodes.members(this::memberAddresses, environment.time()),
            environment.time(),
            environment.meters());
    this.changes = new MemberChanges(directory, log, leader);
    this.founding = new GroupBootstrap(config.group(), loop, this.client, log);
    this.acknowledged = new AcknowledgedEntries(leader, log, this.client);
    this.keeper =
        new MembershipMaintainer(
            new MembershipMaintainer.Components(
                directory,
                log,
                changes,
                new ClusterVersionUpdater(directory, leader, this.client, loop),
                allocations,
                acknowledged),
            loop,
            environment.time(),
            this.client,
            new MemberMeters(environment.meters()));
    this.etcd =
        new EtcdService(
            directory,
            log,
            leader,
            new EtcdService.Ports(
                loop, this.client, environment.time(), environment.random().generator("pd-etcd")));
  }

  /**
   * Binds the port, loads the state and joins the Raft group.
   *
   * @return a future that completes with the cluster id when this member serves as leader or
   *     follows a leader; it fails if the port is in use, the state cannot be read, or this member
   *     does not belong to the cluster
   */
  public CompletableFuture<Long> start() {
    List<RpcService> services =
        new ArrayList<>(PdService.of(directory, leader, client, loop, environment.time()));
    services.add(
        MemberService.of(
            directory,
            changes,
            founding,
            acknowledged,
            loop,
            () -> http == null ? null : http.direct()));
    services.add(
        RecoveryRecordHandlers.of(leader, allocations, loop, environment.time(), log::retire));
    services.add(RaftRpcService.of(log::memberId, log.receiver()));
    services.addAll(etcd.services());
    List<RpcService> limited =
        forwarder.serve(RequestLimits.guard(services, RequestLimits.InBand.NEVER));
    try {
      server = servers.bind(config.host(), config.port(), cluster.guard(limited, open()));
    } catch (RuntimeException bindFailure) {
      started.completeExceptionally(bindFailure);
      return started;
    }
    log.open()
        .whenComplete(
            (opened, failure) -> {
              if (failure != null) {
                started.completeExceptionally(Async.cause(failure));
              } else {
                loop.execute(
                    () -> {
                      keeper.start();
                      etcd.start();
                    });
              }
            });
    leadership.firstServing().thenAccept(started::complete);
    LOG.atInfo()
        .addKeyValue("name", config.name())
        .addKeyValue("address", address())
        .log("Starting the placement driver");
    return started;
  }

  /**
   * Returns the RPC methods that are exempt from the cluster identity check. Client requests are
   * exempt because they carry the cluster id themselves, as are requests from members that have not
   * joined yet.
   */
  private static Set<String> open() {
    Set<String> open = new TreeSet<>(MemberService.OPEN);
    open.addAll(PdService.FOR_CLIENTS);
    open.add(RecoveryRecordsGrpc.SERVICE_NAME);
    open.add(RoutesGrpc.SERVICE_NAME);
    return open;
  }

  /**
   * Returns a human-readable reason why this member is not serving, or an empty string if unknown.
   */
  public String notServingReason() {
    return founding.blockedReason();
  }

  /**
   * Returns the {@code host:port} advertised to clients. Valid only after {@link #start} has been
   * called and has not failed.
   */
  public String address() {
    RpcServer bound = server;
    if (bound == null) {
      throw new IllegalStateException(
          "The placement driver is not listening: it has not been started, or failed to start.");
    }
    return config.advertise(bound.address());
  }

  private CompletableFuture<List<String>> memberAddresses() {
    return CompletableFuture.supplyAsync(
        () -> directory.all().stream().map(Member::clientAddress).toList(), loop);
  }

  /** Returns the leader known to this member. Must be called on the event loop. */
  Optional<Member> leader() {
    return directory.leader();
  }

  /** Returns all members known to this member. Must be called on the event loop. */
  List<Member> members() {
    return directory.all();
  }

  /** Returns this member's id in the Raft group, or 0 if it is not yet known. */
  public long memberId() {
    return log.memberId();
  }

  /**
   * Creates the handler for the administrative HTTP API. Must be called only once.
   *
   * @param pool executor that writes the responses; rejects tasks when it is full
   */
  public HttpHandler http(Telemetry telemetry, Executor pool) {
    http =
        new PdHttp(
            config,
            new MemberCalls(directory, changes, client, loop),
            leader,
            loop,
            pool,
            environment.time(),
            telemetry);
    return http;
  }

  /** Serves the paths below {@code /dashboard} with a handler. Call {@link #http} first. */
  public void mountDashboard(HttpHandler dashboard) {
    http.mountDashboard(dashboard);
  }

  /** Returns a reader of this member's view of the cluster. */
  public ClusterStatusReader status() {
    return new ClusterStatusReader(
        leader, new MemberCalls(directory, changes, client, loop), loop, environment.time());
  }

  /** Returns an RPC client that identifies itself as a member of this cluster. */
  public RpcClient rpc() {
    return client;
  }

  /**
   * Transfers leadership to another member if there is one, leaves the Raft protocol and closes the
   * server. The caller closes the log, engine and loops afterwards.
   */
  public CompletableFuture<Void> stop() {
    CompletableFuture<Void> stopped = new CompletableFuture<>();
    loop.execute(
        () -> {
          keeper.stop();
          etcd.stop();
          CompletableFuture<Void> transferred =
              changes
                  .successor()
                  .map(log::handOver)
                  .orElseGet(() -> CompletableFuture.completedFuture(null));
          Async.within(
                  transferred,
                  LEADER_TRANSFER_TIMEOUT,
                  loop,
                  () ->
                      new IllegalStateException(
                          "No other member took over leadership before the timeout."))
              .whenComplete((done, late) -> loop.run(() -> shutDown(stopped)));
        });
    return stopped;
  }

  private void shutDown(CompletableFuture<Void> stopped) {
    leadership.steppedDown();
    log.close()
        .thenRun(
            () ->
                pool.execute(
                    () -> {
                      RpcServer bound = server;
                      if (bound != null) {
                        bound.close(STOP_GRACE);
                      }
                      stopped.complete(null);
                    }));
  }

  /** Implements the callbacks that the replicated state invokes on this member. */
  private final class StateCallbacks implements ReplicatedStateCallbacks {
    @Override
    public String address() {
      return PlacementDriver.this.address();
    }

    @Override
    public CompletableFuture<Admission> join(long token) {
      return MemberJoiner.requestAdmission(
          client,
          loop,
          config.group().join(),
          config.name(),
          PlacementDriver.this.address(),
          token);
    }

    @Override
    public CompletableFuture<BootstrapResult> bootstrap(long token) {
      return founding.begin(token);
    }

    @Override
    public CompletableFuture<Void> requireLatest(long memberId, long lastIndex) {
      clusterChanged(); // The other members require the cluster id.
      return acknowledged.requireStored(memberId, lastIndex);
    }

    @Override
    public void clusterChanged() {
      if (log.clusterId() != 0) {
        cluster.setClusterId(log.clusterId());
      }
      if (state.clusterVersion().isAtLeast(ProtocolVersion.SENDS_CLUSTER_ID)) {
        cluster.requireClusterId();
      }
    }

    @Override
    public void leadershipChanged(boolean leads) {
      if (leads) {
        leadership.elected();
      } else {
        leadership.steppedDown();
      }
    }

    @Override
    public void membersChanged() {
      // A follower counts as started once it can direct clients to the leader.
      if (directory.clusterId() != 0
          && directory.leader().filter(member -> member.id() != log.memberId()).isPresent()) {
        started.complete(directory.clusterId());
      }
    }

    @Override
    public void etcdChanged() {
      etcd.applied();
    }

    @Override
    public void removed() {
      LOG.atError()
          .addKeyValue("name", config.name())
          .log("This member has been removed from the cluster and has stopped serving");
      leadership.steppedDown();
      started.completeExceptionally(
          new IllegalStateException(
              "This placement driver member has been removed from the cluster."));
    }
  }
}

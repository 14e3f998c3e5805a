package io.arrowraft.simulation.cluster;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.runtime.Environment;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.simulation.workload.BurstRateLimiter;
import io.arrowraft.simulation.workload.OperationLog;
import io.arrowraft.simulation.workload.Session;
import io.arrowraft.simulation.workload.Workload;
import io.arrowraft.simulation.world.SimulatedNode;
import io.arrowraft.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** A machine on which one client serves several sessions. */
public final class SimulatedClientMachine implements SimulatedMachine {
  private final SimulatedWorld world;
  private final SimulatedNode node;
  private final ClientOptions options;
  private final UnaryOperator<RpcClient> rpcWrapper;
  private final List<Session> sessions = new ArrayList<>();
  private final List<Workload> workloads = new ArrayList<>();
  private BurstRateLimiter limiter;
  private OperationLog log;
  private AsyncClient client;
  private EventLoop loop;
  private int sessionsStarted;
  private boolean closing;

  SimulatedClientMachine(
      SimulatedWorld world,
      String name,
      ClientOptions options,
      UnaryOperator<RpcClient> rpcWrapper) {
    this.world = world;
    this.node = world.newNode(name);
    this.options = options;
    this.rpcWrapper = rpcWrapper;
    connect();
  }

  @Override
  public SimulatedNode node() {
    return node;
  }

  public AsyncClient client() {
    return client;
  }

  /** Returns whether {@code asked} is the client of the currently running process. */
  boolean runs(AsyncClient asked) {
    return node.isUp() && client == asked;
  }

  /** Returns whether the process is running and not shutting down. */
  public boolean isReady() {
    return node.isUp() && !closing;
  }

  /** Starts one session per workload, now and after every restart. */
  public void work(List<Workload> newWorkloads, BurstRateLimiter newLimiter, OperationLog newLog) {
    workloads.clear();
    workloads.addAll(newWorkloads);
    limiter = newLimiter;
    log = newLog;
    startSessions();
  }

  /** Stops starting new operations, including after a restart. */
  public void stopWork() {
    workloads.clear();
    sessions.forEach(Session::stop);
  }

  @Override
  public void start() {
    node.restart();
    connect();
    startSessions();
  }

  @Override
  public void crash(boolean losesPower) {
    node.crash();
    sessions.forEach(Session::abandon);
    sessions.clear();
  }

  /**
   * Closes the client and restarts it. Running operations have until the close timeout to finish.
   */
  @Override
  public void restartGracefully() {
    closing = true;
    sessions.forEach(Session::stop);
    SimulatedSupervisor.restartAfter(client.closeAsync(), world, this);
  }

  private void connect() {
    Environment environment = node.environment();
    loop = environment.loops().newLoop("sessions");
    closing = false;
    client = new AsyncClient(environment, rpcWrapper.apply(world.network().client(node)), options);
  }

  private void startSessions() {
    for (Workload workload : workloads) {
      String name = node.name() + "/" + sessionsStarted++;
      Session session =
          new Session(name, workload, client, loop, world.newGenerator(name), limiter, log);
      sessions.add(session);
      session.start();
    }
  }
}

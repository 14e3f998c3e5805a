package io.arrowraft.simulation.cluster;

import io.arrowraft.pd.PlacementDriver;
import io.arrowraft.pd.rebuild.RebuildPlan;
import io.arrowraft.pd.replication.GroupConfig;
import io.arrowraft.pd.replication.InitialMember;
import io.arrowraft.pd.replication.OfflineMember;
import io.arrowraft.pd.replication.ReplicatedState;
import io.arrowraft.pd.replication.StateRecordStore;
import io.arrowraft.pd.settings.ClusterSettings;
import io.arrowraft.pd.settings.PdConfig;
import io.arrowraft.pd.state.PdState;
import io.arrowraft.pd.state.StateWrite;
import io.arrowraft.rpc.http.Telemetry;
import io.arrowraft.runtime.Environment;
import io.arrowraft.simulation.check.ReplicationHistory;
import io.arrowraft.simulation.workload.admin.MemberWorkload;
import io.arrowraft.simulation.world.SimulatedNode;
import io.arrowraft.simulation.world.SimulatedWorld;
import io.arrowraft.storage.raftlog.RaftLogEngine;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** A simulated machine that runs a placement driver member. */
final class SimulatedPlacement implements SimulatedMachine, MemberWorkload.Machine {
  private static final int PORT = 2379;
  private static final int HTTP_QUEUE_MAX = 64;

  /** Delay before the process is restarted after a failed start. */
  private static final Duration RESTART_DELAY = Duration.ofMillis(500);

  private final SimulatedWorld world;
  private final StoreTuning tuning;
  private final SimulatedNode node;
  private final List<String> members;
  private final Disks disks;
  private final ReplicationHistory history;
  private Release release;
  private String groupPrefix = "pd-";
  private ObservedLog log;
  private PlacementDriver driver;

  /** True if the disks were replaced, so that the member must join the existing group. */
  private boolean joins;

  /** True if the member is being removed. The group may reject it until it has been replaced. */
  private boolean dismissed;

  /**
   * Creates and starts a member.
   *
   * @param members names of all members, including this one
   */
  SimulatedPlacement(
      SimulatedWorld world,
      String name,
      List<String> members,
      StoreTuning tuning,
      ReplicationHistory history,
      Release release) {
    this.world = world;
    this.release = release;
    this.members = List.copyOf(members);
    this.tuning = tuning;
    this.history = history;
    this.node = world.newNode(name);
    this.disks = new Disks(world, node);
    node.expectFaults(Disk::isInjected, () -> SimulatedSupervisor.killAndRestart(world, this));
    wire();
  }

  @Override
  public SimulatedNode node() {
    return node;
  }

  static String address(String member) {
    return member + ":" + PORT;
  }

  /** Returns the log of the current or most recent process. */
  ObservedLog log() {
    return log;
  }

  @Override
  public void start() {
    node.restart();
    wire();
  }

  @Override
  public void crash(boolean losesPower) {
    node.crash();
    disks.crash(losesPower);
  }

  @Override
  public void restartGracefully() {
    SimulatedSupervisor.restartAfter(driver.stop(), world, this);
  }

  @Override
  public void upgrade() {
    release = Release.THIS;
  }

  @Override
  public Optional<Disks> disks() {
    return Optional.of(disks);
  }

  @Override
  public String name() {
    return node.name();
  }

  @Override
  public long memberId() {
    return driver.memberId();
  }

  @Override
  public void dismiss() {
    dismissed = true;
  }

  @Override
  public void keep() {
    dismissed = false;
  }

  @Override
  public void replace() {
    joins = true;
    startEmpty();
  }

  @Override
  public boolean loseDisks() {
    if (!joins) {
      startEmpty();
    }
    return !joins;
  }

  /** Returns the state on the disks of this stopped member. */
  PdState storedState() {
    Environment environment = world.newNode(name() + "-tool").environment();
    RaftLogEngine logs =
        new RaftLogEngine(disks.logNow(), environment.loops().newLoop("log"), environment.faults());
    return OfflineMember.read(new ReplicatedState.Storage(logs, disks.dataNow()));
  }

  /** Starts this stopped machine with new disks, as the only member of a rebuilt group. */
  void startRebuilt(RebuildPlan plan, List<StateWrite> state) {
    disks.wipe();
    OfflineMember.create(
        disks.dataNow(), plan.survey().clusterId(), plan.memberId(), name(), state);
    groupPrefix = "pd-generation-" + plan.generation() + "-";
    start();
  }

  private void startEmpty() {
    if (node.isUp()) {
      crash(false);
    }
    disks.wipe();
    start();
  }

  private GroupConfig group() {
    GroupConfig alone = GroupConfig.alone(node.name());
    if (members.size() == 1) {
      return alone;
    }
    return joins
        ? alone.withJoin(
            members.stream()
                .filter(member -> !member.equals(node.name()))
                .map(SimulatedPlacement::address)
                .toList())
        : alone.withInitialCluster(
            members.stream().map(member -> new InitialMember(member, address(member))).toList());
  }

  private PdConfig config() {
    Duration disconnected = tuning.heartbeat().multipliedBy(3);
    PdConfig config =
        PdConfig.defaults(node.name(), PORT)
            .withGroup(group())
            .withReplicas(ClusterOptions.REPLICAS);
    return config.withSettings(
        config
            .settings()
            .with(
                ClusterSettings.STORE_DISCONNECT_TIME,
                disconnected.compareTo(tuning.downAfter()) < 0 ? disconnected : tuning.downAfter())
            .with(ClusterSettings.MAX_STORE_DOWN_TIME, tuning.downAfter()));
  }

  /** Returns the applied position on this member's disk, which may be ahead of its log. */
  private Optional<ObservedLog.Applied> applied() {
    return StateRecordStore.mark(disks.dataNow())
        .map(StateRecordStore.Mark::position)
        .map(position -> new ObservedLog.Applied(position.index(), position.term()));
  }

  private void wire() {
    Environment environment = node.environment();
    RaftLogEngine logs = disks.openLog(environment.loops().newLoop("log"), environment.faults());
    log =
        new ObservedLog(
            logs, logs, node.name(), groupPrefix, history, group -> applied(), node.afterWaits());
    driver =
        new PlacementDriver(
            config(),
            environment,
            release.servers(world.network().servers(node)),
            release.client(world.network().client(node)),
            new ReplicatedState.Storage(log, disks.openData()));
    // There is no HTTP listener here, but members still handle forwarded HTTP requests.
    driver.http(
        Telemetry.unexposed(environment.meters()),
        environment.loops().newPool("http", 1, HTTP_QUEUE_MAX)::execute);
    BooleanSupplier lives = node.presentLife();
    driver
        .start()
        .whenComplete(
            (clusterId, failure) -> {
              if (failure != null && dismissed) {
                world.at(RESTART_DELAY, () -> retryStart(lives));
              } else if (failure != null) {
                environment.faults().fatal("start of the placement driver", failure);
              }
            });
  }

  private void retryStart(BooleanSupplier refused) {
    if (refused.getAsBoolean()) {
      crash(false);
      start();
    }
  }
}

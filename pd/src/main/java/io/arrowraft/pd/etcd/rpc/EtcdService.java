package io.arrowraft.pd.etcd.rpc;

import io.arrowraft.pd.etcd.EtcdState;
import io.arrowraft.pd.replication.MemberLog;
import io.arrowraft.pd.service.LeaderState;
import io.arrowraft.pd.service.Members;
import io.arrowraft.proto.etcdserverpb.KVGrpc;
import io.arrowraft.proto.etcdserverpb.LeaseGrpc;
import io.arrowraft.proto.etcdserverpb.WatchGrpc;
import io.arrowraft.proto.metastoragepb.MetaStorageGrpc;
import io.arrowraft.proto.pd.EtcdCommand;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.Timer;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** etcd's services of one member, and what it does for them now and then. */
public final class EtcdService {
  private static final Duration ROUND = Duration.ofMillis(500);

  /** After so many rounds without a leader, who wants to know is told. */
  private static final int LEADERLESS_ROUNDS = 10;

  private final Members members;
  private final LeaderState leader;
  private final EventLoop loop;
  private final EtcdState state;
  private final EtcdLimits limits = EtcdLimits.defaults();
  private final EtcdHeaders headers;
  private final LeaderCalls calls;
  private final Proposals proposals;
  private final LeaseHandlers leases;
  private final Watches watches;
  private Timer timer = () -> {};
  private int leaderless;
  private boolean telling;

  /**
   * With what the services work.
   *
   * @param loop owns the state
   * @param client reaches the leader
   * @param random for the ids of leases
   */
  public record Ports(EventLoop loop, RpcClient client, TimeSource time, RandomGenerator random) {}

  /**
   * @param members asked at each request, since the address is known only after binding
   */
  public EtcdService(Members members, MemberLog log, LeaderState leader, Ports ports) {
    this.members = members;
    this.leader = leader;
    this.loop = ports.loop();
    this.state = leader.state().etcd();
    this.headers = new EtcdHeaders(log);
    this.calls = new LeaderCalls(members, leader, loop, ports.client(), ports.time());
    this.proposals = new Proposals(leader, limits);
    this.leases = new LeaseHandlers(state, headers, proposals, ports.time(), ports.random());
    this.watches = new Watches(state, headers, loop, ports.time(), leader::config);
  }

  /** All services, those among members included. */
  public List<RpcService> services() {
    KeyHandlers keys = new KeyHandlers(state, headers, proposals);
    RpcService.Builder keyValues = RpcService.named(KVGrpc.SERVICE_NAME);
    keys.bind(keyValues, calls);
    RpcService.Builder lease = RpcService.named(LeaseGrpc.SERVICE_NAME);
    leases.bind(lease, calls);
    RpcService.Builder watch = RpcService.named(WatchGrpc.SERVICE_NAME);
    watches.bind(watch);
    RpcService.Builder metaStorage = RpcService.named(MetaStorageGrpc.SERVICE_NAME);
    new MetaStorageHandlers(headers, keys, watches).bind(metaStorage, calls);
    List<RpcService> all =
        new ArrayList<>(
            List.of(
                keyValues.build(),
                lease.build(),
                watch.build(),
                metaStorage.build(),
                calls.service()));
    all.addAll(new EtcdMemberHandlers(members, state, headers, leader::config).services(calls));
    return all;
  }

  /** Begins to look after leases, watchers and history; on the loop. */
  public void start() {
    timer =
        loop.schedule(
            ROUND,
            () -> {
              round();
              start();
            });
  }

  /** Ends what {@link #start} began. */
  public void stop() {
    timer.cancel();
  }

  /** Something has been applied to the state of this member. */
  public void applied() {
    if (!telling) {
      telling = true;
      // As a task of its own: the group is in the middle of something, and more may follow.
      loop.execute(
          () -> {
            telling = false;
            watches.changed();
          });
    }
  }

  private void round() {
    leaderless = members.leader().isPresent() ? 0 : leaderless + 1;
    watches.round(leaderless >= LEADERLESS_ROUNDS);
    if (leader.serving()) {
      leases.endOverdue();
      forgetHistory();
    }
  }

  /** Compacts the older half of history where it has grown beyond its bounds. */
  private void forgetHistory() {
    boolean tooLong = state.revisionsKept() > limits.revisionsMax();
    if (tooLong || state.bytes() - state.liveBytes() > limits.historyBytesMax()) {
      long oldest = Math.max(1, state.compacted());
      long middle = oldest + (state.revision() - oldest + 1) / 2;
      // What fails is tried again at the next round.
      proposals
          .propose(EtcdCommand.newBuilder().setCompact(middle).build())
          .exceptionally(failure -> null);
    }
  }
}
